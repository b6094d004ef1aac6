internal import LiveActivity

/// Reads the JSON bodies of APNs responses. Unknown fields and values of an unexpected type are ignored.
enum ResponseBody {
    /// JSON limits without a maximum size, because a channel list can exceed the default. The connection bounds a body.
    private static let limits = JSONLimits(bytesMax: .max)

    /// Extracts `reason` and `timestamp` from an error body or GOAWAY's debug data. Each is nil if it is missing or the
    /// bytes are not JSON.
    static func reason(in bytes: [UInt8]) -> (reason: String?, timestampMilliseconds: Int64?) {
        var reason: String?
        var timestamp: Int64?
        // Fields before a syntax error are kept, so that a truncated body still yields its reason.
        try? JSONScanner.forEachMember(bytes.span, limits: limits) { field in
            if field.kind.isString, field.isNamed("reason", in: bytes.span) {
                reason = JSONText.string(bytes.span, field.value)
            } else if field.kind == .integer, field.isNamed("timestamp", in: bytes.span) {
                timestamp = JSONText.integer(bytes.span, field.value)
            }
        }
        return (reason, timestamp)
    }

    /// `message-storage-policy` in the response to reading a channel.
    static func storagePolicy(in bytes: [UInt8]) -> Int64? {
        document(bytes)?["message-storage-policy"]?.integer
    }

    /// `channels` in the response to listing channels; nil if the body is not a complete list. An empty body counts as
    /// an empty list, because Apple's text says "empty body" (Docs/APNs.md 3.3).
    static func channels(in bytes: [UInt8]) -> [String]? {
        if bytes.isEmpty { return [] }
        guard let elements = document(bytes)?["channels"]?.array else { return nil }
        let channels: [String] = elements.compactMap(\.string)
        return channels.count == elements.count ? channels : nil
    }

    private static func document(_ bytes: [UInt8]) -> JSONValue? {
        try? JSONValue(parsing: bytes.span, limits: limits)
    }
}
