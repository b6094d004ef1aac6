import CarillonDevices

/// A device that the rules have chosen for a start, with what its push needs.
struct StartChoice {
    let ordinal: Int
    let device: StartCandidate
    let token: DeviceToken
    let key: StartPlan.Token
    let purpose: StartPurpose
    let generation: UInt16
    let isQuiet: Bool
    let isMuted: Bool
}
