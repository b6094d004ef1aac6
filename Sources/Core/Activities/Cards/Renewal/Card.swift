import CarillonActivityTypes
import CarillonKeys
import CarillonPrimitives
import Wire

/// The latest start of an activity on one device. Times are in milliseconds since 1970.
struct Card: Hashable, Sendable {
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

    var isRenewing: Bool { attempts > 0 }

    /// Notes that the card of a generation has reached the phone.
    mutating func confirm(_ arrived: UInt16) {
        confirmed = max(confirmed, min(arrived, generation))
        if confirmed == generation { attempts = 0 }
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
        coder.field(&isOnChannel)
    }
}

extension Card {
    init(_ line: TransferRecord.Card) {
        self.init(
            request: EventID.mark(of: line.startID), sentAt: line.sentAt, expiresAt: line.expiresAt,
            generation: line.generation, confirmed: line.confirmed, attempts: line.attempts,
            isOnChannel: line.isOnChannel)
    }

    /// Nil if the card's request is gone, so that it cannot be started again.
    func exported(from plan: StartPlan) -> TransferRecord.Card? {
        guard let start = plan.requests[request] else { return nil }
        var line = TransferRecord.Card()
        (line.startID, line.sentAt, line.expiresAt) = (start.storedEvent.record.eventID, sentAt, expiresAt)
        (line.generation, line.confirmed) = (generation, confirmed)
        (line.attempts, line.isOnChannel) = (attempts, isOnChannel)
        return line
    }
}
