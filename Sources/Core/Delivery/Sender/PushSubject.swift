/// Which version of which key a request carries, and to where.
public struct PushSubject: Sendable {
    /// Identifies the key that the request is for (`PushItem.keyHandle`).
    public let keyHandle: UInt64
    /// The version of the key that the request carries (`PushItem.sequence`).
    public let sequence: UInt64
    /// The token or channel.
    public let destination: Destination

    /// Describes a request.
    public init(keyHandle: UInt64, sequence: UInt64, to destination: Destination) {
        self.keyHandle = keyHandle
        self.sequence = sequence
        self.destination = destination
    }
}
