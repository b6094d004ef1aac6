package import Codes

/// A limit that a caller can exceed, named as in `[producer.NAME]` and in the metrics.
package enum CallerLimit: String, CaseIterable, Sendable {
    /// The number of connections and sessions that a caller may have open.
    case connections
    case connectionsPerMinute = "connections_per_minute"
    case httpRequests = "http_requests"
    case requestsPerSecond = "requests_per_second"
    case waitingBytes = "waiting_bytes"
    case names
    case deviceTokens = "device_tokens"
    case updateTokens = "update_tokens"
    case channels
    /// The number of lines in a caller's unanswered HTTP batches. There is no setting for it.
    case batchLines = "batch_lines"
    /// The caller's `WorkBudget`: work at the HTTP listener that the request rate does not cover. There is no setting
    /// for it.
    case httpWork = "http_work"
    /// The rate of commands that the audit log records. There is no setting for it.
    case commands
    /// Deliberate abuse: flooding a connection with bytes that form no message, or claiming a ZeroMQ identity that the
    /// client may not use. There is no setting for it.
    case hostile

    /// The refusal text for a limit that has a setting.
    func reached(by caller: String, value: Int) -> String { "\(caller) has reached its limit `\(rawValue)` = \(value)" }

    /// The limit that a `producerLimit` or `nodeLimit` fault names in its `place`; nil for any other fault.
    package init?(of fault: Fault) {
        guard fault.code == .producerLimit || fault.code == .nodeLimit else { return nil }
        self.init(rawValue: fault.place)
    }
}
