import Codes

/// An HTTP request before authentication and validation.
public struct HTTPRequest: Sendable {
    /// The header fields that the API reads, in lower case. Others are ignored.
    public static let fields = [
        "apns-expiration", "apns-priority", "authorization", "content-encoding", "host", "idempotency-key",
        "last-event-id", "origin", "prefer",
    ]

    /// The method, as it was sent.
    public var method: String
    /// Path and query, still escaped.
    public var target: String
    /// The request's headers, by lowercase name. Only those listed in `HTTPRequest.fields` are needed.
    public var header: HTTPFields
    /// The whole body.
    public var body: [UInt8]

    /// Makes a request.
    public init(method: String, target: String, header: [String: String] = [:], body: [UInt8] = []) {
        self.method = method
        self.target = target
        self.header = HTTPFields(header)
        self.body = body
    }
}

/// The path and query of a request, split into their parts and percent-decoded.
package struct HTTPTarget {
    /// The parts between the slashes.
    package let path: [String]
    /// The query parameters, in the order in which they were sent.
    package let query: [(name: String, value: String)]

    /// The maximum number of query parameters.
    static let queryMax = 2_048
    private static let shownBytesMax: Int = 200

    /// Parses a request target; nil if it is not a path, has invalid escapes, or has too many query members.
    package init?(_ target: String) {
        var text: String = Self.withoutAuthority(target)
        let pathBytes: Int = text.withUTF8 { $0.firstIndex(of: UInt8(ascii: "?")) ?? $0.count }
        guard let parts = text.withUTF8({ Self.segments(of: $0[..<pathBytes]) }) else { return nil }
        var query: [(name: String, value: String)] = []
        if pathBytes < text.utf8.count {
            for pair in Substring(text.utf8.dropFirst(pathBytes + 1)).split(separator: "&") {
                let sides = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
                guard query.count < Self.queryMax, let name = Self.unescaped(sides[0].utf8, plusIsSpace: true),
                    let value = Self.unescaped((sides.count == 2 ? sides[1] : "").utf8, plusIsSpace: true)
                else { return nil }
                query.append((name, value))
            }
        }
        self.path = parts
        self.query = query
    }

    /// Splits a path at its slashes. It reads bytes, which is many times faster than finding each `Character`.
    private static func segments(of path: Slice<UnsafeBufferPointer<UInt8>>) -> [String]? {
        let slash = UInt8(ascii: "/")
        guard path.first == slash else { return nil }
        var segments: [String] = []
        segments.reserveCapacity(path.count { $0 == slash })
        var rest: Slice<UnsafeBufferPointer<UInt8>> = path
        while rest.popFirst() != nil {
            let segment = UnsafeBufferPointer<UInt8>(rebasing: rest.prefix { $0 != slash })
            guard let text = unescaped(segment, plusIsSpace: false) else { return nil }
            segments.append(text)
            rest = rest.dropFirst(segment.count)
        }
        return segments
    }

    /// Returns the target's path for use in an error message: escaped to printable ASCII, shortened, and without the
    /// query, which may be secret.
    static func shownPath(of target: String) -> String { shown(withoutAuthority(target).utf8.prefix { $0 != 0x3F }) }

    static func shown(_ bytes: some Collection<UInt8>) -> String {
        var text: String = ""
        for byte in bytes {
            guard text.utf8.count < shownBytesMax else { return text + "…" }
            text += PercentCoding.encode([byte]) { (0x21...0x7E).contains($0) && !"\"'<>`\\".utf8.contains($0) }
        }
        return text
    }

    /// Removes the scheme and host of an absolute-form target (RFC 9112 3.2.2).
    private static func withoutAuthority(_ target: String) -> String {
        guard !target.hasPrefix("/"), let scheme = ["http://", "https://"].first(where: { target.hasPrefix($0) }) else {
            return target
        }
        return String(target.dropFirst(scheme.count).drop { $0 != "/" && $0 != "?" })
    }

    /// Decodes percent escapes such as `%2F`; nil if one is malformed or the result is not UTF-8.
    private static func unescaped(_ text: some Collection<UInt8>, plusIsSpace: Bool) -> String? {
        guard text.contains(where: { $0 == UInt8(ascii: "%") || $0 == UInt8(ascii: "+") }) else {
            return String(decoding: text, as: UTF8.self)
        }
        return PercentCoding.decode(Array(text), plusIsSpace: plusIsSpace).flatMap {
            String(validating: $0, as: UTF8.self)
        }
    }
}
