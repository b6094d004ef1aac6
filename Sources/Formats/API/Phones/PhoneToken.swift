package import Codes
import LiveActivity
import Wire

/// A JWT in compact form (RFC 7519) whose signature has not been verified. Errors never quote its contents.
package struct PhoneToken {
    package let algorithm: String
    package let signedBytes: [UInt8]
    package let signature: [UInt8]
    private let payload: ArraySlice<UInt8>

    package init(_ text: String) throws(Fault) {
        let bytes: [UInt8] = Array(text.utf8)
        let parts: [ArraySlice<UInt8>] = bytes.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
        guard parts.count == 3, let header = Self.json(parts[0]), let algorithm = header["alg"]?.string,
            let signature = Base64.decodeUnpadded(parts[2], .urlSafe)
        else { throw Fault(.phoneTokenInvalid, "The bearer token is not a signed JWT") }
        guard header["crit"] == nil else { throw Fault(.phoneTokenInvalid, "The JWT header `crit` is not supported") }
        self.algorithm = algorithm
        self.signature = signature
        signedBytes = Array(bytes[..<parts[1].endIndex])
        payload = parts[1]
    }

    /// Decodes and validates the JWT's claims. Call it only after verifying the signature with a key of `app`.
    package func claims(for app: String, nowMilliseconds: Int64) throws(Fault) -> PhoneClaims {
        guard let json = Self.json(payload) else { throw Fault(.phoneTokenInvalid, "The claims are not valid JSON") }
        return try PhoneClaims(json, app: app, now: Double(nowMilliseconds) / 1000)
    }

    /// The device that the JWT names, even if its other claims are invalid. Verify the signature first.
    package func sender(in app: String) -> PhoneSender? {
        guard let json = Self.json(payload) else { return nil }
        let names: [String] = ["sub", "device"].map { json[$0]?.identifier ?? "" }
        let isValid: Bool = names != ["", ""] && names.allSatisfy { $0.utf8.count <= ProducerProtocol.subjectBytesMax }
        return isValid ? PhoneSender(app: app, user: names[0], device: names[1]) : nil
    }

    private static func json(_ part: ArraySlice<UInt8>) -> JSONValue? {
        guard let bytes = Base64.decodeUnpadded(part, .urlSafe) else { return nil }
        return try? JSONValue(parsing: bytes.span)
    }
}

/// The device that a JWT with a valid signature names.
package struct PhoneSender: Hashable, Sendable {
    package let app: String
    package let user: String
    package let device: String
}

/// The claims of a valid phone JWT: the app, user and device, and the topics and activities that it may use.
package struct PhoneClaims {
    private static let lifetimeSecondsMax: Double = 86_400
    /// How far the signer's clock may be ahead.
    private static let skewSeconds: Double = 60

    let app: String
    /// The user's ID, from the claim `sub`. Empty for a device without a user.
    let user: String
    let device: String
    /// The topics that the phone may follow.
    let topics: NameClaim
    /// The activities and channels that the phone may use.
    let activities: NameClaim

    package var sender: PhoneSender { PhoneSender(app: app, user: user, device: device) }

    fileprivate init(_ json: JSONValue, app: String, now: Double) throws(Fault) {
        guard let expiry = json["exp"]?.double else { throw Self.fault("exp", "is required, in seconds since 1970") }
        guard now < expiry else { throw Fault(.phoneTokenInvalid, "The JWT has expired") }
        guard expiry <= now + Self.lifetimeSecondsMax + Self.skewSeconds else {
            throw Self.fault("exp", "must be at most 24 hours ahead, in seconds since 1970")
        }
        if let start = json["nbf"], start.double ?? .infinity > now + Self.skewSeconds {
            throw Self.fault("nbf", "must be a past time, in seconds since 1970")
        }
        if let audience = json["aud"], !(audience.array ?? [audience]).contains(.string("carillon")) {
            throw Self.fault("aud", "must be absent or include carillon")
        }
        guard json["app"]?.string == app else { throw Self.fault("app", "must be \(app), as in the path") }
        self.app = app
        user = try Self.identifier("sub", in: json, bytesMin: 0)
        device = try Self.identifier("device", in: json, bytesMin: 1)
        topics = try Self.names("topics", in: json, bytesMax: DeviceRequest.topicBytesMax)
        activities = try Self.names("activities", in: json, bytesMax: Key.nameBytesMax)
    }

    private static func identifier(_ name: String, in json: JSONValue, bytesMin: Int) throws(Fault) -> String {
        let bytesMax: Int = ProducerProtocol.subjectBytesMax
        guard let text = json[name]?.identifier, (bytesMin...bytesMax).contains(text.utf8.count) else {
            throw fault(name, "is required, as a string of \(bytesMin) to \(bytesMax) bytes")
        }
        return text
    }

    private static func names(_ name: String, in json: JSONValue, bytesMax: Int) throws(Fault) -> NameClaim {
        guard let value = json[name], value != .null else { return NameClaim(name, entries: []) }
        let texts: [String] = (value.array ?? []).compactMap(\.string).filter { $0.utf8.count <= bytesMax }
        guard texts.count == value.array?.count else {
            throw fault(name, "must be an array of names or prefixes of up to \(bytesMax) bytes")
        }
        return NameClaim(name, entries: texts)
    }

    private static func fault(_ claim: String, _ rule: String) -> Fault {
        Fault(.phoneTokenInvalid, "The claim `\(claim)` \(rule)")
    }
}

extension JSONValue {
    /// The value as a user or device ID: a string, or an integer converted to a string. Nil for any other JSON type.
    var identifier: String? { string ?? integer.map { String($0) } }
}
