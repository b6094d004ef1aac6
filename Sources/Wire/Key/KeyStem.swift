/// What the keys of all instances of a name share: `Key.nameBytes`, in memory of its own.
public struct KeyStem: Hashable, Sendable {
    /// Instance 1 and partition 0.
    static let firstInstance: [UInt8] = [0, 0, 0, 1, 0, 0]

    /// Version, kind, app and name, as `Key` lays them out.
    public let bytes: [UInt8]

    /// Copies the stem of a key.
    public init(_ key: Key) { bytes = Array(key.nameBytes) }

    /// The key of the first instance. Each call allocates it.
    public var key: Key { Key(checked: Self.keyBytes(bytes)) }

    /// The name without its app, in UTF-8.
    public var ownNameBytes: ArraySlice<UInt8> { bytes[(4 + Int(bytes[2]))...] }

    /// Whether the key is that of an instance of this name.
    public func begins(_ key: Key) -> Bool { bytes[...] == key.nameBytes }

    fileprivate static func keyBytes(_ stem: [UInt8]) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(stem.count + firstInstance.count)
        bytes += stem
        bytes += firstInstance
        return bytes
    }
}

extension Key {
    /// Reads `nameBytes` as the key of the first instance; nil unless they are well-formed.
    public init?(nameBytes: [UInt8]) { self.init(bytes: KeyStem.keyBytes(nameBytes)) }

    /// The key of the name's first instance, which stands for the name.
    public var base: Key { instance == 1 && partition == 0 ? self : KeyStem(self).key }
}
