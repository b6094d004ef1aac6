/// Watches the steps of a story, to say at its end why a phone has no card.
@MainActor final class Witness {
    private struct Loss {
        var causes: Set<Sighting.Cause> = []
        var latestAt: Int64 = .min
        var hadStart = false
        /// Whether the phone could report anything while the match was open.
        var wasOnline = false
    }

    private let timeline: Timeline
    private let backend: StoryBackend
    /// The audiences to which any phone has ever belonged.
    private var everJoined: Set<Audience> = []
    /// The audiences that a phone may have left without telling the cluster, as when its app was deleted.
    private var leftSilently: Set<Audience> = []
    /// By phone and match. A match has an entry from when the phone should first have had its card.
    private var losses: [Int: [Int: Loss]] = [:]

    init(_ timeline: Timeline, _ backend: StoryBackend) { (self.timeline, self.backend) = (timeline, backend) }

    /// Call it before each step, and with `.wait` before `sighting`.
    func observe(before action: Action) {
        let open = backend.matches.suffix(30).filter { $0.isOpen(at: timeline.now) }
        for holder in backend.holders {
            let (index, person, cards) = (holder.screen.index, holder.person, holder.screen.shownCards)
            everJoined.formUnion(person.audiences)
            if leavesSilently(holder, by: action) {
                leftSilently.formUnion(person.audiences.union(person.possibleAudiences).union(person.pastAudiences))
            }
            for match in open {
                let card = cards.last { $0.match == match.number && $0.stage == .running }
                var loss = losses[index]?[match.number]
                var audiences = person.audiences
                if case .phone(index, .signInByBackend(let user)) = action { audiences.insert(.user(user)) }
                let isMember = !match.audiences(dueBy: timeline.now).isDisjoint(with: audiences)
                if loss == nil, card == nil, !isMember, !holder.inspector.starts.hasStarted(match) { continue }
                if let card, card.startedAt > loss?.latestAt ?? .min { loss = Loss() }
                var causes = causes(of: action, for: holder, match)
                if !person.isEnabled { causes.insert(.switchedOff) }
                if match.endedFor[person.user ?? ""] != nil, loss == nil { causes.insert(.unknown) }
                // The backend's end also covers a phone that its user has left.
                if loss?.causes.isEmpty == false, person.sessions.contains(where: { match.endedFor[$0] != nil }) {
                    causes.insert(.removal)
                }
                var next = loss ?? Loss()
                if !causes.isEmpty { (next.causes, next.latestAt) = (next.causes.union(causes), timeline.now) }
                if card != nil || holder.inspector.starts.hasStarted(match) { next.hadStart = true }
                if holder.isOnline { next.wasOnline = true }
                losses[index, default: [:]][match.number] = next
            }
        }
    }

    func sighting(of match: Match) -> Sighting {
        let audiences = match.audiences(dueBy: timeline.now)
        var sighting = Sighting(isOpen: match.isOpen(at: timeline.now))
        if audiences.isDisjoint(with: everJoined), Set(audiences.map(\.isTopic)).count == 1 {
            sighting.reach = audiences.allSatisfy(\.isTopic) ? .unfollowedTopic : .unregisteredUser
        }
        // A documented limit: of a split audience, `why` knows only whether anybody follows.
        if backend.node.isSplit(match.name), sighting.reach != .unfollowedTopic {
            (sighting.reach, sighting.losses) = (.somebody, [[.unknown]])
        }
        if !audiences.isDisjoint(with: leftSilently) { sighting.losses.append([.unknown]) }
        for holder in backend.holders {
            let (own, cards) = (audiences.intersection(holder.person.audiences), holder.screen.runningCards(of: match))
            if own.contains(where: \.isTopic) { sighting.isFollowed = true }
            sighting.links += cards.map(\.link)
            let loss = losses[holder.screen.index]?[match.number]
            guard cards.isEmpty, loss != nil || !own.isEmpty else { continue }
            // The cluster may never have heard of a phone that joined and left without a start, or that was offline.
            let isUnheard = own.isEmpty || !sighting.isOpen && loss?.wasOnline == false
            let causes = isUnheard && loss?.hadStart == false ? [] : loss?.causes ?? []
            let hasReturned = causes == [.signOut] && !own.isEmpty
            sighting.losses.append(causes.isEmpty || hasReturned || isInDoubt(holder, match) ? [.unknown] : causes)
        }
        return sighting
    }

    /// Whether the holder may want a card after all, or the app may have misread why it went.
    private func isInDoubt(_ holder: any PhoneHolder, _ match: Match) -> Bool {
        let mayWantCard = holder.person.isEnabled && holder.person.expectation(of: match, at: timeline.now) != .noCard
        return mayWantCard || holder.person.isLeftOpen(match.number)
            || holder.inspector.referee.excuse(for: .missingCard, of: match) != nil
    }

    private func leavesSilently(_ holder: any PhoneHolder, by action: Action) -> Bool {
        if case .erase(let user) = action { return holder.person.possibleAudiences.contains(.user(user)) }
        guard case .phone(holder.screen.index, let step) = action else { return false }
        return switch step {
        case .reinstall: true
        case .signOut, .signOutByBackend, .signIn: !holder.isOnline
        default: false
        }
    }

    private func causes(of action: Action, for holder: any PhoneHolder, _ match: Match) -> Set<Sighting.Cause> {
        let user = holder.person.user ?? ""
        if action == .backend(match.name, .endCard(user: user)) { return [.removal] }
        if case .backend(match.name, .restartCard) = action, !match.isCalm(at: timeline.now) { return [.unknown] }
        guard case .phone(holder.screen.index, let step) = action else { return [] }
        return switch step {
        case .swipe(match.name) where !holder.screen.runningCards(of: match).isEmpty: [.swipe]
        case .unfollow(let topic, let endsCards) where match.starts.contains { $0.audience == .topic(topic) }:
            endsCards || !holder.inspector.starts.hasStarted(match) ? [.removal] : []
        case .signOut where !user.isEmpty, .signOutByBackend where !user.isEmpty: [.signOut]
        case .signIn(let next) where !user.isEmpty && next != user: [.signOut]
        case .signInByBackend: [.unknown]
        // The switch removes the cards.
        case .switchActivities(on: false, _): [.switchedOff, .removal]
        default: []
        }
    }
}
