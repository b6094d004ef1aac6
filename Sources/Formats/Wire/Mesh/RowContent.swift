/// The kind, key and value of a shard's row.
///
/// The key and the value are stored in one array. The shard's table holds that array, and the owner's in-memory state
/// of activities, events and tokens points into it instead of keeping copies (Docs/Decisions/0017).
public struct RowContent: Hashable, Sendable {
    /// The key, followed by the value.
    public let storage: SplicedBytes
    private let shortKeyCount: UInt16
    /// The type of data in the row, as the raw value of a `StoredKind`.
    public let kind: UInt8
    /// Whether the row has a value. False for a tombstone, which records that the row was deleted.
    public let hasValue: Bool

    /// Creates a row from `bytes`, which holds the key followed by the value. `keyCount` is the key's length, at most
    /// `ShardRow.keyBytesMax`.
    public init(kind: UInt8, bytes: [UInt8], keyCount: Int, hasValue: Bool = true) {
        self.init(kind: kind, storage: SplicedBytes(bytes), keyCount: keyCount, hasValue: hasValue)
    }

    /// Creates a row from `storage`, which holds `keyCount` bytes of key followed by the value, and may borrow some of
    /// them from another array.
    public init(kind: UInt8, storage: SplicedBytes, keyCount: Int, hasValue: Bool = true) {
        self.kind = kind
        self.storage = storage
        self.hasValue = hasValue
        shortKeyCount = UInt16(keyCount)
    }

    /// Copies a key and a value; nil makes a tombstone.
    public init(kind: UInt8, key: [UInt8], value: [UInt8]?) { self.init(kind: kind, joining: key[...], value?[...]) }

    /// Creates a row by copying a key and a value from slices. A nil value makes a tombstone.
    public init(kind: UInt8, joining key: ArraySlice<UInt8>, _ value: ArraySlice<UInt8>?) {
        let bytes = key.withUnsafeBytes { key in (value ?? []).withUnsafeBytes { [UInt8](joining: key, $0) } }
        self.init(kind: kind, bytes: bytes, keyCount: key.count, hasValue: value != nil)
    }

    /// The key, followed by the value. This allocates a copy only if `storage` borrows bytes from another array.
    @inlinable public var bytes: [UInt8] { storage.array }

    /// The length of the key, and so where the value begins.
    public var keyCount: Int { Int(shortKeyCount) }

    /// A copy of the key.
    public var key: [UInt8] { withKey { [UInt8]($0) } }

    /// A copy of the value; nil for a tombstone.
    public var value: [UInt8]? { hasValue ? withValue { [UInt8]($0) } : nil }

    /// The row that deletes this one.
    public var tombstone: Self { Self(kind: kind, bytes: key, keyCount: keyCount, hasValue: false) }

    /// Calls `body` with the key.
    @inlinable public func withKey<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        storage.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[..<keyCount])) }
    }

    /// Calls `body` with the value, which is empty in a tombstone.
    @inlinable public func withValue<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        storage.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[keyCount...])) }
    }

    /// Whether both have the same kind and key, so that one replaces the other.
    public func hasName(of other: Self) -> Bool {
        kind == other.kind && withKey { own in other.withKey { own.hasSameBytes(as: $0) } }
    }
}
