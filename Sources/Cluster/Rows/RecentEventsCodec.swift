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

    mutating func code(_ coder: inout Coder) {
        let count = coder.coded(count: count, limit: Self.countMax, smallest: 12, prefix: .oneByte)
        guard count > 0 else { return }
        let highest = coder.coded(items.reduce(0) { max($0, $1.sequence) })
        let newest = coder.coded(items.reduce(0) { max($0, $1.instance) })
        let blank = Item(mark: 0, sequence: highest, instance: newest, code: 0, content: 0)
        var read: (items: [Item], reasons: [Reason]) = ([], [])
        if coder.isReading { read.items.reserveCapacity(count) }
        for index in 0..<count {
            var item = coder.isReading ? blank : items[index]
            var reason = reason(of: item)
            Self.code(&item, &reason, highest: highest, newest: newest, &coder)
            guard coder.isReading else { continue }
            read.items.append(item)
            if let reason { read.reasons.append(Reason(sequence: item.sequence, text: reason)) }
        }
        guard coder.isReading else { return }
        if let recent = Self(items: read.items, reasons: read.reasons) { self = recent } else { coder.refuse() }
    }

    @inline(__always) private static func code(
        _ item: inout Item, _ reason: inout [UInt8]?, highest: UInt64, newest: UInt32, _ coder: inout Coder
    ) {
        coder.field(&item.mark)
        coder.field(&item.content)
        var flags = item.code | (reason == nil ? 0 : hasReason) | (item.instance == newest ? 0 : hasInstance)
        coder.field(&flags)
        item.code = flags & ~(hasReason | hasInstance)
        var distance = highest - item.sequence
        coder.scaled(&distance)
        coder.require(distance <= highest)
        item.sequence = highest &- distance
        if flags & hasInstance != 0 { coder.field(&item.instance) }
        guard flags & hasReason != 0 else { return }
        reason = coder.coded(reason ?? [], limit: reasonBytesMax, prefix: .oneByte)
        coder.require(reason != [])
    }
}
