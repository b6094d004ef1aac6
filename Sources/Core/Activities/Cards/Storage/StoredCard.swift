import CarillonActivityTypes
import CarillonPrimitives
import Wire

/// A `Card` as rows and exports hold it. They record a producer's end here, in `revocation`, because `StartState` has
/// no value for it.
struct StoredCard: Hashable, Sendable {
    /// `Card.Fate` and `revocation` combined into one value. Raw values are on disk.
    enum Fate: UInt8, CaseIterable {
        case unchanged, withdrawn, restarted, revoked, revokedForUser
    }

    /// How much of a card a page stores: none exists, it equals the one before, only its counters and flags differ, or
    /// all of it. Raw values are on disk.
    private enum Form: UInt8 {
        case absent, same, counts, whole
    }

    var card = Card()
    var revocation: CardPhase.Revocation?

    var fate: Fate {
        get {
            if let revocation { return revocation == .user ? .revokedForUser : .revoked }
            switch card.fate {
            case .unchanged: return .unchanged
            case .withdrawn: return .withdrawn
            case .restarted: return .restarted
            }
        }
        set {
            switch newValue {
            case .revoked: revocation = .device
            case .revokedForUser: revocation = .user
            case .unchanged, .withdrawn, .restarted: revocation = nil
            }
            switch newValue {
            case .unchanged: card.fate = .unchanged
            case .restarted: card.fate = .restarted
            case .withdrawn, .revoked, .revokedForUser: card.fate = .withdrawn
            }
        }
    }

    /// The part that the shortest form of a stored card holds.
    var basic: StoredCard {
        StoredCard(
            card: Card(
                request: card.request, sentAt: card.sentAt, expiresAt: card.expiresAt, generation: card.generation,
                confirmed: card.confirmed, attempts: card.attempts, isOnChannel: card.isOnChannel))
    }

    /// The part that exports hold.
    var withoutPredecessor: StoredCard {
        var stored: StoredCard = self
        stored.card.predecessorDistance = 0
        stored.card.predecessorAge = 0
        stored.card.notes.formIntersection(.predecessor)
        return stored
    }

    mutating func code(_ coder: inout Coder) {
        coder.field(&card.request)
        coder.time(&card.sentAt)
        coder.time(&card.expiresAt)
        codeCounts(&coder)
    }

    /// Encodes or decodes the cards of a page. Most were started together, so each omits what it shares with the one
    /// before.
    static func code(_ cards: inout [StoredCard?], _ coder: inout Coder) {
        var last = StoredCard()
        coder.list(&cards, limit: StartPages.recordsMax, smallest: 1, blank: nil) { card, coder in
            var form: Form = card?.form(after: last) ?? .absent
            coder.choice(&form)
            last = card ?? last
            if form == .whole { last.code(&coder) } else if form == .counts { last.codeCounts(&coder) }
            card = form == .absent ? nil : last
        }
    }

    private func form(after last: StoredCard) -> Form {
        guard card.request == last.card.request, card.sentAt == last.card.sentAt, card.expiresAt == last.card.expiresAt
        else { return .whole }
        return self == last ? .same : .counts
    }

    private mutating func codeCounts(_ coder: inout Coder) {
        coder.field(&card.generation)
        coder.field(&card.confirmed)
        coder.field(&card.attempts)
        // The notes take bits 3 to 6. They are set aside, because they need no further fields.
        let notes: Card.Notes = card.notes.subtracting(.predecessor)
        card.notes.subtract(notes)
        // Bit 1 says that more fields follow, and bit 2 that those of the predecessor come after them.
        let more: UInt8 = card.predecessorDistance > 0 ? 6 : self == basic ? 0 : 2
        let bits: UInt8 = coder.coded((card.isOnChannel ? 1 : 0) | more | notes.rawValue)
        coder.require(bits < 128 && bits & 6 != 4)
        defer { card.notes.formUnion(Card.Notes(rawValue: bits & ~7)) }
        card.isOnChannel = bits & 1 == 1
        guard bits & 2 != 0 else { return self = basic }
        coder.field(&card.isMuted)
        coder.field(&card.floor)
        coder.field(&card.repeats)
        coder.field(&card.hasPredecessor)
        coder.choice(&fate)
        guard bits & 4 != 0 else { return self = withoutPredecessor }
        coder.field(&card.predecessorDistance)
        coder.field(&card.predecessorAge)
        coder.require(card.predecessorDistance > 0)
    }
}

extension StoredCard.Fate {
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

extension StoredCard {
    init(_ line: TransferRecord.Card) {
        card = Card(
            request: EventID.mark(of: line.startID), sentAt: WallTime(milliseconds: line.sentAt),
            expiresAt: WallTime(milliseconds: line.expiresAt),
            generation: line.generation, confirmed: line.confirmed, attempts: line.attempts,
            isOnChannel: line.isOnChannel)
        guard let more = line.control else { return }
        card.isMuted = more.isMuted
        card.floor = more.floor
        card.repeats = more.repeats
        card.hasPredecessor = more.hasPredecessor
        fate = Fate.allCases.first { $0.exported == more.fate } ?? .unchanged
    }

    /// The card as an export holds it. `startID` is the event ID of its start, or nil if that is forgotten. The card
    /// then cannot be started again, so the result is nil unless it is retired.
    func exported(startID: [UInt8]?) -> TransferRecord.Card? {
        guard startID != nil || card.isRetired else { return nil }
        var line = TransferRecord.Card()
        line.startID = startID ?? []
        line.sentAt = card.sentAt.milliseconds
        line.expiresAt = card.expiresAt.milliseconds
        line.generation = card.generation
        line.confirmed = card.confirmed
        line.attempts = card.attempts
        line.isOnChannel = card.isOnChannel
        guard withoutPredecessor != basic else { return line }
        var more = TransferRecord.Card.Control()
        more.isMuted = card.isMuted
        more.floor = card.floor
        more.repeats = card.repeats
        more.hasPredecessor = card.hasPredecessor
        more.fate = fate.exported
        line.control = more
        return line
    }
}
