/// What the keys of all instances of a name share: `Key.nameBytes`.
public struct KeyStem: Sendable {
    /// Instance 1 and partition 0.
    static let firstInstance: [UInt8] = [0, 0, 0, 1, 0, 0]

    /// The version, kind, app and name, as `Key` lays them out. If it is shared with a row, the row's value follows
    /// them.
    private var storage: [UInt8]

    /// Copies the stem of a key.
    public init(_ key: Key) { storage = Array(key.nameBytes) }

    private var nameStart: Int { 4 + Int(storage[2]) }
    private var count: Int { nameStart + Int(storage[nameStart - 1]) }

    /// `Key.nameBytes`.
    public var bytes: ArraySlice<UInt8> { storage[..<count] }

    /// The key of the first instance. Each call allocates it.
    public var key: Key { Key(checked: Self.keyBytes(bytes)) }

    /// The name without its app, in UTF-8.
    public var ownNameBytes: ArraySlice<UInt8> { storage[nameStart..<count] }

    /// Whether the key is that of an instance of this name.
    public func begins(_ key: Key) -> Bool { key.nameBytes.withUnsafeBytes(equals) }

    /// Shares the row's memory instead of keeping its own, if the row's key equals this stem.
    public mutating func share(_ row: RowContent) {
        if row.withKey(equals) { storage = row.bytes }
    }

    /// Copies the stem out of the row that it shares.
    public mutating func unshare() { storage = Array(bytes) }

    private func equals(_ other: UnsafeRawBufferPointer) -> Bool {
        storage.withUnsafeBytes { UnsafeRawBufferPointer(rebasing: $0[..<count]).hasSameBytes(as: other) }
    }

    fileprivate static func keyBytes(_ stem: ArraySlice<UInt8>) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(stem.count + firstInstance.count)
        bytes += stem
        bytes += firstInstance
        return bytes
    }
}

extension Key {
    /// Reads `nameBytes` as the key of the first instance; nil unless they are well-formed.
    public init?(nameBytes: [UInt8]) { self.init(bytes: KeyStem.keyBytes(nameBytes[...])) }

    /// The key of the name's first instance, which stands for the name.
    public var base: Key { instance == 1 && partition == 0 ? self : KeyStem(self).key }
}
