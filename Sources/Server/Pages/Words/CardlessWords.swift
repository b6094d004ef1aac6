internal import CarillonAPI

/// Words why no phone has a card of an activity.
struct CardlessWords {
    let report: CardlessReport
    let platform: Platform

    /// A phrase to follow a colon.
    var phrase: String {
        switch report.cause {
        case .noFollower:
            "no device follows the topic\(report.topics.count == 1 ? "" : "s") \(report.topics.joined(separator: ", "))"
        case .noDevice: Words.failure("no-start-token")
        case .noAttributesType:
            "the call names no attributes type and so starts no card, and no app's own card is known"
        case .devices:
            report.counts.entries.map { "\(clause($0.name)) on \(Format.count($0.value, "device"))" }
                .joined(separator: "; ")
        }
    }

    /// What to do about the commonest reason that nobody has chosen.
    var advice: String {
        switch report.cause {
        case .noFollower: return "Check the spelling. Devices that follow it later are still started."
        case .noDevice: return "Check the spelling of the user. " + Words.start("no-start-token", on: platform).advice
        case .noAttributesType:
            return "Pass `attributes_type` in the `put`. If the app starts its cards itself, it must register their "
                + "update tokens."
        case .devices:
            let remedies: [String] = report.counts.entries.sorted { $0.value > $1.value }.compactMap { remedy($0.name) }
            return remedies.first ?? "Nothing needs repair. `carillon why USER` explains each device."
        }
    }

    private func clause(_ reason: String) -> String {
        switch reason {
        case "dismissed": "the user dismissed the card"
        case "signed-out": "the user signed out"
        case "unfollowed": "the user unfollowed its topic"
        case "ended-by-app": "the app removed the card"
        case "ended-by-producer": "a producer removed the card"
        case "removed": "the card was removed"
        case "removed-or-time-limit": "the card was removed, or ended by iOS after 8 hours,"
        case "activities-off": "Live Activities \(platform == .ios ? "" : "or notifications ")are turned off"
        case "time-limit": "iOS ended the card after 8 hours"
        case "token-lost": "the card's update token is no longer valid"
        case "no-start-token": "there is no push-to-start token"
        case "phone-full": "five other cards are running"
        case "limited": "the hourly limit of starts is reached"
        case "refused": "the start was refused"
        default: "the card has the status \(reason)"
        }
    }

    private func remedy(_ reason: String) -> String? {
        switch reason {
        case "time-limit": "The next event renews a stale card. For others, set `renew_after_ms`."
        case "removed-or-time-limit": "An activity that lasts longer needs a new card before then."
        case "token-lost": "A token is retired when its card or the app is removed. `carillon why USER` has more."
        case "no-start-token", "limited": Words.start(reason, on: platform).advice
        case "phone-full": "The start is sent when one of them ends or is dismissed."
        case "refused": "`carillon why USER` gives the reason."
        default: nil
        }
    }
}
