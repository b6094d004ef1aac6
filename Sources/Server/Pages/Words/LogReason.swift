/// The explanation of a reason in the event log that is not an error code.
package struct LogReason: Equatable {
    package let meaning: String
    package let action: String

    private init(_ meaning: String, _ action: String = "No action is needed.") {
        self.meaning = meaning
        self.action = action
    }

    /// Nil if neither Carillon, APNs nor FCM is known to give this reason.
    package init?(named reason: String) {
        let own: LogReason? = Self.ofStart(reason) ?? Self.ofPush(reason) ?? Self.ofAction(reason)
        guard let found = own ?? Self.ofNode(reason) ?? Self.ofProvider(reason) else { return nil }
        self = found
    }

    /// Why a start has reached nobody. These repeat the wording of `why`.
    private static func ofStart(_ reason: String) -> LogReason? {
        let restart: String = "To bring the card back, run `carillon card restart`."
        switch reason {
        case "no-start-token", "limited", "activities-off":
            return LogReason(Words.start(reason).fact, Words.start(reason).advice)
        case "refused":
            return LogReason(
                "No device could be started: its token was rejected, it has Live Activities off, or its phone is full.",
                "Run `carillon why ACTIVITY` to see which.")
        case "phone-full":
            return LogReason("The phone shows as many cards as it can.", "The card starts when another one ends.")
        case "dismissed": return LogReason("The start was not sent, because the user had dismissed the card.", restart)
        case "ended": return LogReason("The start was not sent, because the card had ended on that device.", restart)
        default: return nil
        }
    }

    private static func ofPush(_ reason: String) -> LogReason? {
        switch reason {
        case "no-follower":
            LogReason(
                "The event reached nobody: no device followed its topics, or no card had subscribed to its activity.",
                "Check the spelling of the topics with `carillon topic show TOPIC`, or run `carillon why ACTIVITY`.")
        case "followers-left":
            LogReason("Every token of the activity was removed before the event was sent, as after a swipe.")
        case "expired":
            LogReason(
                "The event's expiry time passed before it could be sent.",
                "Run `carillon why ACTIVITY` to see what it waited for.")
        case "channel-deleted":
            LogReason("The channel was deleted before the event was sent.", "Create the channel, and publish again.")
        case "lost":
            LogReason(
                "A part of a large activity no longer had the event, so its devices may not have got it.",
                "Publish the current state again.")
        case "environment-unavailable":
            LogReason(
                "The token belongs to the app's other APNs environment, where pushes are failing.",
                "Run `carillon status` for the cause.")
        case "unknown app":
            LogReason(
                "The node that was to send the push had no APNs settings for the app.",
                "Give every node the same apps, and run `carillon reload`.")
        default: nil
        }
    }

    private static func ofAction(_ reason: String) -> LogReason? {
        switch reason {
        case "ok": LogReason("The command was carried out.")
        case "other":
            LogReason(
                "The hour had more than 200 combinations of producer and reason, so the rest were counted together.",
                "Run `carillon log` without `--counts` to see their reasons.")
        case "requested": LogReason("The channel was deleted at a caller's request, which has an entry of its own.")
        case "delete_channels_after_ms":
            LogReason("The channel was deleted, because it had ended longer ago than this setting allows.")
        case "activity-over": LogReason("The channel was deleted, because its activity no longer needed it.")
        case "resumed": LogReason("A new coordinator finished the deletion of a channel that the former one had begun.")
        default: nil
        }
    }

    private static func ofNode(_ reason: String) -> LogReason? {
        let crash: String = "Without an earlier `stopped`, the node may have crashed: read its own log."
        switch reason {
        case "started": return LogReason("The node's process started.", crash)
        case "restarted": return LogReason("The node responds again, from a new process.", crash)
        case "stopped": return LogReason("The node was told to stop, and shut down in order.")
        case "not-responding":
            return LogReason(
                "The node stopped responding to its peers. It has crashed, hangs or is cut off.",
                "Run `carillon status` to see whether it is back.")
        case "reconnected":
            return LogReason(
                "The node responds again without a restart.", "If this repeats, check its network and its CPU load.")
        default: return nil
        }
    }

    private static func ofProvider(_ reason: String) -> LogReason? {
        if reason.hasPrefix("HTTP "), UInt16(reason.dropFirst(5)) != nil {
            return LogReason(
                "APNs or FCM rejected the push with this status, and gave no reason.",
                "Run `carillon doctor`. A proxy may have responded in its place.")
        }
        guard let advice = Words.knownReason(reason) else { return nil }
        return LogReason("\(AndroidWords.reason(reason) == nil ? "APNs" : "FCM") did not take the push.", advice)
    }
}
