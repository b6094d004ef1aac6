package import Wire

/// Identifies an event in traces. An event ID is unique only within its key, so both are hashed.
package struct TraceID: Hashable, Sendable {
    /// The 64-bit hash of the event ID (`EventID.mark`).
    package let event: UInt64
    /// A hash of the key without its instance. It is the same on all nodes.
    package let key: UInt64

    package init(event: UInt64, key: UInt64) {
        self.event = event
        self.key = key
    }

    /// Hashes an event ID and a key.
    package init(_ eventID: [UInt8], _ key: Key) {
        self.init(event: EventID.mark(of: eventID), key: Self.hash(key.nameBytes))
    }

    /// Hashes `Key.nameBytes`. This runs at every stage of every event, so it avoids SipHash.
    package static func hash(_ nameBytes: ArraySlice<UInt8>) -> UInt64 {
        nameBytes.withUnsafeBytes { RecentEvents.mix(0, $0[...]) }
    }
}
