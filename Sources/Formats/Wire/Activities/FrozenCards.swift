import Codes
package import LiveActivity

/// The cards of an activity's latest run that no push reaches, for one cause. The ack, `why` and `status` share its
/// words.
package struct FrozenCards: Hashable, Sendable {
    /// Raw values are in JSON and in the reports of partitions.
    package enum Cause: String, CaseIterable, Sendable {
        /// They follow a channel that Carillon created, and that no longer exists.
        case channelLost = "channel-lost"
        /// They were started for an update token, by an app that registers none.
        case noUpdateToken = "no-update-token"
    }

    /// How the phones can get new cards. Raw values are in JSON.
    package enum Repair: String, Sendable {
        /// An admin ends the run, and the backend's next `put` opens it again, even with the same `run`.
        case reset = "reset-remove"
        /// The backend publishes events, so only it can start them again.
        case replace
        /// A new card would need an update token too, because only a start by topic gets a channel.
        case registerTokens = "register-tokens"
        /// The run has ended, and nothing starts its cards again.
        case tooLate = "too-late"
    }

    package let cause: Cause
    package let count: Int
    package let repair: Repair
    /// Whether the activity is known to have got no channel when it asked for one.
    package let lacksChannel: Bool

    package init(_ cause: Cause, count: Int, repair: Repair, lacksChannel: Bool = false) {
        self.cause = cause
        self.count = count
        self.repair = repair
        self.lacksChannel = lacksChannel
    }

    /// What follows "3 cards of NAME", without a final period.
    package var predicate: String {
        let (verb, them, their): (String, String, String) =
            count == 1 ? ("changes", "it", "its") : ("change", "them", "their")
        let result: String = "no longer \(verb)" + (repair == .tooLate ? " and missed the end" : "")
        return switch cause {
        case .channelLost: "\(result), because \(their) broadcast channel was lost"
        case .noUpdateToken: "\(result), because the app has registered no update token for \(them)"
        }
    }

    /// A sentence without its final period.
    package func fact(activity: String) -> String {
        "\(count) card\(count == 1 ? "" : "s") of \(activity) \(predicate)"
    }

    /// The command that replaces the cards; nil if there is none.
    package func command(app: String, activity: String) -> String? {
        guard repair == .reset else { return nil }
        return "carillon activity reset --remove --yes --app \(ShellWord.quoted(app)) \(ShellWord.argument(activity))"
    }

    package func advice(app: String, activity: String) -> String {
        let step: String =
            command(app: app, activity: activity).map { "run `\($0)`, and the next `put` starts new cards" }
            ?? "publish a start with `replace`, which starts new cards"
        let register: String = "Have the app register each card's token from `pushTokenUpdates`"
        switch (cause, repair) {
        case (.channelLost, .tooLate):
            return "A card that has missed its end cannot be removed by a push. It stays until its user or app "
                + "removes it, or for up to 12 hours."
        case (.channelLost, _): return "Check the Broadcast capability with `carillon doctor`. Then \(step)."
        case (.noUpdateToken, .registerTokens): return "\(register). A new card would need one too."
        case (.noUpdateToken, .tooLate):
            return "\(register); a late token still gets the end. Without tokens, start later runs by topic, and "
                + "register devices with `os_version` (18 or later) so that they get a channel."
        case (.noUpdateToken, _):
            let channel: String =
                lacksChannel
                ? "see with `carillon doctor` and `carillon why` that a channel can be created"
                : "register the devices with `os_version` (18 or later) so that they get a channel"
            return "\(register). If it relies on channels, \(channel). Then \(step)."
        }
    }
}

extension FrozenCards {
    /// Nil if a newer node reports a cause or repair that this release does not know.
    package init?(_ json: JSONValue) {
        guard let cause = Cause(rawValue: json.word("cause")), let repair = Repair(rawValue: json.word("repair")) else {
            return nil
        }
        self.init(cause, count: json.number("count"), repair: repair, lacksChannel: json["lacks_channel"]?.bool == true)
    }

    package var json: JSONValue {
        [
            "cause": .string(cause.rawValue), "count": .count(count), "repair": .string(repair.rawValue),
            "lacks_channel": .bool(lacksChannel),
        ]
    }
}
