extension TransferRecord {
    /// The exported state of one device's card that is needed to renew it, such as its generation and expiry.
    package struct Card: LineCoded, Hashable, Sendable {
        /// The event ID of the start that created the card, whose attributes a renewal reuses.
        package var startID: [UInt8] = []
        package var sentAt: Int64 = 0
        package var expiresAt: Int64 = 0
        package var generation: UInt16 = 0
        package var confirmed: UInt16 = 0
        package var attempts: UInt8 = 0
        package var isOnChannel: Bool = false
        package var control: Control?

        package init() {}

        mutating func code(_ coder: inout LineCoder) {
            coder.text("start_id", &startID, 0...255)
            coder.time("sent_at_ms", &sentAt)
            coder.time("expires_at_ms", &expiresAt)
            coder.integer("generation", &generation, 0...UInt16.max)
            coder.integer("confirmed", &confirmed, 0...generation)
            coder.integer("attempts", &attempts, 0...UInt8.max)
            coder.flag("on_channel", &isOnChannel)
            coder.optional("control", &control)
        }
    }
}

extension TransferRecord.Card {
    /// What has happened to a card since its start. `withdrawn` means that it is gone from the phone or must be
    /// removed, but may be started again. The `endedFor` cases are ends by a producer.
    package enum Fate: String, CaseIterable, Sendable {
        case unchanged = ""
        case withdrawn, restarted
        case endedForDevice = "ended-for-device"
        case endedForUser = "ended-for-user"
    }

    /// The extra state of a card that was muted, started more than once, or removed from its phone (see `Fate`).
    package struct Control: LineCoded, Hashable, Sendable {
        package var isMuted: Bool = false
        package var floor: UInt16 = 0
        package var repeats: UInt8 = 0
        package var hasPredecessor: Bool = false
        package var fate: Fate = .unchanged

        package init() {}

        mutating func code(_ coder: inout LineCoder) {
            coder.flag("muted", &isMuted)
            coder.integer("floor", &floor, 0...UInt16.max)
            coder.integer("repeats", &repeats, 0...UInt8.max)
            coder.flag("has_predecessor", &hasPredecessor)
            var word: String = fate.rawValue
            coder.text("fate", &word)
            coder.require(
                Fate(rawValue: word) != nil, "fate",
                "must be one of " + Fate.allCases.dropFirst().map(\.rawValue).joined(separator: ", "))
            fate = Fate(rawValue: word) ?? fate
        }
    }
}
