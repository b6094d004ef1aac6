import CarillonActivityTypes
import CarillonDelivery
import CarillonPrimitives
import CarillonRows
package import Codes
import Wire

/// The rules for an update that do not depend on other devices.
extension DeviceUpdate {
    /// How many topics and topic prefixes the update lists in all.
    var listedTopicCount: Int {
        (topics?.count ?? 0) + addedTopics.count + removedTopics.count + (topicPrefixes?.count ?? 0)
            + endedTopics.count + mutedTopics.count + unmutedTopics.count
    }

    func names(_ token: Destination) -> Bool { tokens.contains { $0.destination == token } }

    var fcmToken: Destination? { tokens.first { $0.destination.provider == .fcm }?.destination }

    package func validate(appCount: Int) throws(Fault) {
        guard Int(name.app) < appCount else { throw Fault(.badField, "the app is not configured", at: "app") }
        try Self.check(name.user, 0...DeviceName.bytesMax, "user")
        try Self.check(name.device, 1...DeviceName.bytesMax, "device")
        if let (field, bytes) = traits.oversizedText {
            try Self.check(bytes, 0...DeviceTraits.storedBytesMax, field.name.description)
        }
        for topic in topics ?? [] { try Self.check(topic, 1...Self.topicBytesMax, "topics") }
        for topic in addedTopics { try Self.check(topic, 1...Self.topicBytesMax, "topics") }
        try Self.check(topics: endedTopics, "end_topics")
        try Self.check(topics: mutedTopics, "mute_topics")
        try Self.check(topics: unmutedTopics, "unmute_topics")
        guard tokens.count <= DeviceTable.tokensPerDeviceMax else {
            throw Fault(.badField, "a device can have at most \(DeviceTable.tokensPerDeviceMax) tokens", at: "token")
        }
        for token in tokens {
            guard
                token.destination.provider == .apns
                    || tokens.count == 1 && token.destination.kind == .startToken && token.attributesType.isEmpty
            else { throw Fault(.badField, "an Android device has one FCM token and no other", at: "fcm_token") }
            let kind = token.destination.kind
            guard token.destination.app == name.app,
                kind == .startToken || kind == .ordinaryToken && token.attributesType.isEmpty
            else { throw Fault(.badField, "not a push-to-start or notification token of the app", at: "token") }
            try Self.check(token.destination.address, 1...TokenRow.addressBytesMax, "token")
            try Self.check(token.attributesType, 0...DeviceName.bytesMax, "attributes_type")
        }
    }

    /// The device's tokens after the update, given those that it has (`held`). A new token replaces the one with the
    /// same kind and attributes type. An APNs token also replaces all FCM tokens, and vice versa.
    func tokens(replacing held: [DeviceToken]) -> [Token] {
        // A new start token for all types replaces those for single types, which would otherwise be preferred to it.
        let replacesAll = tokens.contains { $0.destination.kind == .startToken && $0.attributesType.isEmpty }
        let provider: PushProvider? = tokens.first?.destination.provider
        let held: [DeviceToken] = held.filter { $0.destination.provider == provider ?? $0.destination.provider }
        var result: [Token] = held.filter { !replacesAll || $0.destination.kind != .startToken }.map {
            Token($0.destination, attributesType: $0.attributesType)
        }
        for new in tokens {
            // iOS may use one token for all attributes types, so a token that is registered for a second type serves
            // all.
            let isShared = result.contains { $0.destination == new.destination && $0 != new }
            let type = isShared ? DeviceToken.anyType : new.attributesType
            result.removeAll { old in
                let isOfType = old.attributesType == type || old.attributesType == new.attributesType
                return old.destination == new.destination || old.destination.kind == new.destination.kind && isOfType
            }
            result.append(Token(new.destination, attributesType: type))
        }
        return result
    }

    private static func check(topics: [[UInt8]], _ field: String) throws(Fault) {
        guard topics.count <= topicsMax else {
            throw Fault(.badField, "the list has \(topics.count) topics; the maximum is \(topicsMax)", at: field)
        }
        for topic in topics { try check(topic, 1...topicBytesMax, field) }
    }

    private static func check(_ value: [UInt8], _ sizes: ClosedRange<Int>, _ field: String) throws(Fault) {
        guard !sizes.contains(value.count) else { return }
        let detail = "the value has \(value.count) bytes; use \(sizes.lowerBound) to \(sizes.upperBound)"
        throw Fault(.badField, detail, at: field)
    }
}
