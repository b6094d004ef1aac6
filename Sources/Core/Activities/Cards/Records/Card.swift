import CarillonActivityTypes
import CarillonKeys
import CarillonPrimitives
import Wire

/// The latest start of an activity on one device. Times are in milliseconds since 1970.
struct Card: Hashable, Sendable {
    /// What has been decided about the card since its start. Raw values are on disk.
    enum Fate: UInt8, CaseIterable {
        case unchanged
        /// It is gone, and returns when it is wanted again.
        case withdrawn
        /// A restart was asked for.
        case restarted
        /// A producer has ended it, for the device or for all devices of its user.
        case revoked, revokedForUser

        var isRevoked: Bool { self == .revoked || self == .revokedForUser }
    }

    /// `EventID.mark` of the start request that holds the attributes.
    var request: UInt64 = 0
    var sentAt: Int64 = 0
    /// When APNs stops trying to deliver the start.
    var expiresAt: Int64 = 0
    /// Counts the device's starts. It is 0 for a card that the app started itself.
    var generation: UInt16 = 0
    /// Cards of lower generations have been replaced.
    var confirmed: UInt16 = 0
    /// How many starts the current renewal has sent; 0 if none is in progress.
    var attempts: UInt8 = 0
    var isOnChannel: Bool = false

    /// Whether its channel is the one without alerts.
    var isMuted: Bool = false
    /// Lower generations were withdrawn, so what the phone says of them no longer counts.
    var floor: UInt16 = 0
    /// How many starts in a row have made up for a lost one.
    var repeats: UInt8 = 0
    /// Whether an older card stays until this one has its token, although no renewal is timed.
    var hasPredecessor: Bool = false
    var fate: Fate = .unchanged

    var isRenewing: Bool { attempts > 0 }
    var isReplacing: Bool { isRenewing || hasPredecessor }
    /// Whether the phone has shown that it has this generation, or else the one that it replaces.
    var wasSeen: Bool { confirmed == generation || hasPredecessor && attempts == 0 && repeats == 0 }

    /// The part that nodes without `FeatureLevel.Feature.cardControl` can read.
    var basic: Card {
        Card(
            request: request, sentAt: sentAt, expiresAt: expiresAt, generation: generation, confirmed: confirmed,
            attempts: attempts, isOnChannel: isOnChannel)
    }

    /// Withdraws all generations so far.
    mutating func retire(as new: Fate) {
        (fate, floor, repeats) = (new, min(generation, .max - 1) + 1, 0)
        (hasPredecessor, attempts) = (isReplacing, 0)
    }

    /// Carries over what a new start keeps of the one before.
    mutating func follow(_ former: Card, for purpose: StartPurpose) {
        guard purpose != .first else { return floor = former.floor > 0 ? generation : 0 }
        (floor, confirmed) = (former.floor, former.isReplacing ? former.confirmed : former.generation)
        if case .renewal(let attempt) = purpose { attempts = attempt } else { hasPredecessor = true }
        if purpose == .repeated { (repeats, attempts) = (min(former.repeats, .max - 1) + 1, min(former.attempts, 1)) }
    }

    /// Notes that the card of a generation has reached the phone.
    mutating func confirm(_ arrived: UInt16) {
        confirmed = max(confirmed, min(arrived, generation))
        if confirmed == generation { (attempts, hasPredecessor) = (0, false) }
    }

    mutating func code(_ coder: inout Coder) {
        coder.field(&request)
        coder.time(&sentAt)
        coder.time(&expiresAt)
        codeCounts(&coder)
    }

    /// The cards of a page. Most were started together, so a card omits what it shares with the one before.
    static func code(_ cards: inout [Card?], _ coder: inout Coder) {
        var last = Card()
        coder.list(&cards, limit: StartPages.recordsMax, smallest: 1, blank: nil) { card, coder in
            var form: Form = card?.form(after: last) ?? .absent
            coder.choice(&form)
            last = card ?? last
            if form == .whole { last.code(&coder) } else if form == .counts { last.codeCounts(&coder) }
            card = form == .absent ? nil : last
        }
    }

    /// Raw values are on disk.
    private enum Form: UInt8 {
        case absent, same, counts, whole
    }

    private func form(after last: Card) -> Form {
        guard request == last.request, sentAt == last.sentAt, expiresAt == last.expiresAt else { return .whole }
        return self == last ? .same : .counts
    }

    private mutating func codeCounts(_ coder: inout Coder) {
        coder.field(&generation)
        coder.field(&confirmed)
        coder.field(&attempts)
        // Bit 1 says that more fields follow.
        let bits: UInt8 = coder.coded((isOnChannel ? 1 : 0) | (self == basic ? 0 : 2))
        coder.require(bits <= 3)
        isOnChannel = bits & 1 == 1
        guard bits & 2 != 0 else { return self = basic }
        coder.field(&isMuted)
        coder.field(&floor)
        coder.field(&repeats)
        coder.field(&hasPredecessor)
        coder.choice(&fate)
    }
}

extension Card.Fate {
    fileprivate var exported: TransferRecord.Card.Fate {
        switch self {
        case .unchanged: .unchanged
        case .withdrawn: .withdrawn
        case .restarted: .restarted
        case .revoked: .endedForDevice
        case .revokedForUser: .endedForUser
        }
    }
}

extension Card {
    init(_ line: TransferRecord.Card) {
        self.init(
            request: EventID.mark(of: line.startID), sentAt: line.sentAt, expiresAt: line.expiresAt,
            generation: line.generation, confirmed: line.confirmed, attempts: line.attempts,
            isOnChannel: line.isOnChannel)
        guard let more = line.control else { return }
        (isMuted, floor, repeats, hasPredecessor) = (more.isMuted, more.floor, more.repeats, more.hasPredecessor)
        fate = Fate.allCases.first { $0.exported == more.fate } ?? .unchanged
    }

    /// Nil if the card's request is gone, so that it cannot be started again.
    func exported(from plan: StartPlan) -> TransferRecord.Card? {
        let start: StartRequest? = plan.requests[request]
        guard start != nil || fate != .unchanged else { return nil }
        var line = TransferRecord.Card()
        (line.startID, line.sentAt, line.expiresAt) = (start?.storedEvent.record.eventID ?? [], sentAt, expiresAt)
        (line.generation, line.confirmed) = (generation, confirmed)
        (line.attempts, line.isOnChannel) = (attempts, isOnChannel)
        guard self != basic else { return line }
        var more = TransferRecord.Card.Control()
        (more.isMuted, more.floor, more.repeats, more.hasPredecessor) = (isMuted, floor, repeats, hasPredecessor)
        more.fate = fate.exported
        line.control = more
        return line
    }
}
