import Foundation

/// The server's response to the check of a card.
enum CardVerdict {
    case keep
    /// The newest update or end, which the card may have missed.
    case show(CardContent)
    case remove
    /// The card was started for another user.
    case foreign

    init(response body: Data) {
        let fields: [String: Any] = (try? JSONSerialization.jsonObject(with: body)) as? [String: Any] ?? [:]
        if fields["keep"] as? Bool == false {
            self = fields["reason"] as? String == "not-in-audience" ? .foreign : .remove
        } else if let aps = (fields["payload"] as? [String: Any])?["aps"] as? [String: Any],
            let seconds = fields["timestamp"] as? Double
        {
            self = .show(CardContent(aps: aps, seconds: seconds))
        } else {
            self = .keep
        }
    }
}

/// What a push would have brought to a card.
struct CardContent: Sendable {
    /// `content-state` as JSON. An end may have none.
    let state: Data?
    let isEnd: Bool
    let staleDate: Date?
    let dismissalDate: Date?
    let relevanceScore: Double
    /// Just before the push's own, so that the push and its alert are not dropped if they are still on their way.
    let timestamp: Date

    init(aps: [String: Any], seconds: TimeInterval) {
        state = (aps["content-state"] as? [String: Any]).flatMap { try? JSONSerialization.data(withJSONObject: $0) }
        isEnd = aps["event"] as? String == "end"
        staleDate = (aps["stale-date"] as? Double).map(Date.init(timeIntervalSince1970:))
        dismissalDate = (aps["dismissal-date"] as? Double).map(Date.init(timeIntervalSince1970:))
        relevanceScore = aps["relevance-score"] as? Double ?? 0
        timestamp = Date(timeIntervalSince1970: seconds - 0.5)
    }
}
