/// An HTTP/2 error code (RFC 9113 7), known or not.
public struct ErrorCode: RawRepresentable, Hashable, Sendable, CustomStringConvertible {
    /// The number on the wire.
    public let rawValue: UInt32

    /// Wraps any number, including codes that RFC 9113 does not define.
    public init(rawValue: UInt32) { self.rawValue = rawValue }

    /// Not an error.
    public static let noError = ErrorCode(rawValue: 0)
    /// The endpoint detected a violation of the HTTP/2 protocol.
    public static let protocolError = ErrorCode(rawValue: 1)
    /// The endpoint had an unexpected internal error.
    public static let internalError = ErrorCode(rawValue: 2)
    /// A frame came for a closed stream.
    public static let streamClosed = ErrorCode(rawValue: 5)
    /// The stream was refused before any processing, so the request may be sent again.
    public static let refusedStream = ErrorCode(rawValue: 7)
    /// The stream is no longer wanted.
    public static let cancel = ErrorCode(rawValue: 8)
    /// The peer considers the load excessive.
    public static let enhanceYourCalm = ErrorCode(rawValue: 11)

    private static let names = [
        "NO_ERROR", "PROTOCOL_ERROR", "INTERNAL_ERROR", "FLOW_CONTROL_ERROR", "SETTINGS_TIMEOUT", "STREAM_CLOSED",
        "FRAME_SIZE_ERROR", "REFUSED_STREAM", "CANCEL", "COMPRESSION_ERROR", "CONNECT_ERROR", "ENHANCE_YOUR_CALM",
        "INADEQUATE_SECURITY", "HTTP_1_1_REQUIRED",
    ]

    /// The name in RFC 9113, or the number.
    public var description: String {
        rawValue < UInt32(Self.names.count) ? Self.names[Int(rawValue)] : "error code \(rawValue)"
    }
}
