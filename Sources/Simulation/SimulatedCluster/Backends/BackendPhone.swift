internal import Codes
internal import LiveActivity
internal import Wire

/// An iPhone of a backend's user, and the app that reports its cards.
final class BackendPhone {
    private static let listMilliseconds: Int64 = 7_000

    let user: String
    let startToken: String
    let activities: [PhoneCards]
    /// Whether the cluster knows the device, and the cards that the app has started before the first run.
    private(set) var isReady: Bool = false
    /// How many tokens have named a run that was not open yet, or not any more.
    private(set) var untimelyTokens: (early: Int, late: Int) = (0, 0)
    private let place: Int
    private let kind: PhoneKind
    private let use: FeatureUse
    /// The requests about the device. Those about a card belong to its activity.
    private let requests: RequestGroup
    private var isRegisteringToken: Bool = false
    private var tokenSettledAt: Int64 = 0
    private var needsProfile: Bool = true
    private var needsList: Bool = false
    private var listedAt: Int64?
    /// When the first list was acknowledged.
    private var listsSince: Int64?
    /// Whether the user has deleted their account, after which the app does nothing.
    private var hasLeft: Bool = false

    init(
        _ place: Int, _ kind: PhoneKind, of followed: [BackendActivity], use: FeatureUse, client: StoryClient,
        apple: inout AppleSide
    ) {
        self.place = place
        self.kind = kind
        self.use = use
        requests = RequestGroup(client: client)
        user = followed[0].context.user(place)
        startToken = apple.issueDeviceTokens().start
        activities = followed.map { PhoneCards(of: $0, place: place) }
        for own in activities where !own.activity.style.publishesEvents {
            let source: BackendStyle.Cards = own.activity.style.cards
            guard source == .startedByApp || source == .startedForUsers && place == 0 else { continue }
            startCard(own, run: 1, apple: &apple)
        }
    }

    var tokens: [String] { [startToken] + activities.flatMap(\.cards).filter { !$0.isOnChannel }.map(\.address) }
    /// Whether no attempt of its requests can still be carried out.
    var isSettled: Bool { requests.isSettled && !isRegisteringToken && requests.now >= tokenSettledAt }

    func leave() { hasLeft = true }

    func registerAgain() { needsProfile = true }

    /// Returns whether it has something to report.
    func reportMissingCards() -> Bool {
        let isLacking: Bool = activities.contains {
            $0.activity.style.cards != .startedByApp && $0.isOwed && $0.running.allSatisfy($0.isLeftWaiting)
        }
        guard isLacking, !hasLeft, use.drawn.contains(.identifyCards) else { return false }
        needsList = true
        return true
    }

    var missedAlert: String? {
        guard !hasLeft else { return nil }
        for own in activities {
            guard let text = own.missedAlert(startToken: startToken, listsSince: listsSince) else { continue }
            return "\(own.subject) \(text)"
        }
        return nil
    }

    func problemAtRest() -> String? {
        guard !hasLeft else { return nil }
        for own in activities {
            if let text = own.problemAtRest() { return "\(own.subject) \(text)" }
        }
        return nil
    }

    // MARK: Pushes

    func cards(reachedBy push: StoryPush) -> PhoneCards? {
        guard push.address != startToken else { return activities.first { $0.activity.index == push.activity } }
        return activities.first { $0.cards.contains { $0.address == push.address } }
    }

    func noteOffer(of start: StoryPush) { cards(reachedBy: start)?.noteOffer(of: start) }

    /// Applies a push, and returns what is wrong with it.
    func receive(_ push: StoryPush, on own: PhoneCards, apple: inout AppleSide) -> String? {
        guard !hasLeft else { return nil }
        kind.features.forEach(use.record)
        if activities.count(where: { !$0.running.isEmpty }) > 1 { use.record(.severalCards) }
        if own.activity.style.cards == .startedByApp { use.record(.appStarts) }
        guard push.isStart else { return own.update(push) }
        let address: String = push.channel ?? apple.issueUpdateToken(now: SimulatedClock.start + requests.now)
        return own.start(push, address: address)
    }

    // MARK: The app

    /// Makes the app's next request.
    func step(isChanging: Bool, apple: inout AppleSide) {
        guard requests.isIdle, !isRegisteringToken, !hasLeft else { return }
        guard !needsProfile else { return registerProfile() }
        for own in activities {
            removeOutdatedCards(of: own)
            if isChanging, kind.app == .kit, use.drawn.contains(.deadTokens) { expireToken(of: own, apple: &apple) }
            startCardIfNeeded(own, apple: &apple)
            guard !own.activity.isClosing,
                let card = own.running.first(where: { $0.needsRegistration && !isHeldBack($0, of: own, isChanging) })
            else { continue }
            if registerToken(of: card, in: own.activity) { return }
        }
        isReady = true
        if kind.app == .kit, requests.now >= (listedAt ?? 0) + Self.listMilliseconds { needsList = true }
        if needsList { listCards() }
    }

    /// The app knows which jobs the backend has given up. And no push can remove a renewed card from a channel.
    private func removeOutdatedCards(of own: PhoneCards) {
        for card in own.running {
            let isForgotten: Bool = card.run < own.activity.firstRun
            let isRenewed: Bool = own.cards.contains { other in
                guard let old = card.origin?.label, let new = other.origin?.label else { return false }
                return other.run == card.run && new.instance == old.instance && new.generation > old.generation
            }
            let isGivenUp: Bool = card.origin == nil && card.number == nil && own.isLeftWaiting(card)
            // The kit's check finds that the card's run is over, or that it has been replaced.
            let isCheckedOut: Bool =
                card.hasDeadToken && (own.activity.feed.isOver(card.run) || own.cards.last !== card)
            guard isForgotten || isGivenUp || isCheckedOut || isRenewed && (card.isOnChannel || kind.app == .kit) else {
                continue
            }
            card.hasEnded = true
            card.isRemoved = true
            if isForgotten, listedAt != nil { needsList = true }
        }
    }

    /// In every other run, the token of the first card dies once its registration has settled.
    private func expireToken(of own: PhoneCards, apple: inout AppleSide) {
        guard let card = own.running.last, card.origin?.label?.generation == 1, !card.hasDeadToken,
            (card.run + place).isMultiple(of: 2), let since = card.registeredAt,
            requests.now > since + RequestGroup.settlingMilliseconds
        else { return }
        own.noteDeadToken(of: card)
        apple.kill(token: Array(card.address.utf8), now: SimulatedClock.start + requests.now)
        use.record(.deadTokens)
    }

    private func startCardIfNeeded(_ own: PhoneCards, apple: inout AppleSide) {
        let activity: BackendActivity = own.activity
        guard activity.style.cards == .startedByApp, own.running.isEmpty, !activity.isClosing else { return }
        guard let events = activity.caller as? EventCaller else {
            return startCard(own, run: activity.feed.openOrNextRun, apple: &apple)
        }
        // A card that came before its run's first event would get the previous end.
        guard events.instance != nil, activity.isInService, events.openedRun == activity.feed.openOrNextRun else {
            return
        }
        startCard(own, run: events.openedRun, apple: &apple)
    }

    private func startCard(_ own: PhoneCards, run: Int, apple: inout AppleSide) {
        let token: String = apple.issueUpdateToken(now: SimulatedClock.start + requests.now)
        own.add(PhoneCards.Card(address: token, isOnChannel: false, origin: nil, run: run, startedAt: requests.now))
    }

    /// Some forwarded tokens come only after the next run has opened, or once the data is at rest.
    private func isHeldBack(_ card: PhoneCards.Card, of own: PhoneCards, _ isChanging: Bool) -> Bool {
        kind.app == .forwarding && card.origin != nil && card.run % 2 == place / 2 % 2 && isChanging
            && card.run >= own.activity.caller.openedRun
    }

    // MARK: Requests

    private func registerProfile() {
        needsProfile = false
        var profile = DeviceRegistration(
            user: user, device: "d", osVersion: kind.osVersion,
            topics: activities.map { BackendStyle.topic(of: $0.activity.index) }, startToken: PushToken(startToken))
        profile.frequentUpdates = kind.hasFrequentUpdates
        update(profile.line)
    }

    private func listCards() {
        needsList = false
        listedAt = requests.now
        let list: [String] = activities.compactMap { own in
            guard let card = own.running.last ?? own.cards.last, card.run >= own.activity.firstRun else { return nil }
            let status: String = card.isRemoved ? "removed" : card.hasEnded ? "ended" : "running"
            let label: String? = card.origin?.label.map {
                #""instance":\#($0.instance),"generation":\#($0.generation),"#
            }
            // Without its instance, an ended card would pass for the current run's.
            guard label != nil || !card.hasEnded else { return nil }
            return #"{"activity":"\#(own.activity.name)",\#(label ?? "")"status":"\#(status)"}"#
        }
        let listed: [(PhoneCards, PhoneCards.Card?)] = activities.map { ($0, $0.running.last) }
        let noteList: () -> Void = { for (own, card) in listed { own.noteList(of: card) } }
        noteList()
        let line: String = #"{"user":"\#(user)","device":"d","cards":[\#(list.joined(separator: ","))]}"#
        update(Array(line.utf8), mayApply: noteList) { [unowned self] in listsSince = listsSince ?? requests.now }
    }

    /// Calls `mayApply` at each attempt, since one can take effect without its ack, and again at the ack.
    private func update(_ line: [UInt8], mayApply: @escaping () -> Void = {}, completion: @escaping () -> Void = {}) {
        var lines = JSONLines()
        lines.append(line)
        requests.send { [lines] in
            mayApply()
            return .devices(DeviceRequest(sequence: $0, app: Story.app, .update(lines)))
        } completion: { _ in
            mayApply()
            completion()
        }
    }

    /// A backend forwards a late token with just its user and device, if no later run has included that user so far.
    private func omitsRun(of card: PhoneCards.Card, in activity: BackendActivity) -> Bool {
        kind.app == .forwarding && card.origin != nil && card.run < activity.caller.openedRun
            && !activity.hasIncluded(place: place, after: card.run)
    }

    /// Returns false if the backend does not know the card's instance yet.
    private func registerToken(of card: PhoneCards.Card, in activity: BackendActivity) -> Bool {
        var label: (instance: UInt32, generation: UInt16?)? = card.origin?.label.map { ($0.instance, $0.generation) }
        var run: String = ""
        if let events = activity.caller as? EventCaller {
            let known: UInt32? =
                card.origin == nil ? events.instance : card.origin?.start.flatMap { events.instancesByStart[$0] }
            label = label ?? known.map { ($0, nil) }
            guard label != nil else { return false }
        } else if omitsRun(of: card, in: activity) {
            label = nil
        } else if activity.style.namesRuns, kind.app == .forwarding || label == nil && card.origin != nil {
            run = BackendStyle.run(card.run)
            // A renewal ends the old card only if the new token says which one it is.
            if !use.drawn.contains(.renewal) { label = nil }
        }
        guard let target = activity.context.target(instance: label?.instance), let token = PushToken(card.address)
        else { return false }
        var registration = Registration(target: target, token: token, user: user, device: "d")
        registration.generation = label?.generation
        registration.run = run
        card.binding = label != nil && card.origin != nil ? .instance : run.isEmpty ? .none : .run
        card.isTokenLate = card.origin != nil && card.run < activity.caller.openedRun
        send(registration, of: card, in: activity)
        return true
    }

    private func send(_ registration: Registration, of card: PhoneCards.Card, in activity: BackendActivity) {
        var registration: Registration = registration
        var attempts: Int = 0
        isRegisteringToken = true
        activity.context.requests.send(expecting: registration.run.isEmpty ? [.ended] : []) {
            attempts += 1
            registration.sequence = $0
            return .register(registration)
        } completion: { [unowned self] response in
            isRegisteringToken = false
            if attempts > 1 { tokenSettledAt = requests.now + RequestGroup.settlingMilliseconds }
            switch response {
            case .nack:
                card.hasEnded = true
                card.isRemoved = true
            case .registered(let result) where !registration.run.isEmpty:
                card.awaitsRun = result.awaitsRun
                if result.awaitsRun { untimelyTokens.early += 1 }
                if result.ended { untimelyTokens.late += 1 }
            case .registered(let result) where card.binding == .none: card.joinedInstance = result.instance
            default: break
            }
            card.needsRegistration = false
            card.registeredAt = requests.now
            card.looksLikeNewCard =
                card.isTokenLate && card.binding == .none && activity.hasIncluded(place: place, after: card.run)
            let wasRestarted: Bool = activity.interruptions.restartsAllowed(in: card.run) > 0
            card.mayBeSurplus = card.binding == .none && card.origin != nil || card.binding != .instance && wasRestarted
        }
    }
}
