/// What `KeyWriter` has yet to write for a key. The flags share one byte, because every key has them.
struct KeyWriteState: OptionSet {
    let rawValue: UInt8

    /// The newest record is written at the end of this turn.
    static let record = Self(rawValue: 1)
    /// The key's outcomes are written with the next batch.
    static let settlement = Self(rawValue: 2)
    /// The newest event's outcome waits for the key's next row.
    static let deferredOutcome = Self(rawValue: 4)
    /// The key is in the queue of `DeferredOutcomes`.
    static let queued = Self(rawValue: 8)
}
