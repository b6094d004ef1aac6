/// A new value for a key, or the key's removal. The store interprets neither keys nor values.
public struct RawWrite: Sendable, Hashable {
    /// The namespace of the key. Equal keys of different kinds are unrelated.
    public var kind: UInt8
    /// The key's bytes; may be empty.
    public var key: [UInt8]
    /// The value's bytes, which may be empty; nil removes the key.
    public var value: [UInt8]?

    /// Creates a write of `value` to `key`, or a removal if `value` is nil.
    public init(kind: UInt8, key: [UInt8], value: [UInt8]?) {
        self.kind = kind
        self.key = key
        self.value = value
    }
}

/// Changes that are stored together or not at all.
///
/// Each batch depends on the earlier ones. After a failed write, the store refuses all batches, including queued ones,
/// until a retry batch arrives with the lost changes. If a batch is refused because the queue is full, the queued ones
/// are still written, and later ones are refused until a retry.
public struct StoreBatch: Sendable, Hashable {
    /// The number by which `onCommit` reports the batch. The submitter must increase it from batch to batch.
    public var number: UInt64
    /// The writes, in order. If several have the same kind and key, the last one wins.
    public var writes: [RawWrite]
    /// Whether this batch repeats all writes that were refused or failed, so that the store may resume writing with it.
    public var isRetry: Bool

    /// Makes a batch.
    public init(number: UInt64, writes: [RawWrite], isRetry: Bool = false) {
        self.number = number
        self.writes = writes
        self.isRetry = isRetry
    }
}
