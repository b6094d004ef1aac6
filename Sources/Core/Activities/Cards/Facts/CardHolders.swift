import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonPrimitives

/// Answers which record holds a phone's card. Records are kept by user and device ID, and a phone changes those when a
/// guest signs in or the app is reinstalled. It is pure, and names a record by its position in the ledger.
struct CardHolders {
    enum Holder: Equatable {
        /// The record of the name itself.
        case own(Int)
        /// The name has no user, and this user's record has its device ID. An app may leave its user out.
        case namesake(Int)
        /// The name is of a guest who has signed in since, and whose card this record has inherited.
        case heir(Int)
        /// The user has no record yet, and the card is still in that of the phone's time as a guest.
        case guest(Int)
        /// The same, but the guest's card was taken away or has passed to another user.
        case withdrawnGuest(Int)
        case nobody

        var ordinal: Int? {
            switch self {
            case .own(let ordinal), .namesake(let ordinal), .heir(let ordinal): ordinal
            case .guest(let ordinal), .withdrawnGuest(let ordinal): ordinal
            case .nobody: nil
            }
        }
    }

    /// A record's move to the next name of its phone.
    struct Move {
        let heir: Int
        /// When that name got the start token; nil if that is not known.
        var tokenMovedAt: WallTime?
    }

    let ledger: StartLedger
    /// By the record that the phone has left.
    let moves: LargeMap<Int, Move>

    func holder(ofCardOn name: DeviceName) -> Holder {
        guard name.user.isEmpty else { return ledger.ordinal(of: name).map(Holder.own) ?? holder(beforeSignInOf: name) }
        guard let own = ledger.ordinal(of: name) else { return namesake(of: name).map(Holder.namesake) ?? .nobody }
        return heir(of: own).map(Holder.heir) ?? .own(own)
    }

    /// The record that a report names, wherever its card is now.
    func record(namedBy name: DeviceName) -> Int? {
        ledger.ordinal(of: name) ?? (name.user.isEmpty ? namesake(of: name) : nil)
    }

    /// The record that the phone has had without a user.
    func guest(on name: DeviceName) -> Int? { ledger.hasAnonymous ? ledger.ordinal(of: name.asGuest) : nil }

    /// The record that has inherited the card of another, as long as neither has had a start since.
    func heir(of former: Int) -> Int? {
        guard let heir = moves[former]?.heir else { return nil }
        return haveSameStart(former, heir) ? heir : nil
    }

    /// The guest whose card a record has inherited. Moves are not stored, so a new owner finds them this way.
    func guest(inheritedBy heir: Int) -> Int? {
        guard let guest = guest(on: ledger.device(at: heir)), guest != heir else { return nil }
        return ledger.card(at: guest)?.fate == .withdrawn && haveSameStart(guest, heir) ? guest : nil
    }

    /// The record of a former name that the device may inherit; nil if there is none. The registry lists `formerNames`
    /// oldest first, and only if a token has linked them to the device.
    func predecessor(of name: DeviceName, formerNames: [StartTargets.Recipient], in sessions: some Sessions) -> Int? {
        let linked: [DeviceName] = StartTargets(recipients: formerNames.reversed()).names(app: name.app)
        for former in linked + [name.asGuest] where former != name {
            guard let ordinal = ledger.ordinal(of: former), !sessions.hasStartToken(former) else { continue }
            let record: CardRecord = ledger.record(at: ordinal)
            if sessions.hasEndedCards(of: former, since: record.lastSignAt) {
                // The sign-out has taken the card away. And an unlinked guest may have been another person.
                let mayBeOtherPerson: Bool = former.user.isEmpty && !linked.contains(name.asGuest)
                if record.phase.mayHaveCard || mayBeOtherPerson { continue }
            }
            if record.isWorthInheriting { return ordinal }
        }
        return nil
    }

    private func haveSameStart(_ former: Int, _ heir: Int) -> Bool {
        guard let kept = ledger.card(at: heir) else { return false }
        return kept.sentAt == ledger.card(at: former)?.sentAt
    }

    private func holder(beforeSignInOf name: DeviceName) -> Holder {
        guard let guest = guest(on: name) else { return .nobody }
        return ledger.storedCard(at: guest)?.fate == .withdrawn ? .withdrawnGuest(guest) : .guest(guest)
    }

    /// Only as many records as one user can have are searched, since device IDs need not be unique in a large audience.
    private func namesake(of name: DeviceName) -> Int? {
        ledger.indices.prefix(DeviceTable.devicesPerUserMax).first { ordinal in
            ledger.withName(at: ordinal) { $1.elementsEqual(name.device) }
        }
    }
}

/// What `CardHolders` asks the device registry about a former name.
protocol Sessions {
    /// If it has, it is in use by another phone.
    func hasStartToken(_ name: DeviceName) -> Bool
    func hasEndedCards(of name: DeviceName, since time: WallTime) -> Bool
}

extension DeviceRegistry: Sessions {
    func hasStartToken(_ name: DeviceName) -> Bool {
        table.tokens(of: name).contains { $0.destination.kind == .startToken }
    }
}
