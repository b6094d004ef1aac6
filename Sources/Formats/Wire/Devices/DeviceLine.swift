import Codes

/// A parsed line of a device batch. A nil field stays as it is, and an empty one is cleared.
package struct DeviceLine: Hashable, Sendable {
    package struct Token: Hashable, Sendable {
        package var isStart: Bool
        /// An APNs token's hexadecimal digits or, for Android, an `FCMToken.address`. An FCM token counts as a
        /// push-to-start token for all attributes types.
        package var digits: [UInt8]
        package var attributesType: [UInt8] = []
    }

    private static let names: [String] =
        ["user", "device"] + DeviceTraits.fields.map(\.name.description) + otherNames
    private static let otherNames: [String] = [
        "topics", "add_topics", "remove_topics", "start_token", "attributes_type", "ordinary_token", "tokens", "cards",
        "topic_prefixes", "environment", "end_topics", "mute_topics", "unmute_topics", "fcm_token",
    ]

    package private(set) var user: [UInt8] = []
    package private(set) var device: [UInt8] = []
    package private(set) var traits = DeviceTraits()
    package private(set) var cards: [ReportedCard]?
    package private(set) var topicPrefixes: [[UInt8]]?
    package private(set) var topics: [[UInt8]]?
    package private(set) var addedTopics: [[UInt8]] = []
    package private(set) var removedTopics: [[UInt8]] = []
    package private(set) var endedTopics: [[UInt8]] = []
    package private(set) var mutedTopics: [[UInt8]] = []
    package private(set) var unmutedTopics: [[UInt8]] = []
    package private(set) var tokens: [Token] = []
    package private(set) var environment: TokenEnvironment?
    /// The fields that were skipped instead of failing the line: invalid traits (such as `language`) on a line that
    /// also has a token, and an `fcm_token` from an iOS device.
    package private(set) var ignored: [WireFault] = []
    /// Whether the line has `muted`, `mute_topics`, `unmute_topics` or `end_topics`, even as an empty list.
    package private(set) var controlsCards: Bool = false

    /// Whether the line registers an FCM token.
    package private(set) var isAndroid: Bool = false
    /// Whether the line has an FCM token and an `os_version` that names Android. Only then may that token replace the
    /// device's APNs tokens.
    package private(set) var namesAndroid: Bool = false

    package init(_ line: [UInt8]) throws(WireFault) {
        var start = Token(isStart: true, digits: [])
        var version: LineField?
        try LineField.each(in: line) { field throws(WireFault) in
            switch field {
            case "user": user = try field.subject()
            case "device": device = try field.subject()
            case "os_version" where readTrait(field): version = field
            case _ where readTrait(field): break
            case "cards": cards = try ReportedCard.list(field)
            case "topic_prefixes": topicPrefixes = try field.list(Self.topicPrefix)
            case "topics": topics = try field.list(Self.topic)
            case "start_token": start.digits = try field.token()
            case "attributes_type": start.attributesType = try field.text(0...ProducerProtocol.attributesTypeBytesMax)
            case "ordinary_token": tokens.append(Token(isStart: false, digits: try field.token()))
            case "fcm_token":
                tokens.append(try Self.fcmToken(field))
                isAndroid = true
            case "environment": environment = try field.environment()
            case "add_topics": addedTopics = try field.list(Self.topic)
            case "remove_topics": removedTopics = try field.list(Self.topic)
            case "end_topics":
                endedTopics = try field.list(Self.topic)
                controlsCards = true
            case "mute_topics":
                mutedTopics = try field.list(Self.topic)
                controlsCards = true
            case "unmute_topics":
                unmutedTopics = try field.list(Self.topic)
                controlsCards = true
            case "tokens": tokens += try field.list(Self.token)
            case "token", "kind": throw field.fault("is not a device field: use `start_token` or `ordinary_token`")
            case "platform": throw field.fault("is not a device field: for Android, set `os_version` to Android")
            default: throw field.unknown(among: Self.names)
            }
        }
        guard !device.isEmpty else { throw WireFault(.badField, "`device` is required", field: "device") }
        if traits.muted != nil { controlsCards = true }
        if !start.digits.isEmpty { tokens.append(start) }
        if tokens.isEmpty, let fault = ignored.first { throw fault }
        if isAndroid { try settlePlatform(version: version) }
    }

    /// Checks the line's FCM token against `os_version`: drops it if that names iOS, and sets `namesAndroid` if it
    /// names Android. Throws if the line is left with both an FCM token and APNs tokens.
    private mutating func settlePlatform(version: LineField?) throws(WireFault) {
        let text: [UInt8] = (try? version?.text(0...DeviceTraits.decoratedBytesMax)) ?? []
        switch PhoneSystem(osVersion: text) {
        case .iOS:
            tokens.removeAll { FCMToken(address: $0.digits) != nil }
            isAndroid = false
            let detail: String = "`fcm_token` was not stored, because `os_version` names iOS, which needs APNs tokens"
            ignored.append(WireFault(.badField, detail, field: "fcm_token"))
        case .android(let number):
            traits.read(androidVersion: number)
            ignored.removeAll { $0.field == "os_version" }
            namesAndroid = true
        case nil: break
        }
        guard !isAndroid || tokens.count == 1 else {
            let detail: String = "a device has either `fcm_token` or APNs tokens; for an iPhone, omit `fcm_token`"
            throw WireFault(.badField, detail, field: "fcm_token")
        }
    }

    /// Returns the first topic in the line's topic lists for which `isAllowed` is false, with the name of its list.
    package func firstTopic(failing isAllowed: ([UInt8]) -> Bool) -> (topic: [UInt8], field: String)? {
        func first(_ list: [[UInt8]], _ field: String) -> (topic: [UInt8], field: String)? {
            list.first { !isAllowed($0) }.map { ($0, field) }
        }
        let followed = first(topics ?? [], "topics") ?? first(addedTopics, "add_topics")
        let left = first(removedTopics, "remove_topics") ?? first(endedTopics, "end_topics")
        let muted = first(mutedTopics, "mute_topics") ?? first(unmutedTopics, "unmute_topics")
        return followed ?? left ?? muted
    }

    /// Reads `field` into `traits` and returns true, or returns false if it is not a `DeviceTraits` field. An invalid
    /// value is recorded in `ignored`.
    private mutating func readTrait(_ field: LineField) -> Bool {
        do { return try traits.read(field) } catch {
            if ignored.count < DeviceTraits.fields.count { ignored.append(error) }
            return true
        }
    }

    private static func fcmToken(_ field: LineField) throws(WireFault) -> Token {
        guard let token = FCMToken(bytes: try field.text(0...Int.max)) else { throw field.fault(FCMToken.rule) }
        guard !token.resemblesAPNsToken else {
            throw field.fault(FCMToken.apnsRule + "; send it as `start_token` or `ordinary_token`")
        }
        return Token(isStart: true, digits: token.address)
    }

    private static func topic(_ field: LineField) throws(WireFault) -> [UInt8] {
        try field.text(1...DeviceRequest.topicBytesMax)
    }

    private static func topicPrefix(_ field: LineField) throws(WireFault) -> [UInt8] {
        try field.text(0...DeviceRequest.topicBytesMax)
    }

    private static func token(_ element: LineField) throws(WireFault) -> Token {
        var token = Token(isStart: true, digits: [])
        var kind: [UInt8] = []
        try element.each { field throws(WireFault) in
            switch field {
            case "kind": kind = try field.subject()
            case "token": token.digits = try field.token()
            case "attributes_type": token.attributesType = try field.text(0...ProducerProtocol.attributesTypeBytesMax)
            default: throw field.unknown(among: ["kind", "token", "attributes_type"])
            }
        }
        guard !token.digits.isEmpty else { throw element.fault("needs a `token` in each entry") }
        if kind.elementsEqual("ordinary".utf8) { return Token(isStart: false, digits: token.digits) }
        guard kind.elementsEqual("start".utf8) else { throw element.fault("needs the `kind` start or ordinary") }
        return token
    }
}

/// A parsed line of a batch of update tokens.
package struct TokenLine: Hashable, Sendable {
    package private(set) var digits: [UInt8] = []
    package private(set) var environment: TokenEnvironment?
    package private(set) var user: [UInt8] = []
    package private(set) var device: [UInt8] = []
    package private(set) var instance: UInt32?
    package private(set) var generation: UInt16?
    /// Empty if the line names no run.
    package private(set) var run: String = ""

    package init(_ line: [UInt8]) throws(WireFault) {
        try LineField.each(in: line) { field throws(WireFault) in
            switch field {
            case "token": digits = try field.token()
            case "environment": environment = try field.environment()
            case "user": user = try field.subject()
            case "device": device = try field.subject()
            case "generation": generation = try field.integer(0...UInt16.max)
            case "run": run = String(decoding: try field.text(1...HeaderReader.labelBytesMax), as: UTF8.self)
            case "instance":
                instance = (try? field.subject()).flatMap { UInt32(String(decoding: $0, as: UTF8.self)) }
                if instance ?? 0 == 0 { throw field.fault("must be an integer from 1 to \(UInt32.max)") }
            default:
                throw field.unknown(among: ["token", "user", "device", "instance", "generation", "run", "environment"])
            }
        }
        guard !digits.isEmpty else { throw WireFault(.badField, "`token` is required", field: "token") }
    }
}
