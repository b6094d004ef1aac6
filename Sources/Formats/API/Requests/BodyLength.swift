/// The length of a request's body, as its headers declare it.
public enum BodyLength: Hashable, Sendable {
    /// A known length, never negative.
    case bytes(Int)
    /// The body is chunked, so its length is not known in advance.
    case untold

    /// Parses `Content-Length` and `Transfer-Encoding`. Returns nil if both are present or the length is invalid: a
    /// proxy might disagree with us about where such a request ends (request smuggling).
    public init?(contentLength: String?, transferEncoding: String?) {
        guard let contentLength else {
            self = transferEncoding == nil ? .bytes(0) : .untold
            return
        }
        guard transferEncoding == nil, (1...Self.digitsMax).contains(contentLength.utf8.count),
            contentLength.utf8.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }),
            let bytes = Int(contentLength)
        else { return nil }
        self = .bytes(bytes)
    }

    /// Lengths with at most this many digits can be added without overflow.
    private static let digitsMax = 15
}
