/// Classifies messages from another node without decoding them fully, since most are relayed unchanged.
extension GatewayMessage {
    /// Whether the frames are a receipt, which may arrive unsolicited.
    public static func isReceipt(_ frames: [[UInt8]]) -> Bool { purpose(frames)?.command == "receipt" }

    /// Returns the receipt's report if it says that its key has moved to another node (`EventReport.isMoved`), and
    /// otherwise nil. Such a receipt's header ends with the reason `moved`, so others are ruled out without decoding.
    public static func movedReport(_ frames: [[UInt8]]) -> EventReport? {
        guard frames.last?.suffix(movedEnding.count) == movedEnding,
            case .success(.receipt(let report)) = decode(frames), report.isMoved
        else { return nil }
        return report
    }

    private static let movedEnding = ArraySlice("\"\(EventReport.movedReason)\"}".utf8)

    /// Whether the frames answer request `sequence` and are neither a receipt nor a message about the session itself,
    /// such as `ready` or `pong`.
    public static func isAnswer(_ frames: [[UInt8]], to sequence: Int64) -> Bool {
        guard let purpose = purpose(frames), purpose.sequence == sequence else { return false }
        // A peer must not pass off receipts, or messages about the caller's session, as responses.
        return !["receipt", "credit", "ready", "goaway", "bye", "pong"].contains(purpose.command)
    }

    private static func purpose(_ frames: [[UInt8]]) -> (command: String, sequence: Int64?)? {
        guard var header = try? HeaderReader.open(frames, headerBytesMax: ProducerProtocol.answerHeaderBytesMax),
            let command = try? header.name("command", limit: 32)
        else { return nil }
        return (String(decoding: command, as: UTF8.self), try? header.requireSequence())
    }
}
