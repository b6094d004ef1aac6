/// What the holder of a phone has chosen, and so expects to see. It knows nothing of Carillon's rules.
final class Person {
    enum Expectation { case card, noCard, either }

    /// The guarantee's 30 seconds, and the time that the app and APNs need around them.
    static let settlingTime = 40 * Time.second

    private(set) var user: String?
    private(set) var topics: Set<String> = []
    /// Nil stands for the whole device.
    var mutes: Set<String?> = []
    var isEnabled = true
    /// Since when the phone should be right: it has reported, and nothing has disturbed it.
    private(set) var settledSince: Int64?
    /// Since when the server should know every choice. Going offline does not end that.
    private(set) var knownSince: Int64?
    /// Counts disturbances, so that a report from before one settles nothing.
    private(set) var revision = 0
    /// The audiences to which the server may still count the phone.
    private(set) var possibleAudiences: Set<Audience> = []
    /// The audiences to which the phone has belonged since its last sign-out.
    private(set) var pastAudiences: Set<Audience> = []
    /// Who has signed in on this installation, in order.
    private(set) var sessions: [String] = []
    /// The topics that were left without their cards, while the server may not know that.
    private var leftTopics: Set<Audience> = []
    /// Matches whose card may stay although their topic was left.
    private var kept: Set<Int> = []
    private(set) var swiped: Set<Int> = []
    /// Matches for which the story allows both, such as a swiped one after a new installation.
    private var open: Set<Int> = []
    /// Matches whose topic was ended, while the server may not know that. It then ignores a swipe of the ended card.
    private var ending: Set<Int> = []

    var audiences: Set<Audience> { Set(topics.map(Audience.topic) + (user.map { [.user($0)] } ?? [])) }

    func expectation(of match: Match, at time: Int64) -> Expectation {
        guard let user, match.isOpen(at: time) else { return .noCard }
        let isMember = !match.audiences(dueBy: time).isDisjoint(with: audiences)
        guard isMember || kept.contains(match.number) else { return .noCard }
        if open.contains(match.number) { return .either }
        if match.endedFor[user] == true || swiped.contains(match.number) { return .noCard }
        return isMember && match.endedFor[user] == nil ? .card : .either
    }

    /// Nil if the story does not say, as for a muted topic beside a start for the user.
    func isMuted(_ match: Match, at time: Int64) -> Bool? {
        if mutes.contains(nil) { return true }
        let muted = Set(mutes.compactMap { $0.map(Audience.topic) })
        let all = Set(match.starts.map(\.audience))
        if all.isDisjoint(with: muted) { return false }
        let own = all.intersection(audiences)
        if own.isEmpty || all != match.audiences(dueBy: time) { return nil }
        return own.isSubset(of: muted)
            ? true : own.isDisjoint(with: muted) && own.contains(where: \.isTopic) ? false : nil
    }

    // MARK: Reports

    func disturb(isChoice: Bool) {
        (settledSince, revision) = (nil, revision + 1)
        if isChoice { knownSince = nil }
        possibleAudiences.formUnion(audiences)
        pastAudiences.formUnion(audiences)
    }

    func settle(at time: Int64) {
        (settledSince, knownSince) = (settledSince ?? time, knownSince ?? time)
        (possibleAudiences, leftTopics, ending) = (audiences, [], [])
    }

    /// Call it when a start becomes due, and when a topic is left.
    func noteDue(_ match: Match, at time: Int64) {
        if !match.audiences(dueBy: time).isDisjoint(with: leftTopics) { kept.insert(match.number) }
    }

    // MARK: Choices

    func follow(_ topic: String) { topics.insert(topic) }

    func unfollow(_ topic: String, endingCards: Bool, _ matches: [Match]) {
        topics.remove(topic)
        guard endingCards else { return _ = leftTopics.insert(.topic(topic)) }
        leftTopics.remove(.topic(topic))
        for match in matches where match.starts.contains(where: { $0.audience == .topic(topic) }) {
            if match.starts.count == 1 { kept.remove(match.number) }
            if swiped.contains(match.number) { leaveOpen(match.number) } else { ending.insert(match.number) }
        }
    }

    func swipe(_ match: Int) {
        swiped.insert(match)
        if ending.contains(match) { open.insert(match) } else { open.remove(match) }
    }

    func restart(_ match: Int) { swiped.remove(match) }

    func isLeftOpen(_ match: Int) -> Bool { open.contains(match) }

    func leaveOpen(_ match: Int) { open.insert(match) }

    /// A guest's cards and topics go along.
    func signIn(_ name: String) {
        if user != "" { signOut() }
        user = name
        sessions.append(name)
    }

    func signOut() {
        forgetSwipes()
        (user, topics, mutes, kept, leftTopics, pastAudiences) = (nil, [], [], [], [], [])
    }

    func reinstall() {
        forgetSwipes()
        (isEnabled, sessions) = (true, user.map { [$0] } ?? [])
    }

    private func forgetSwipes() { (open, swiped) = (open.union(swiped), []) }
}
