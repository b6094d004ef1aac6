internal import CarillonSimulatedFCM
internal import LiveActivity

/// The responses to commands about FCM and Android phones.
enum AndroidReport {
    static func phone(_ installation: Installation, now: Int64) -> JSONValue {
        let phone: AndroidPhone = installation.phone
        return [
            "token": text(installation.token), "online": .bool(installation.isOnline),
            "shade": .array(phone.shade(at: now).map(card)), "alerts": .array(phone.alerts.map(alert)),
            "cards": .array(phone.cards(at: now).map(listing)),
        ]
    }

    static func delivery(_ delivery: AndroidDelivery) -> JSONValue {
        guard case .message(let message) = delivery else { return ["deleted": true] }
        return [
            "data": .object(message.data.sorted { $0.key < $1.key }.map { .init($0.key, .string($0.value)) }),
            "priority": .string(message.isHighPriority ? "high" : "normal"),
            "ttl_s": .count(message.ttlMilliseconds / 1_000),
        ]
    }

    /// For each activity: how many phones show it, and how many of them show the newest state that any phone has.
    static func state(_ installations: [Installation], now: Int64) -> JSONValue {
        let shown: [String: [AndroidCard]] = Dictionary(
            grouping: installations.flatMap { $0.phone.shade(at: now) }, by: \.activity)
        let activities: [JSONValue] = shown.sorted { $0.key < $1.key }.map { activity, cards in
            let newest: AndroidCard = cards.reduce(cards[0]) { $1.timestamp > $0.timestamp ? $1 : $0 }
            return [
                "activity": .string(activity), "cards": .count(cards.count),
                "current": .count(cards.count { $0.timestamp == newest.timestamp }),
                "ended": .count(cards.count { !$0.isOngoing }), "timestamp": .count(newest.timestamp),
                "state": parsed(newest.state),
            ]
        }
        return [
            "phones": .count(installations.count), "online": .count(installations.count { $0.isOnline }),
            "alerts": .count(installations.reduce(0) { $0 + $1.phone.alerts.count }), "activities": .array(activities),
        ]
    }

    static func counters(_ counters: FCMCounters) -> JSONValue {
        let refused: [JSONValue.Member] = counters.refused.sorted { $0.key < $1.key }.map {
            JSONValue.Member($0.key, .count($0.value))
        }
        return .object(
            counterFields.map { JSONValue.Member($0.name, .count(counters[keyPath: $0.path])) }
                + [JSONValue.Member("refused_by_code", .object(refused))])
    }

    static var counterFields: [(name: String, path: WritableKeyPath<FCMCounters, Int>)] {
        [
            ("requests", \.requests), ("accepted", \.accepted), ("validated", \.validated),
            ("token_requests", \.tokenRequests), ("access_tokens", \.accessTokens), ("delivered", \.delivered),
            ("unreadable", \.unreadable), ("expired", \.expired), ("discarded", \.discarded),
            ("project_peak", \.projectPeak), ("device_peak", \.devicePeak),
        ]
    }

    private static func card(_ card: AndroidCard) -> JSONValue {
        [
            "activity": .string(card.activity), "instance": .count(card.instance),
            "generation": .count(card.generation), "type": text(card.type), "attributes": parsed(card.attributes),
            "state": parsed(card.state), "timestamp": .count(card.timestamp), "ongoing": .bool(card.isOngoing),
            "stale": .bool(card.isStale),
        ]
    }

    private static func alert(_ alert: AndroidAlert) -> JSONValue {
        [
            "activity": .string(alert.activity), "instance": .count(alert.instance),
            "timestamp": .count(alert.timestamp), "alert": parsed(alert.alert),
        ]
    }

    private static func listing(_ card: ListedCard) -> JSONValue {
        [
            "activity": .string(card.activity), "instance": .count(card.instance),
            "generation": .count(card.generation), "status": .string(card.status.rawValue),
        ]
    }

    private static func text(_ value: String?) -> JSONValue { value.map { JSONValue.string($0) } ?? JSONValue.null }

    /// Text that is not JSON stays a string, so that the sender's mistake is visible.
    private static func parsed(_ text: String) -> JSONValue {
        let bytes: [UInt8] = Array(text.utf8)
        return (try? JSONValue(parsing: bytes.span)) ?? .string(text)
    }
}
