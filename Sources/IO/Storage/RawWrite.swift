/// One change: the newest value of a key, or its removal. The store knows nothing of what either means.
public struct RawWrite: Sendable, Hashable {
    /// What kind of thing the key names; kinds do not share keys.
    public var kind: UInt8
    /// The key's bytes; may be empty.
    public var key: [UInt8]
    /// The value's bytes, which may be empty; nil removes the key.
    public var value: [UInt8]?

    /// Makes a change.
    public init(kind: UInt8, key: [UInt8], value: [UInt8]?) {
        self.kind = kind
        self.key = key
        self.value = value
    }
}

/// Changes that are kept together or not at all.
///
/// Each batch depends on the earlier ones. After a failed write the store refuses all batches, including queued ones,
/// until a retry batch arrives with the lost changes. After a batch that found no room it refuses the later ones.
public struct StoreBatch: Sendable, Hashable {
    /// The submitter's number, by which it is reported; must grow from batch to batch.
    public var number: UInt64
    /// The changes in order: the last one of a key wins.
    public var writes: [RawWrite]
    /// The batch repeats all refused changes, so writing may resume with it.
    public var isRetry: Bool

    /// Makes a batch.
    public init(number: UInt64, writes: [RawWrite], isRetry: Bool = false) {
        self.number = number
        self.writes = writes
        self.isRetry = isRetry
    }
}
