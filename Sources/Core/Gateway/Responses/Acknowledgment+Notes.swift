import CarillonActivityTypes
import LiveActivity
import Wire

/// The notes of an ack that only the key's owner can give.
extension Acknowledgment {
    var notes: [WireFinding] {
        var notes: [WireFinding] = followsIdleEnd ? [Self.reopenedAfterIdleEnd] : []
        if let loweredPriority { notes.append(Self.priorityLowered(loweredPriority)) }
        if let omission { notes.append(omission.note) }
        return notes
    }

    private static let reopenedAfterIdleEnd = WireFinding(
        rule: "reopened-after-idle-end", severity: .info, path: "end_after_idle_s",
        text: "This update has reopened the activity, whose cards Carillon had ended as idle. Publish a start for new "
            + "cards. If it may be silent for that long, pass `end_after_idle_s` 0.",
        line: 0, column: 0)

    private static func priorityLowered(_ lowered: LoweredPriority) -> WireFinding {
        let fact: String =
            switch lowered {
            case .forAll:
                "This update has priority 5, because the activity's `priority_10_per_hour` leaves no room for it."
            case .forSomeDevices:
                "This update has priority 5 on devices that have frequent updates off or show several cards, because "
                    + "their share of `priority_10_per_hour` is used up."
            }
        let advice: String =
            "A locked iPhone may show it minutes late. Pass `priority` 10 only for the changes that matter."
        return WireFinding(
            rule: "priority-lowered", severity: .info, path: "priority", text: "\(fact) \(advice)", line: 0, column: 0)
    }
}

extension Omission {
    fileprivate var note: WireFinding {
        switch self {
        case .stateOfEnd: WireFinding(note: .endWithoutState)
        case .repeatedAlert:
            Self.finding(
                "alert-repeated", at: "alert",
                "The alert was not sent, because it equals the previous call's or one of the last minute. If it is "
                    + "news, give each alert its own `alert_id`.")
        case .changedEnd:
            Self.finding(
                "end-repeated", at: "state",
                "The cards keep the state and dismissal of the run's first end, because an ended card takes no more "
                    + "pushes or alerts. Where a result may still change, do not call `end`: `put` the result with a "
                    + "later end in its `timeline`.")
        case .noRun:
            Self.finding(
                ProducerProtocol.noRunRule, at: "activity",
                "No card was ended, because no run of this name is known. Check its spelling and its app.")
        case .laterStart:
            Self.finding(
                "start-passed", at: "start_at_ms",
                "The start was not moved, because the run's cards have been started or are about to be. To remove "
                    + "them and start again later, give a new `run`.")
        case .namesakeChannel:
            Self.finding(
                "channel-not-named", at: "channel",
                "The call does not reach the cards on the channel that has the same name. To reach them, pass that "
                    + "name as `channel`.")
        case .cancelledStart:
            Self.finding(
                "start-cancelled", at: "id",
                "Nothing was scheduled, because the start with this ID was cancelled or replaced. To bring it back, "
                    + "publish it with a new ID.")
        }
    }

    private static func finding(_ rule: String, at path: String, _ text: String) -> WireFinding {
        WireFinding(rule: rule, severity: .info, path: path, text: text, line: 0, column: 0)
    }
}
