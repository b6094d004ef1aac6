public import Codes

/// The HTTP bearer tokens that a node accepts: maps each token's hash to its caller and expiry time.
public struct AccessTokens: Sendable {
    /// The caller to which a token belongs.
    public struct Owner: Sendable, Hashable {
        /// The caller's name, which determines its permissions and limits, as in a certificate.
        public let name: String
        /// The caller's role: `producer`, `reader` or `admin`.
        public let role: String
        /// The first eight hex digits of the token's hash, by which the audit log tells a caller's tokens apart.
        public let mark: String

        /// Makes an owner.
        public init(name: String, role: String, mark: String) {
            self.name = name
            self.role = role
            self.mark = mark
        }
    }

    /// When the last of a caller's tokens expires.
    public struct End: Sendable, Hashable {
        /// The caller's name.
        public let name: String
        /// When the caller's last token expires, in milliseconds since 1970.
        public let atMilliseconds: Int64
    }

    /// A token's hash as a dictionary key. An array would feed the hasher byte by byte.
    private struct Digest: Hashable {
        let bytes: [UInt8]

        func hash(into hasher: inout Hasher) { bytes.withUnsafeBytes { hasher.combine(bytes: $0) } }
    }

    /// The maximum number of callers that `ending` returns.
    private static let endsMax = 100

    private var owners: [Digest: (owner: Owner, expiresAtMilliseconds: Int64)] = [:]

    /// Creates an empty table.
    public init() {}

    /// Adds a token. If its hash is already known, the first owner keeps it.
    public mutating func add(_ file: TokenFile, name: String, role: String) {
        guard owners[Digest(bytes: file.hash)] == nil else { return }
        let owner = Owner(name: name, role: role, mark: String(file.digits.prefix(8)))
        owners[Digest(bytes: file.hash)] = (owner, file.expiresAtMilliseconds)
    }

    /// Returns the owner of the token with this hash, or a fault if it is unknown or expired.
    public func owner(hash: [UInt8], nowMilliseconds: Int64) -> Result<Owner, Fault> {
        guard let found = owners[Digest(bytes: hash)] else { return .failure(Fault(.tokenUnknown)) }
        guard nowMilliseconds < found.expiresAtMilliseconds else {
            return .failure(Fault(.tokenExpired, "a token of \(found.owner.name) has expired"))
        }
        return .success(found.owner)
    }

    /// The callers whose tokens all expire before `limit`, earliest first. Expired ones are listed for one more week,
    /// after which they are assumed to be unused.
    public func ending(before limit: Int64, nowMilliseconds now: Int64) -> [End] {
        var last: [String: Int64] = [:]
        for entry in owners.values {
            last[entry.owner.name] = max(last[entry.owner.name] ?? .min, entry.expiresAtMilliseconds)
        }
        let ends = last.filter { $0.value < limit && $0.value > now - 7 * 86_400_000 }
        return ends.map { End(name: $0.key, atMilliseconds: $0.value) }
            .sorted { ($0.atMilliseconds, $0.name) < ($1.atMilliseconds, $1.name) }.prefix(Self.endsMax).map(\.self)
    }

    /// Returns the token from the request's `Authorization: Bearer` header, or nil if there is none.
    public static func token(in request: HTTPRequest) -> String? {
        guard var value = request.header["authorization"] else { return nil }
        return value.withUTF8 { bytes in
            var rest: Slice<UnsafeBufferPointer<UInt8>> = bytes[...]
            func nextWord() -> UnsafeBufferPointer<UInt8> {
                let word: Slice<UnsafeBufferPointer<UInt8>> = rest.drop { $0 == 0x20 }.prefix { $0 != 0x20 }
                rest = bytes[word.endIndex...]
                return UnsafeBufferPointer(rebasing: word)
            }
            let isBearer: Bool = nextWord().elementsEqual("bearer".utf8) { $0 | 0x20 == $1 }
            let token: UnsafeBufferPointer<UInt8> = nextWord()
            return isBearer && !token.isEmpty && nextWord().isEmpty ? String(decoding: token, as: UTF8.self) : nil
        }
    }

    /// The token from a Basic password (as browsers send it; the user name is ignored) or a Bearer header. Use this
    /// only for read-only requests: a browser attaches Basic credentials whichever page made the request.
    public static func password(in request: HTTPRequest) -> String? {
        guard let value = request.header["authorization"] else { return nil }
        let parts = value.split(separator: " ")
        guard parts.count == 2, parts[0].lowercased() == "basic" else { return token(in: request) }
        var digits = ArraySlice(parts[1].utf8)
        while digits.last == UInt8(ascii: "=") { digits.removeLast() }
        guard let bytes = Base64.decodeUnpadded(digits, .standard), let colon = bytes.firstIndex(of: UInt8(ascii: ":"))
        else {
            return nil
        }
        return String(validating: bytes[(colon + 1)...], as: UTF8.self)
    }
}

extension HTTPResponse {
    /// Refuses a request that failed authentication.
    public init(unauthorised fault: Fault) {
        let isToldHow = fault.code.httpStatus == 401
        self.init(
            refusing: fault.code, fault.detail,
            header: isToldHow ? [Field("WWW-Authenticate", "Bearer realm=\"carillon\"")] : [])
    }
}
