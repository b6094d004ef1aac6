/// Identifies a channel or activity regardless of instance, by the prefix that all its keys share (`Key.nameBytes`).
public struct KeyStem: Sendable {
    /// The six bytes that complete a stem to a `Key` with instance 1 and partition 0.
    static let firstInstance: [UInt8] = [0, 0, 0, 1, 0, 0]

    /// The version, kind, app and name, as `Key` lays them out. After `share`, this is the array of a stored row
    /// (`RowContent`), in which the row's value follows those bytes.
    private var storage: [UInt8]

    /// Copies the stem of a key.
    public init(_ key: Key) { storage = Array(key.nameBytes) }

    private var nameStart: Int { 4 + Int(storage[2]) }
    private var count: Int { nameStart + Int(storage[nameStart - 1]) }

    /// The stem's bytes, which equal `Key.nameBytes` of any instance.
    public var bytes: ArraySlice<UInt8> { storage[..<count] }

    /// The key of the first instance. Each call allocates it.
    public var key: Key { Key(checked: Self.keyBytes(bytes)) }

    /// The name without its app, in UTF-8.
    public var ownNameBytes: ArraySlice<UInt8> { storage[nameStart..<count] }

    /// Whether `key` belongs to this channel or activity, whatever its instance.
    public func begins(_ key: Key) -> Bool { key.nameBytes.withUnsafeBytes(equals) }

    /// Saves memory by using the row's array as this stem's storage. Does nothing unless the row's key equals this
    /// stem.
    public mutating func share(_ row: RowContent) {
        if row.withKey(equals) { storage = row.bytes }
    }

    /// Gives the stem its own copy of its bytes again, so that it no longer keeps a row's array alive.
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

    /// The key of instance 1 of this name, which is used to identify the name regardless of instance.
    public var base: Key { instance == 1 && partition == 0 ? self : KeyStem(self).key }
}
