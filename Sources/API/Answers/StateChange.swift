public import Wire

/// The newest state of a name as an event of a stream. Its ID is the state's version, so whoever comes back with the ID
/// of what he had last gets what is newer, whichever node he asks.
public struct StateChange: Sendable, Hashable {
    /// What `Last-Event-ID` is compared with.
    public let id: String
    /// As it is sent.
    public let bytes: [UInt8]

    /// Writes a state.
    public init(_ state: RecordState) {
        // Versions begin anew when a name is forgotten.
        id = "\(state.epoch)-\(state.version)-\(state.storedAtMilliseconds)"
        var bytes = Array("event: state\nid: \(id)\ndata: ".utf8)
        // A line break in the payload stands between two tokens of its JSON; here it would end the line.
        for byte in Call.body(.state(state), payload: state.payload) {
            if byte != UInt8(ascii: "\n"), byte != UInt8(ascii: "\r") { bytes.append(byte) }
        }
        self.bytes = bytes + Array("\n\n".utf8)
    }

    /// What a stream begins with while there is nothing to tell.
    public static let nothing = Array(": nothing yet\n\n".utf8)
}
