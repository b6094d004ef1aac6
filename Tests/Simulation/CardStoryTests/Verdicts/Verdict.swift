import Foundation

/// What an operator is told about one activity. It is judged by its words alone, and by none of Carillon's rules.
struct Verdict {
    /// The first sentence of `why` or of the activity's page, with its advice.
    struct Answer {
        let source: String
        let lead: String
        /// All that it says.
        let text: String
        let isWell: Bool
    }

    let answers: [Answer]
    /// Its status in the list of activities.
    let status: String
    /// What the Overview says about it; empty if it is not mentioned.
    let overview: String

    /// The first statement that the phones contradict.
    func flaw(against phones: Sighting) -> String? {
        for answer in answers {
            guard let flaw = Self.flaw(of: answer, phones) else { continue }
            return "\(answer.source) \(flaw), at the end: \"\(answer.lead)\" The phones: \(phones)"
        }
        return flawOfListings(phones).map { "\($0), at the end: \"\(status)\", \"\(overview)\" The phones: \(phones)" }
    }

    private static func flaw(of answer: Answer, _ phones: Sighting) -> String? {
        let (lead, blamesApp) = (answer.lead, answer.lead.contains("pushTokenUpdates"))
        if phones.isDeclined {
            if lead.contains("not delivered") || blamesApp { return "counts a choice as a failure" }
            let isOff = phones.losses.contains { $0.contains(.switchedOff) }
            if !answer.isWell, !isOff { return "reports a problem where there are only choices" }
        }
        guard phones.isOpen else { return nil }
        if phones.isFollowed, namesNoFollower(lead) { return "overlooks a follower" }
        if phones.hasWorkingCard {
            return lead.contains("was not delivered") || lead.contains("has no card") ? "overlooks a card" : nil
        }
        let isCertain = phones.isDeclined || !phones.losses.contains { $0.contains(.unknown) }
        if isCertain, lead.contains("accepted the latest update") { return "says accepted, although no card got it" }
        if isCertain, !phones.links.isEmpty, !answer.text.contains("update token") { return "omits a missing token" }
        switch phones.reach {
        case .unfollowedTopic where !namesNoFollower(lead) || answer.isWell: return "omits that nobody follows"
        case .unregisteredUser where !lead.contains("push-to-start token") || answer.isWell:
            return "omits that no device is registered"
        default: break
        }
        guard phones.isDeclined else { return nil }
        return phones.losses.first { !$0.flatMap(\.words).contains(where: lead.contains) }.map { "omits \($0)" }
    }

    private func flawOfListings(_ phones: Sighting) -> String? {
        if phones.isDeclined || phones.isOpen && phones.hasWorkingCard {
            if overview.contains("not delivered") || overview.contains("no phone") { return "the Overview lists it" }
            if status.contains("not delivered") { return "the list calls it undelivered" }
        }
        guard phones.isOpen, phones.reach != .somebody else { return nil }
        if status.contains("accepted") { return "the list says accepted, although no card got it" }
        let isNamed = phones.reach == .unfollowedTopic ? Self.namesNoFollower(overview) : overview.contains("token")
        return isNamed ? nil : "the Overview omits why it reached nobody"
    }

    private static func namesNoFollower(_ text: String) -> Bool { text.lowercased().contains("no device follow") }
}

extension Sighting.Cause {
    /// Any of these names it.
    fileprivate var words: [String] {
        switch self {
        case .swipe: ["dismissed"]
        case .signOut: ["signed out"]
        case .removal: ["removed", "unfollowed"]
        case .switchedOff: ["turned off"]
        case .unknown: []
        }
    }
}
