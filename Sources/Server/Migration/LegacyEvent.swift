import Wire

/// An event as 0.1 stored it, with the recent events of its key.
struct LegacyEvent {
    /// The names of the outcomes, indexed by the code that 0.1 stored for each.
    private static let outcomes: [String] = ["accepted", "apns_accepted", "superseded", "expired", "failed", "unknown"]

    private(set) var recent: [TransferRecord.RecentEvent] = []
    private(set) var isPushToStart: Bool = false
    private var event = TransferRecord.Event()
    /// The version that the event was first given. Intent rows refer to the event by it.
    private var originalSequence: UInt64 = 0

    init(_ row: inout Coder) {
        let layout = row.byte()
        row.require(layout == 3 || layout == 4)
        row.skip(8)
        event.version = row.read()
        originalSequence = row.read()
        event.instance = row.read()
        event.timestamp = row.read()
        // The kind of event and the payload's layout are skipped, because the import derives them.
        row.skip(1)
        event.important = row.byte() != 0
        event.mayBeSent = row.byte() != 0
        event.priority = row.byte()
        row.optional(&event.revision)
        row.optional(&event.notBefore)
        row.optional(&event.expiresAt)
        event.acceptedAt = row.read()
        event.id = row.string()
        event.producer = row.string()
        row.skip(9)
        event.payload = row.string()
        readRecent(&row)
        guard layout == 4 else { return }
        isPushToStart = true
        row.skip(2)
        event.user = row.string()
        event.device = row.string()
        row.skipList(of: 1)
        row.skip(1)
        event.fallback = row.byte() != 0
    }

    /// Reads 0.1's settlement row, and updates the outcome and reason of the matching entries in `recent`.
    mutating func readSettlement(_ row: inout Coder) {
        row.version(1)
        for _ in 0..<row.byte() {
            let version: UInt64 = row.read()
            let code: UInt8 = row.byte()
            let reason: [UInt8] = row.string()
            guard let index = recent.firstIndex(where: { $0.version == version }) else { continue }
            recent[index].outcome = Self.outcome(code)
            recent[index].reason = String(decoding: reason, as: UTF8.self)
        }
    }

    /// Returns the event for import, with the outcome that `recent` lists for it. `intended` is the version in the
    /// key's intent row: an event first stored at or below that version is marked `mayBeSent`.
    func event(among recent: [TransferRecord.RecentEvent], intended: UInt64) -> TransferRecord.Event {
        var event = event
        if let entry = recent.first(where: { $0.version == event.version }) {
            event.outcome = entry.outcome
            event.reason = entry.reason
        }
        event.mayBeSent = event.mayBeSent || intended >= originalSequence
        return event
    }

    private mutating func readRecent(_ row: inout Coder) {
        let count = row.byte()
        guard count > 0 else { return }
        let version: UInt64 = row.read()
        let instance: UInt32 = row.read()
        for _ in 0..<count {
            var entry = TransferRecord.RecentEvent()
            var distance = UInt64(0)
            entry.idHash = row.read()
            let flags = row.byte()
            row.scaled(&distance)
            entry.version = version &- distance
            entry.outcome = Self.outcome(flags & 0x3F)
            entry.instance = flags & 0x40 == 0 ? instance : row.read()
            if flags & 0x80 != 0 {
                entry.reason = String(decoding: row.readBytes(limit: 255, prefix: .oneByte), as: UTF8.self)
            }
            recent.append(entry)
        }
    }

    private static func outcome(_ code: UInt8) -> String { outcomes[min(Int(code), outcomes.count - 1)] }
}
