package import CarillonPrimitives
package import Wire

/// The stored form of a timeline. It begins with the time of the next entry, so that timers need not decode it.
extension StoredTimeline {
    package static let layoutVersion: UInt8 = 1

    /// Decodes the value of a timeline's row; nil if it is malformed.
    package init?(stored value: ArraySlice<UInt8>) {
        var timeline = StoredTimeline()
        guard Coder.decode(part: value, { timeline.code(row: &$0) }) else { return nil }
        self = timeline
    }

    package var stored: [UInt8] {
        var timeline: StoredTimeline = self
        return Coder.encode { timeline.code(row: &$0) }
    }

    /// When the first pending entry is due, read from a timeline's valid row without decoding the rest. Nil if none is
    /// pending.
    package static func nextEntryMilliseconds(inStored value: ArraySlice<UInt8>) -> WallTime? {
        var next: WallTime?
        value.withUnsafeBytes { bytes in
            var coder = Coder(reading: bytes)
            codeHead(&next, coder: &coder)
        }
        return next
    }

    private static func codeHead(_ next: inout WallTime?, coder: inout Coder) {
        coder.version(layoutVersion)
        coder.optional(&next, blank: .zero) { $1.time(&$0) }
    }

    private mutating func code(row coder: inout Coder) {
        var next: WallTime? = pending.first?.dueAt
        Self.codeHead(&next, coder: &coder)
        coder.bytes(&eventID, limit: EventRecordFields.nameBytesMax, prefix: .oneByte)
        coder.bytes(&producer, limit: EventRecordFields.nameBytesMax, prefix: .oneByte)
        coder.time(&acceptedAt)
        coder.list(&past, limit: TimelineEntry.countMax, smallest: 19, prefix: .oneByte, blank: Past()) {
            $1.time(&$0.at)
            $1.time(&$0.handledAt)
            $1.field(&$0.isEnd)
            $1.field(&$0.hasAlert)
            $1.choice(&$0.result)
        }
        coder.timeline(&pending)
        coder.require(next == pending.first?.dueAt && past.count + pending.count <= TimelineEntry.countMax)
        coder.require(pending.allSatisfy { $0.dueAt == WallTime(clamping: $0.atMilliseconds) })
    }
}
