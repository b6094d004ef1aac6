internal import CarillonAPI

/// Findings about starts that Carillon's own limits have refused. Neither APNs nor FCM has seen those.
extension DiagnosisFinding {
    /// Nil if `reason` is not that of such a limit.
    static func ownLimit(_ reason: String, of key: KeyListRow) -> DiagnosisFinding? {
        let counting: String = "Each Android card counts as one."
        return switch reason {
        case "token-limit":
            DiagnosisFinding(
                fact: "\(key.link) was not started: the activity has reached its limit of update tokens.",
                advice: "\(counting) Raise `limits.tokens_per_activity`.")
        case "node-token-limit":
            DiagnosisFinding(
                fact: "\(key.link) was not started: its node has reached its limit of update tokens.",
                advice: "\(counting) Raise `limits.update_tokens`.")
        case "record-limit":
            DiagnosisFinding(
                fact: "\(key.link) was not started: it or its producer has reached the limit of start records.",
                advice: "Start large audiences by topic, or raise the producer's `update_tokens`.")
        default: nil
        }
    }

    static func missingChannel(of key: KeyListRow) -> DiagnosisFinding? {
        let cause: String
        switch key.details.noChannelReason {
        case "limit": cause = "its producer or app had reached its limit of channels"
        case "reserved": cause = "`reserve_channels` keeps the last ones for audiences of 100 or more"
        case "unavailable": cause = "APNs did not create one within 10 s"
        default: return nil
        }
        return DiagnosisFinding(
            isCause: false, fact: "\(key.link) was started without a channel: \(cause).",
            advice: "Its iPhones get updates once their apps have registered update tokens.")
    }
}
