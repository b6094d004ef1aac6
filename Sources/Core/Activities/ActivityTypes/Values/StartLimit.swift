/// One of Carillon's own limits that keeps a device from getting its start. Raw values are reasons in the API and on
/// disk. The hourly limit has a `StartState` of its own.
package enum StartLimit: String, Sendable {
    /// `limits.tokens_per_activity`. An Android card counts as an update token.
    case activityTokens = "token-limit"
    /// `limits.update_tokens`.
    case nodeTokens = "node-token-limit"
    /// The start records of the activity or its producer. Those of topic starts do not count.
    case records = "record-limit"
}
