internal import LiveActivity

/// The validated body of `messages:send`. Like any Google API, it takes field names in snake_case or camelCase.
struct SendRequest {
    enum Target {
        /// A token or an installation ID.
        case device(String)
        /// A topic or a condition. No simulated phone subscribes to any.
        case topic
    }

    private static let ttlSecondsMax: Double = 2_419_200
    private static let targetFields: [String] = ["token", "fid", "topic", "condition"]
    private static let messageFields: Set<String> = Set(targetFields).union([
        "name", "data", "notification", "android", "apns", "webpush", "fcm_options", "fcmOptions",
    ])
    private static let androidFields: Set<String> = [
        "priority", "ttl", "data", "notification", "collapse_key", "collapseKey", "fcm_options", "fcmOptions",
        "restricted_package_name", "restrictedPackageName", "direct_boot_ok", "directBootOk",
        "bandwidth_constrained_ok", "bandwidthConstrainedOk", "restricted_satellite_ok", "restrictedSatelliteOk",
    ]
    private static let rootFields: Set<String> = ["message", "validate_only", "validateOnly"]
    private static let reservedKeys: Set<String> = ["from", "message_type", "collapse_key"]

    let target: Target
    let message: FCMDataMessage
    let validatesOnly: Bool

    init(_ body: [UInt8]) throws(SendError) {
        guard let root = try? JSONValue(parsing: body.span, limits: JSONLimits(keysPerObjectMax: 4_096))
        else { throw .invalid("", "The body is not valid JSON.") }
        try Self.checkFields(of: root, Self.rootFields, at: "")
        guard let dryRun: Bool = (root["validate_only"] ?? root["validateOnly"] ?? .bool(false)).bool else {
            throw .invalid("validate_only", "The value must be true or false.")
        }
        validatesOnly = dryRun
        let fields: JSONValue = root["message"] ?? .null
        try Self.checkFields(of: fields, Self.messageFields, at: "message")
        let android: JSONValue = fields["android"] ?? .object([])
        try Self.checkFields(of: android, Self.androidFields, at: "message.android")
        target = try Self.target(fields)
        let bytesMax: Int = if case .topic = target { 2_048 } else { 4_096 }
        let common: [String: String] = try Self.data(fields, bytesMax: bytesMax, at: "message.data")
        message = FCMDataMessage(
            data: android["data"] == nil
                ? common : try Self.data(android, bytesMax: bytesMax, at: "message.android.data"),
            isHighPriority: try Self.isHighPriority(android), ttlMilliseconds: try Self.ttl(android))
    }

    private static func checkFields(of value: JSONValue, _ known: Set<String>, at path: String) throws(SendError) {
        guard let members: [JSONValue.Member] = value.object else { throw .invalid(path, "An object is required.") }
        for member in members where !known.contains(member.name) {
            throw .invalid(path, "Unknown field \"\(member.name.prefix(40))\".")
        }
    }

    private static func target(_ message: JSONValue) throws(SendError) -> Target {
        let named: [String] = targetFields.filter { message[$0] != nil }
        guard named.count == 1, let name: String = named.first else {
            throw .invalid("message", "Exactly one of token, fid, topic and condition is required.")
        }
        let field: String = "message." + name
        guard let text: String = message[name]?.string, !text.isEmpty else {
            throw .invalid(field, "The target must be a string that is not empty.")
        }
        guard name == "token" || name == "fid" else { return .topic }
        let isShaped: Bool =
            name == "fid"
            ? text.utf8.count == 22 && !text.utf8.contains(UInt8(ascii: ":")) : (16...4_096).contains(text.utf8.count)
        guard isShaped, text.utf8.allSatisfy(isTokenByte) else { throw .invalid(field, "The target is malformed.") }
        return .device(text)
    }

    private static func isTokenByte(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case "a"..."z", "A"..."Z", "0"..."9", "_", "-", ":", ".": true
        default: false
        }
    }

    private static func data(_ parent: JSONValue, bytesMax: Int, at path: String) throws(SendError) -> [String: String]
    {
        guard let members: [JSONValue.Member] = (parent["data"] ?? .object([])).object else {
            throw .invalid(path, "An object is required.")
        }
        var data: [String: String] = Dictionary(minimumCapacity: members.count)
        var bytes: Int = 0
        for (index, member) in members.enumerated() {
            guard let text: String = member.value.string else {
                throw .invalid("\(path)[\(index)].value", "Data values must be strings.")
            }
            if reservedKeys.contains(member.name) || member.name.hasPrefix("google") || member.name.hasPrefix("gcm") {
                throw .invalid(path, "The data key \"\(member.name.prefix(40))\" is reserved.")
            }
            data[member.name] = text
            bytes += member.name.utf8.count + text.utf8.count
        }
        guard bytes <= bytesMax else { throw .invalid(path, "The data has \(bytes) bytes; the limit is \(bytesMax).") }
        return data
    }

    private static func isHighPriority(_ android: JSONValue) throws(SendError) -> Bool {
        switch (android["priority"] ?? .string("normal")).string ?? "" {
        case "high", "HIGH": return true
        case "normal", "NORMAL": return false
        default: throw .invalid("message.android.priority", "The priority must be normal or high.")
        }
    }

    private static func ttl(_ android: JSONValue) throws(SendError) -> Int64 {
        guard let value: JSONValue = android["ttl"] else { return Int64(ttlSecondsMax * 1_000) }
        guard let text: String = value.string, text.hasSuffix("s"),
            text.dropLast().allSatisfy({ $0.isNumber || $0 == "." }), let seconds = Double(text.dropLast()),
            seconds <= ttlSecondsMax
        else { throw .invalid("message.android.ttl", "The ttl must be a duration from 0s to 2419200s.") }
        return Int64(seconds * 1_000)
    }
}
