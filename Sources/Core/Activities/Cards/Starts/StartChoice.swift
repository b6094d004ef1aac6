import CarillonDevices

/// A device that the rules have chosen for a start, with what its push needs.
///
/// It is a class because `StartSender` goes over the choices several times, and each copy of a struct would retain and
/// release all of its arrays.
final class StartChoice {
    let ordinal: Int
    let device: StartCandidate
    let token: DeviceToken
    let key: StartPlan.Token
    let purpose: StartPurpose
    let generation: UInt16
    let isQuiet: Bool
    let isMuted: Bool
    let notes: Card.Notes

    init(
        ordinal: Int, device: StartCandidate, token: DeviceToken, purpose: StartPurpose, generation: UInt16,
        isQuiet: Bool, isMuted: Bool, notes: Card.Notes
    ) {
        self.ordinal = ordinal
        self.device = device
        self.token = token
        key = StartPlan.Token(token.destination)
        self.purpose = purpose
        self.generation = generation
        self.isQuiet = isQuiet
        self.isMuted = isMuted
        self.notes = notes
    }
}
