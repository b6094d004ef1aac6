import Wire

/// The stored form of a name's recent events, a part of its record's row.
///
/// The number of events (1 byte); if there are any, their highest sequence (8) and highest instance (4); then for each
/// event the hashes of its ID (8) and payload (2), flags and outcome (1), its distance from the highest sequence (7
/// bits a byte, the lowest first), and, if flagged, its instance (4) and a reason (length 1, text). An event usually
/// takes about thirteen bytes.
extension RecentEvents {
    private static let hasReason: UInt8 = 0x80
    private static let hasInstance: UInt8 = 0x40
    /// The approximate size of the list without reasons. Events of earlier instances take more.
    var usualBytes: Int { 1 + 12 + count * (items.first?.instance == items.last?.instance ? 13 : 16) }

    /// The two directions are separate, because flags and distances are derived from the whole list.
    mutating func code(_ coder: inout Coder) {
        guard coder.isReading else { return write(to: &coder) }
        if let recent = Self.read(&coder) { self = recent } else { coder.refuse() }
    }

    private func write(to coder: inout Coder) {
        coder.writeCount(items.count, .oneByte)
        guard !items.isEmpty else { return }
        let sequence = items.reduce(0) { max($0, $1.sequence) }
        let instance = items.reduce(0) { max($0, $1.instance) }
        coder.write(sequence)
        coder.write(instance)
        for item in items {
            let reason = reason(of: item)
            coder.write(item.mark)
            coder.write(item.content)
            coder.write(
                item.code | (reason == nil ? 0 : Self.hasReason) | (item.instance == instance ? 0 : Self.hasInstance))
            var distance = sequence - item.sequence
            coder.scaled(&distance)
            if item.instance != instance { coder.write(item.instance) }
            if let reason { coder.writeBytes(reason, prefix: .oneByte) }
        }
    }

    private static func read(_ coder: inout Coder) -> RecentEvents? {
        let count = coder.readCount(.oneByte, limit: countMax, smallest: 12)
        guard count > 0 else { return RecentEvents() }
        let highest: UInt64 = coder.read()
        let newest: UInt32 = coder.read()
        var items: [Item] = []
        var reasons: [Reason] = []
        items.reserveCapacity(count)
        for _ in 0..<count {
            let mark: UInt64 = coder.read()
            let content: UInt16 = coder.read()
            let marks: UInt8 = coder.read()
            var distance: UInt64 = 0
            coder.scaled(&distance)
            guard distance <= highest else { return nil }
            let item = Item(
                mark: mark, sequence: highest - distance, instance: marks & hasInstance == 0 ? newest : coder.read(),
                code: marks & ~(hasReason | hasInstance), content: content)
            items.append(item)
            guard marks & hasReason != 0 else { continue }
            let text = coder.readBytes(limit: reasonBytesMax, prefix: .oneByte)
            guard !text.isEmpty else { return nil }
            reasons.append(Reason(sequence: item.sequence, text: text))
        }
        return RecentEvents(items: items, reasons: reasons)
    }
}
