public import LiveActivity

extension ChannelRequest {
    /// The name of `StoragePolicy` in 0.1.
    @available(*, deprecated, renamed: "StoragePolicy")
    public typealias Storage = StoragePolicy
}

extension StoragePolicy {
    /// The name of `mostRecent` in 0.1.
    @available(*, deprecated, renamed: "mostRecent")
    public static var newest: StoragePolicy { .mostRecent }
}

/// Keeps the `String` raw values that `StoragePolicy` had in 0.1 compiling. They are in a protocol extension so that
/// the compiler prefers the enum's own `UInt8` raw values.
extension RawRepresentable where Self == StoragePolicy {
    /// The spelling in the producer protocol.
    @available(*, deprecated, renamed: "word")
    @_disfavoredOverload
    public var rawValue: String { (self as StoragePolicy).word }

    /// Reads the spelling in the producer protocol.
    @available(*, deprecated, renamed: "init(word:)")
    @_disfavoredOverload
    public init?(rawValue: String) {
        guard let policy = StoragePolicy(word: rawValue) else { return nil }
        self = policy
    }
}
