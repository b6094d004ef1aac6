/// The headers that go with a payload, as names and values; names are compared without regard to case.
public struct RequestHeaders: Sendable, Hashable {
    /// One header.
    public struct Field: Sendable, Hashable {
        /// The header's name, in lower case.
        public let name: String
        /// The header's value, as it is sent.
        public let value: String
    }

    /// The headers, in the order in which they were added.
    public private(set) var fields: [Field] = []
    /// The storage policy of the channel to which the request goes. Nil if it is unknown or this is not a broadcast.
    public var policy: LiveActivity.StoragePolicy?

    /// Makes headers. A header that is not in `fields` is not sent.
    public init(_ fields: [(name: String, value: String)] = [], policy: LiveActivity.StoragePolicy? = nil) {
        self.policy = policy
        for field in fields { add(field.name, field.value) }
    }

    /// Adds a header.
    public mutating func add(_ name: String, _ value: String) {
        fields.append(Field(name: name.lowercased(), value: value))
    }

    /// Value of the first header of this name; nil when it is not sent.
    public subscript(_ name: String) -> String? { fields.first { $0.name == name }?.value }
}
