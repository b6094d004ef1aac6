internal import Codes
internal import LiveActivity

/// The parts of a service account that Google knows, apart from the public key.
package struct FCMAccount: Hashable, Sendable {
    package let project: String
    package let email: String
    package let keyID: String
    /// Whether a grant may name another key, so that only its signature decides.
    package var hasSecondKey: Bool = false

    package init(project: String, email: String, keyID: String) {
        self.project = project
        self.email = email
        self.keyID = keyID
    }
}

/// A refusal by the token endpoint (RFC 6749 5.2).
struct GrantError: Error {
    var status: Int = 400
    let code: String
    let description: String
    var retryAfterSeconds: Int?

    var response: FCMResponse {
        FCMResponse(
            status: status, ["error": .string(code), "error_description": .string(description)],
            retryAfterSeconds: retryAfterSeconds)
    }
}

/// A request for an access token with a signed JWT (RFC 7523 2.1).
struct TokenGrant {
    private static let audience: String = "https://oauth2.googleapis.com/token"
    private static let scopes: [Substring] = [
        "https://www.googleapis.com/auth/firebase.messaging", "https://www.googleapis.com/auth/cloud-platform",
    ]
    private static let skewSeconds: Double = 300

    let signedBytes: [UInt8]
    let signature: [UInt8]
    private let header: JSONValue
    private let claims: JSONValue

    init(form: [UInt8]) throws(GrantError) {
        guard Self.field("grant_type", of: form) == Array("urn:ietf:params:oauth:grant-type:jwt-bearer".utf8) else {
            throw GrantError(code: "unsupported_grant_type", description: "Only the JWT bearer grant is supported.")
        }
        let assertion: [UInt8] = Self.field("assertion", of: form)
        let parts: [ArraySlice<UInt8>] = assertion.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
        let decoded: [[UInt8]] = parts.compactMap { Base64.decodeURLSafe($0) }
        guard parts.count == 3, decoded.count == 3, let header: JSONValue = Self.parsed(decoded[0]),
            let claims: JSONValue = Self.parsed(decoded[1])
        else { throw GrantError(code: "invalid_request", description: "The assertion is not a JWT.") }
        self.header = header
        self.claims = claims
        signature = decoded[2]
        signedBytes = Array(assertion[..<parts[1].endIndex])
    }

    /// Checks everything but the signature.
    func check(for account: FCMAccount, at now: Int64) throws(GrantError) {
        let knowsKey: Bool = account.hasSecondKey || header["kid"]?.string ?? account.keyID == account.keyID
        guard header["alg"]?.string == "RS256", knowsKey,
            claims["iss"]?.string == account.email
        else { throw GrantError(code: "invalid_grant", description: "Unknown account, key or algorithm.") }
        guard claims["aud"]?.string == Self.audience else {
            throw GrantError(code: "invalid_grant", description: "The audience must be \(Self.audience).")
        }
        let seconds = Double(now / 1_000)
        guard let issued: Double = claims["iat"]?.double, let expires: Double = claims["exp"]?.double,
            issued <= seconds + Self.skewSeconds, expires > seconds, expires - issued <= 3_600
        else {
            throw GrantError(code: "invalid_grant", description: "The JWT must be valid now, for at most one hour.")
        }
        guard (claims["scope"]?.string ?? "").split(separator: " ").contains(where: Self.scopes.contains) else {
            throw GrantError(code: "invalid_scope", description: "No scope permits sending messages.")
        }
    }

    private static func parsed(_ bytes: [UInt8]) -> JSONValue? { try? JSONValue(parsing: bytes.span) }

    /// The percent-decoded value of a form field; empty if it is absent or malformed.
    private static func field(_ name: String, of form: [UInt8]) -> [UInt8] {
        let prefix: [UInt8] = Array((name + "=").utf8)
        let pair: ArraySlice<UInt8>? = form.split(separator: UInt8(ascii: "&")).first { $0.starts(with: prefix) }
        return PercentCoding.decode(Array(pair?.dropFirst(prefix.count) ?? [])) ?? []
    }
}
