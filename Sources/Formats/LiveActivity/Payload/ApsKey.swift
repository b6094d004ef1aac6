/// The keys that Apple defines inside `aps` (Docs/APNs.md 4.1). Raw values are indices into `PayloadVisitor.members`.
enum ApsKey: Int, CaseIterable {
    case timestamp, event, contentState, attributesType, attributes, alert, staleDate, relevanceScore
    case dismissalDate, inputPushToken, inputPushChannel, sound

    /// Keys that Apple documents for ordinary notifications only. A start may carry them for the ordinary notification
    /// that is sent to devices without a card.
    static let notificationNames: Set<String> = [
        "badge", "category", "thread-id", "content-available", "mutable-content", "target-content-id",
        "filter-criteria",
    ]

    /// The key as it is written in JSON.
    var name: StaticString {
        switch self {
        case .timestamp: "timestamp"
        case .event: "event"
        case .contentState: "content-state"
        case .attributesType: "attributes-type"
        case .attributes: "attributes"
        case .alert: "alert"
        case .staleDate: "stale-date"
        case .relevanceScore: "relevance-score"
        case .dismissalDate: "dismissal-date"
        case .inputPushToken: "input-push-token"
        case .inputPushChannel: "input-push-channel"
        case .sound: "sound"
        }
    }

    /// The key's path, for messages.
    var path: String { "aps.\(name)" }

    /// Returns the `aps` key whose name is at `range` in `bytes`, or nil if it is not one of these.
    static func match(_ range: Range<Int>, escaped: Bool, in bytes: Span<UInt8>) -> ApsKey? {
        if escaped { return allCases.first { JSONText.equals(bytes, range, escaped: true, $0.name) } }
        // The length and the first letter leave only one candidate.
        let candidate: ApsKey
        switch (range.count, bytes[range.isEmpty ? 0 : range.lowerBound]) {
        case (9, _): candidate = .timestamp
        case (5, 0x65): candidate = .event
        case (5, 0x61): candidate = .alert
        case (5, _): candidate = .sound
        case (13, _): candidate = .contentState
        case (15, 0x61): candidate = .attributesType
        case (15, _): candidate = .relevanceScore
        case (10, 0x61): candidate = .attributes
        case (10, _): candidate = .staleDate
        case (14, _): candidate = .dismissalDate
        case (16, _): candidate = .inputPushToken
        case (18, _): candidate = .inputPushChannel
        default: return nil
        }
        return JSONText.equals(bytes, range, escaped: false, candidate.name) ? candidate : nil
    }
}

/// The JSON type and position of one field of `aps`, as `PayloadVisitor` found it.
struct ApsMember {
    /// The JSON type of the value; nil if the payload has no such field.
    var kind: JSONKind?
    /// Offset of the name's opening quote.
    var nameStart = 0
    /// The byte range of the value, without the quotes of a string.
    var value = 0..<0

    var isPresent: Bool { kind != nil }

    /// The byte range of the value, including the quotes of a string.
    var spelled: Range<Int> {
        kind?.isString == true ? value.lowerBound - 1..<value.upperBound + 1 : value
    }
}
