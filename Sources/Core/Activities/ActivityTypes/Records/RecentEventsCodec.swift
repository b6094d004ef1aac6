import Wire

/// The stored form of a key's recent events, a part of its record's row.
///
/// The number of events (1 byte); if there are any, their highest sequence (8) and highest instance (4); then for each
/// event the hashes of its ID (8) and payload (2), flags and outcome (1), its distance from the highest sequence (7
/// bits a byte, the lowest first), and, if flagged, its instance (4) and a reason (length 1, text). An event usually
/// takes twelve bytes.
extension RecentEvents {
    private static let hasReason: UInt8 = 0x80
    private static let hasInstance: UInt8 = 0x40
    /// The flag of an event that came from a timeline entry. Such an event always stores its instance too, so that a
    /// list with one never takes the `Even` fast path.
    private static let isEntry: UInt8 = 0x20

    private struct Head {
        var count = 0
        var sequence: UInt64 = 0
        var instance: UInt32 = 0

        @inline(__always) mutating func code(_ coder: inout Coder) {
            count = coder.coded(count: count, limit: storedMax, smallest: 12, prefix: .oneByte)
            guard count > 0 else { return }
            coder.field(&sequence)
            coder.field(&instance)
        }
    }

    /// Reads past an encoded list, and makes `coder` fail if the list is malformed or inconsistent.
    static func check(_ coder: inout Coder) {
        var isConsistent = true
        read(&coder) { item in
            let isKnown = EventOutcome(code: item.code, reason: []) != nil
            if !isKnown || !item.reason.isEmpty && !item.isFailure { isConsistent = false }
        }
        coder.require(isConsistent)
    }

    @inline(__always) static func read(_ coder: inout Coder, _ body: (Item) -> Void) {
        var head = Head()
        head.code(&coder)
        for _ in 0..<head.count {
            var item = Item(mark: 0, sequence: head.sequence, instance: head.instance, code: 0, content: 0)
            code(&item, head, reasons: UnsafeRawBufferPointer(start: nil, count: 0), &coder)
            body(item)
        }
    }

    /// Encodes a list of events. Each item's `reason` is a range of the bytes in `reasons`.
    package static func encode(_ items: [Item], reasons: UnsafeRawBufferPointer) -> [UInt8] {
        var head = Head(
            count: items.count, sequence: items.reduce(0) { max($0, $1.sequence) },
            instance: items.reduce(0) { max($0, $1.instance) })
        return Coder.encode { coder in
            head.code(&coder)
            for var item in items { code(&item, head, reasons: reasons, &coder) }
        }
    }

    @inline(__always) private static func code(
        _ item: inout Item, _ head: Head, reasons: UnsafeRawBufferPointer, _ coder: inout Coder
    ) {
        coder.field(&item.mark)
        coder.field(&item.content)
        var flags =
            item.code | (item.reason.isEmpty ? 0 : hasReason) | (item.instance == head.instance ? 0 : hasInstance)
        if item.isEntry { flags |= isEntry | hasInstance }
        coder.field(&flags)
        item.code = flags & ~(hasReason | hasInstance | isEntry)
        item.isEntry = flags & isEntry != 0
        coder.require(!item.isEntry || flags & hasInstance != 0)
        var distance = head.sequence - item.sequence
        coder.scaled(&distance)
        coder.require(distance <= head.sequence)
        item.sequence = head.sequence &- distance
        if flags & hasInstance != 0 { coder.field(&item.instance) }
        guard flags & hasReason != 0 else { return }
        let reason = UnsafeRawBufferPointer(rebasing: reasons[item.reason])
        item.reason = coder.place(of: reason, limit: reasonBytesMax, prefix: .oneByte)
        coder.require(!item.reason.isEmpty)
    }
}

/// The fast path for an *even* list, in which all events have the same size: no reasons, one instance and one-byte
/// distances. That is the usual case. Every event reads and changes its key's list several times, and an even list
/// needs no decoding and encoding for that.
extension RecentEvents {
    private static var headBytes: Int { 13 }
    private static var evenItemBytes: Int { 12 }
    private static var flagsOffset: Int { 10 }
    private static var distanceOffset: Int { 11 }

    /// Calls `body` if the list is not empty and all its events have the minimum encoded size (an `Even` list);
    /// otherwise returns nil. The list's length alone shows whether that is so.
    @inline(__always) func withEven<Result>(_ body: (Even) -> Result?) -> Result? {
        withStored { $0.count == Self.headBytes + Int($0[0]) * Self.evenItemBytes ? body(Even(bytes: $0)) : nil }
    }

    struct Even: RandomAccessCollection {
        fileprivate let bytes: UnsafeRawBufferPointer

        var startIndex: Int { 0 }
        var endIndex: Int { Int(bytes[0]) }
        private var highest: UInt64 { bytes.loadUnaligned(fromByteOffset: 1, as: UInt64.self).bigEndian }
        private var instance: UInt32 { bytes.loadUnaligned(fromByteOffset: 9, as: UInt32.self).bigEndian }
        private func offset(_ index: Int) -> Int { headBytes + index * evenItemBytes }

        subscript(index: Int) -> Item {
            @inline(__always) get {
                let start = offset(index)
                return Item(
                    mark: bytes.loadUnaligned(fromByteOffset: start, as: UInt64.self).bigEndian,
                    sequence: highest &- UInt64(bytes[start + distanceOffset]), instance: instance,
                    code: bytes[start + flagsOffset],
                    content: bytes.loadUnaligned(fromByteOffset: start + 8, as: UInt16.self).bigEndian)
            }
        }

        /// A copy of the encoded list in which the event at `index` has the outcome `code`.
        func setting(code: UInt8, at index: Int) -> [UInt8] {
            var list = [UInt8](bytes)
            list[offset(index) + flagsOffset] = code
            return list
        }

        /// A copy of the encoded list with `item` appended, and without the oldest event if the list was full. Nil if
        /// the result would not be an `Even` list.
        func appending(_ item: Item) -> [UInt8]? {
            let kept = indices.suffix(countMax - 1)
            guard item.instance == instance, item.sequence > highest,
                kept.allSatisfy({ item.sequence - self[$0].sequence < 0x80 })
            else { return nil }
            var head = Head(count: kept.count + 1, sequence: item.sequence, instance: instance)
            var item = item
            var list = Coder.encode { coder in
                head.code(&coder)
                coder.write(UnsafeRawBufferPointer(rebasing: bytes[offset(kept.lowerBound)...]))
                code(&item, head, reasons: bytes, &coder)
            }
            let step = UInt8(item.sequence - highest)
            list.withUnsafeMutableBytes { for index in 0..<kept.count { $0[offset(index) + distanceOffset] += step } }
            return list
        }
    }
}
