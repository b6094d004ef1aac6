public import Wire

/// The newest state of a key as a server-sent event. Its ID identifies the state across the cluster, so a client can
/// resume with its last ID on any node.
public struct StateChange: Sendable, Hashable {
    /// The SSE event ID, made of the `RecordState`'s `epoch`, `version` and storage time. Clients send it back as
    /// `Last-Event-ID`.
    public let id: String
    /// The encoded event.
    public let bytes: [UInt8]

    /// Encodes a state.
    public init(_ state: RecordState) {
        // The time is included because versions restart after a key is forgotten.
        id = "\(state.epoch)-\(state.version)-\(state.storedAtMilliseconds)"
        var bytes = Array("event: state\nid: \(id)\ndata: ".utf8)
        // Line breaks are only whitespace in JSON, but would end the event's `data:` line.
        for byte in APIRequest.body(.state(state), payload: state.payload) {
            if byte != UInt8(ascii: "\n"), byte != UInt8(ascii: "\r") { bytes.append(byte) }
        }
        self.bytes = bytes + Array("\n\n".utf8)
    }

    /// An SSE comment line that opens a stream when there is no state to send yet.
    public static let nothing = Array(": nothing yet\n\n".utf8)
}
