internal import COpenSSL
internal import Codes
internal import LiveActivity
internal import Loops

/// A Firebase service account's key file. It signs the requests for access tokens.
final class ServiceAccount: @unchecked Sendable {  // OpenSSL never changes a key that is only signed with.
    private static let scope: String = "https://www.googleapis.com/auth/firebase.messaging"
    private static let audience: String = "https://\(FCMApp.tokenHost)/token"

    let project: String
    /// A warning if other users can read the key file; otherwise nil. The key is still used.
    let exposure: Fault?
    /// Tells this account and key from any other, and has no secret.
    let identity: [UInt8]
    private let email: String
    private let keyID: String
    private let pem: [UInt8]
    private let key: OpaquePointer

    init(_ app: FCMApp) throws(Fault) {
        func invalid(_ detail: String) -> Fault { Fault(.fcmKeyInvalid, detail, at: app.keyPlace) }
        var bytes: [UInt8] = app.key?.bytes ?? []
        var exposure: Fault? = nil
        if app.key == nil {
            let file = try FileContents(app.keyFile, bytesMax: ServiceAccountText.bytesMax, code: .fcmKeyInvalid)
            let mode: String = "other users can read it (mode \(String(file.mode & 0o777, radix: 8)))"
            bytes = file.bytes
            exposure = file.isPrivate ? nil : Fault(.fcmKeyExposed, mode, at: app.keyFile)
        }
        let json: JSONValue = try ServiceAccountText(bytes, at: app.keyPlace).object()
        guard json["project_info"] == nil else {
            throw invalid("this is the app's google-services.json, not a service account's key")
        }
        if json["private_key"] == nil, let kind = Self.otherCredentials(json) {
            throw invalid("this is \(kind), not a service account's key, and no other credentials work")
        }
        func field(_ name: String) throws(Fault) -> String {
            guard let text = json[name]?.string, !text.isEmpty else { throw invalid("the key has no `\(name)`") }
            return text
        }
        let project: String = try field("project_id")
        let email: String = try field("client_email")
        // The project ID goes into a URL path, so restrict its characters.
        guard project.utf8.count <= 60,
            project.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "-.:".contains($0)) })
        else { throw invalid("`project_id` is not a project's ID") }
        guard !email.contains(where: \.isWhitespace) else { throw invalid("`client_email` has a space or line break") }
        let text: [UInt8] = Array(try field("private_key").utf8)
        let pem: [UInt8]
        do throws(Fault) { pem = try PEMContent.privateKey.normalized(text, code: .fcmKeyInvalid, at: "") } catch {
            throw invalid("`private_key` is invalid: \(error.detail)")
        }
        let key: OpaquePointer? = pem.withUnsafeBytes(readPrivateKey)
        guard let key, EVP_PKEY_is_a(key, "RSA") == 1 else {
            EVP_PKEY_free(key)
            throw invalid("`private_key` is not an unencrypted RSA key")
        }
        self.project = project
        self.email = email
        self.pem = pem
        self.key = key
        self.exposure = exposure
        keyID = json["private_key_id"]?.string ?? ""
        identity = publicBytes(of: key) + "\(project) \(email)".utf8
    }

    private static func otherCredentials(_ json: JSONValue) -> String? {
        switch json["type"]?.string {
        case "external_account", "external_account_authorized_user": "a configuration for identity federation"
        case "authorized_user": "a user's gcloud login"
        case "impersonated_service_account": "a configuration for impersonation"
        default: (json["installed"] ?? json["web"]).map { _ in "an OAuth client's secret" }
        }
    }

    deinit { EVP_PKEY_free(key) }

    func isSame(as other: ServiceAccount) -> Bool {
        project == other.project && email == other.email && pem == other.pem
    }

    /// A JWT that Google exchanges for an access token.
    func assertion(nowSeconds: Int64) throws(Fault) -> String {
        let header: JSONValue = ["alg": "RS256", "typ": "JWT", "kid": .string(keyID)]
        let claims: JSONValue = [
            "iss": .string(email), "scope": .string(Self.scope), "aud": .string(Self.audience),
            "iat": .integer(nowSeconds), "exp": .integer(nowSeconds + 3_600),
        ]
        let signed: String = [header, claims].map { Base64.encodeURLSafe(Array($0.line.utf8)) }.joined(separator: ".")
        var signature = [UInt8](repeating: 0, count: Int(EVP_PKEY_get_size(key)))
        var length: Int = signature.count
        let context: OpaquePointer? = EVP_MD_CTX_new()
        defer { EVP_MD_CTX_free(context) }
        guard context != nil, EVP_DigestSignInit(context, nil, EVP_sha256(), nil, key) == 1,
            EVP_DigestSign(context, &signature, &length, Array(signed.utf8), signed.utf8.count) == 1
        else { throw Fault(.fcmKeyInvalid, "the key cannot sign") }
        return signed + "." + Base64.encodeURLSafe(Array(signature[..<length]))
    }
}
