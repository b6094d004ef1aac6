/// The three kinds of APNs request that carry a Live Activity payload (Docs/APNs.md). Their rules and size limits
/// differ.
public enum RequestKind: UInt8, Sendable, CaseIterable {
    /// Update or end to one activity's push token.
    case device = 1
    /// A start, sent to a push-to-start token.
    case start = 2
    /// An update or end, sent to a broadcast channel.
    case broadcast = 3

    /// The kind's name in options and queries: `device`, `start` or `broadcast`.
    public var name: String {
        switch self {
        case .device: "device"
        case .start: "start"
        case .broadcast: "broadcast"
        }
    }

    /// Finds the kind with this `name`, which is case-sensitive. Nil if there is none.
    public init?(name: String) {
        guard let kind = Self.allCases.first(where: { $0.name == name }) else { return nil }
        self = kind
    }

    /// The largest payload that APNs accepts for this kind, in bytes and including the timestamp (Docs/APNs.md 4.6).
    public var payloadBytesMax: Int {
        self == .broadcast ? 5120 : 4096
    }
}
