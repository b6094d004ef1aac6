import Codes

/// Rules about `input-push-token` and `input-push-channel`, which choose how a started activity gets its updates.
extension PayloadRules {
    mutating func checkInputPush(_ bytes: Span<UInt8>) {
        let token = visitor[.inputPushToken]
        let channel = visitor[.inputPushChannel]
        guard token.isPresent || channel.isPresent else { return }
        report.followsChannel = channel.isPresent
        if let event = report.event, event != .start {
            add(.inputPushOnNonStart, .warning, token.isPresent ? .inputPushToken : .inputPushChannel)
        }
        if token.isPresent, channel.isPresent { add(.inputPushConflict, .error, .inputPushChannel) }
        if let kind = token.kind, !kind.isNumber || number(token, bytes) != 1 {
            addMissing(.inputPushTokenValue, .error, .inputPushToken)
        }
        if let kind = channel.kind, !kind.isString || !Self.isPaddedBase64(JSONText.bytes(bytes, channel.value)) {
            addMissing(.inputPushChannelFormat, .error, .inputPushChannel)
        }
    }

    /// Whether `text` is non-empty base64 in the standard alphabet, padded to groups of four (RFC 4648, section 4).
    static func isPaddedBase64(_ text: [UInt8]) -> Bool {
        !text.isEmpty && Base64.isValid(text)
    }
}
