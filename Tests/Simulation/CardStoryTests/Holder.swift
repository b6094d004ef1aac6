@testable import CarillonKit

/// Someone with a phone. Carries out the phone's steps of a story, and notes what they mean to its holder.
@MainActor final class Holder: PhoneHolder {
    let handset: Handset
    let person = Person()
    let inspector: Inspector
    var onOnline: () -> Void = {}
    private let timeline: Timeline
    private let app: StoryApp
    private let backend: StoryBackend
    private let wakesForChannels: Bool
    /// The matches whose cards went without the app running since, and from when that can be misread.
    private var unobserved: [Int: Int64] = [:]
    /// The cards whose tokens the backend has registered for the user in the phone's last step.
    private var mergedCards: [Handset.Card] = []
    /// Whether starts still go to the former user, as of a merged account, until the app runs while it is online.
    private var hasFormerName = false
    /// The choices of the former installation's user, while the server has not heard of the present one.
    private var unlinked: (user: String, topics: Set<String>, mutes: Set<String?>)?
    private var tunnelCount = 0

    init(_ timeline: Timeline, _ story: Story, _ handset: Handset, _ backend: StoryBackend) {
        (self.timeline, self.handset, self.backend) = (timeline, handset, backend)
        wakesForChannels = !story.traits.contains(.channelStartsDoNotWake)
        inspector = Inspector(timeline, handset, person, nodeCount: story.nodeCount)
        inspector.hasSplitAudiences = story.splitThreshold != nil
        app = StoryApp(timeline, story, handset, backend.node)
        handset.onEvent = { [weak self] in self?.receive($0) }
        app.onReport = { [weak self] in
            self?.inspector.starts.noteList(runningCount: $0, arrivedAt: $1)
            if self?.app.process?.isOutOfTimeForCheck == true { self?.inspector.noteListWithoutCheck() }
            // A terminated app cannot act on the responses to its checks.
            if self?.app.process != nil { self?.noteReport() }
        }
    }

    var screen: any Screen { handset }
    var device: String { app.device }
    var isOnline: Bool { handset.isOnline }

    func close() { app.terminate() }

    private func receive(_ event: Handset.Event) {
        app.process?.receive(event)
        switch event {
        case .card: break
        case .started(let card):
            inspector.starts.noteArrival(of: card.run)
            watchTimeLimit()
            if card.channel != nil { watchLateStart(card) }
            guard card.channel == nil || wakesForChannels else { break }
            wakeApp()
            watchSilence(after: card)
        case .newToken: wakeApp()
        case .alert(let push):
            if let match = backend.matches.match(of: push) { inspector.alerts.checkSound(push, of: match) }
        case .droppedStart(let run, let excuse, let time):
            timeline.trace("phone \(handset.index) drops a start of run \(run)")
            inspector.referee.grant(excuse, for: run, until: .firstReport(after: time))
        }
    }

    /// A node finds a full phone's free place a minute after a card's time limit, or five after a late list.
    private func watchTimeLimit() {
        timeline.after(Handset.lifetime) { [weak self] in
            guard let self, inspector.starts.wasListedFull else { return }
            backend.node.keepPace(for: 5 * Time.minute)
        }
    }

    private func wakeApp() {
        timeline.after(timeline.draw(10...500)) { [self] in
            app.wake()
            noteAppRuns()
        }
    }

    /// A phone that was right stays under inspection while it is silent. One whose start was late may have lost others,
    /// so its silence is judged as if it had reported.
    private func watchSilence(after card: Handset.Card) {
        let (count, revision) = (app.reportCount, person.revision)
        timeline.after(15 * Time.second) { [self] in
            guard app.reportCount == count, person.revision == revision, person.user != nil else { return }
            guard card.delay <= 5 * Time.second else { return noteReport() }
            if person.settledSince != nil { inspector.referee.count(.silences) }
        }
    }

    /// A start that arrives after its match is ended within ten minutes, even if the app never runs.
    private func watchLateStart(_ card: Handset.Card) {
        guard backend.matches[card.run - 1].isOver else { return }
        let tunnels = tunnelCount
        timeline.after(10 * Time.minute) { [self] in
            guard tunnelCount == tunnels else { return }
            inspector.referee.count(.lateStarts)
            if card.state == .running { inspector.referee.fail("still runs a card that began after its match") }
        }
    }

    private func noteReport() { if handset.isOnline { inspector.noteReport(to: backend.node) } }

    /// The server's mistake lasts as long as the match, or until the phone has a new name.
    private func excuseUnobserved(_ match: Int) { inspector.referee.grant(.unobserved, for: match, until: .at(.max)) }

    /// A swipe looks like the eight-hour limit once the card would have reached it.
    private func noteAppRuns() {
        for (match, time) in unobserved where timeline.now > time { excuseUnobserved(match) }
        if hasFormerName { inspector.starts.forget() }
        (unobserved, hasFormerName) = ([:], hasFormerName && !handset.isOnline)
        if handset.isOnline, person.user != nil { unlinked = nil }
    }

    func perform(_ action: PhoneAction) async {
        if action != .signOutByBackend { mergedCards = [] }
        switch action {
        case .goOffline(let minutes, let opens): goOffline(for: minutes * Time.minute, opensAfterwards: opens)
        case .open: open()
        case .terminate:
            if app.process?.isAwake == true { inspector.disturb(isChoice: false) }
            app.terminate()
        case .follow, .unfollow, .mute, .restart: if person.user != nil { choose(action) }
        case .swipe(let name): swipe(name)
        case .switchActivities(let isOn, let opens): switchActivities(on: isOn, opensAfterwards: opens)
        case .allow where !handset.isAllowed:
            if !handset.cards.isEmpty { inspector.disturb(isChoice: false) }
            handset.allow()
        case .rotateStartToken where handset.isOnline:
            inspector.disturb(isChoice: false)
            handset.rotateStartToken()
        case .rotateUpdateTokens where handset.isOnline:
            inspector.alerts.release(nil)
            for match in backend.matches { match.changedAt = timeline.now }
            handset.rotateUpdateTokens()
        case .reinstall(let user, let keepsTokens): reinstall(for: user, keepsTokens: keepsTokens)
        case .updateApp(let losesCards): updateApp(losesCards: losesCards)
        case .signOut where person.user?.isEmpty == false: await signOut()
        case .signIn(let user) where user != person.user: await signIn(user)
        case .signInByBackend(let user) where person.user ?? user != user: signInByBackend(user)
        case .signOutByBackend where person.user?.isEmpty == false: await signOutByBackend()
        default: break
        }
    }

    private func open() {
        let reports = app.process?.backsOffInForeground != true
        app.open()
        noteAppRuns()
        if reports { noteReport() }
    }

    func goOnline() {
        handset.isOnline = true
        onOnline()
    }

    private func goOffline(for duration: Int64, opensAfterwards: Bool) {
        guard handset.isOnline else { return }
        inspector.disturb(isChoice: false)
        handset.isOnline = false
        tunnelCount += 1
        timeline.after(duration) { [self] in
            guard !handset.isOnline else { return }
            goOnline()
            if opensAfterwards { timeline.after(timeline.draw(0...60_000)) { [self] in open() } }
        }
    }

    private func choose(_ action: PhoneAction) {
        let kit = app.open()
        switch action {
        case .follow(let topic):
            kit?.follow(topic)
            person.follow(topic)
        case .unfollow(let topic, let endsCards) where person.topics.contains(topic):
            kit?.unfollow(topic, endingCards: endsCards)
            inspector.starts.noteUnfollow()
            person.unfollow(topic, endingCards: endsCards, backend.matches)
        case .mute(let topic, let isMuted):
            kit?.setMuted(isMuted, topic: topic)
            if isMuted { person.mutes.insert(topic) } else { person.mutes.remove(topic) }
        case .restart(let name):
            guard let match = backend.running(name), person.swiped.contains(match.number) else { break }
            kit?.restart(name)
            person.restart(match.number)
        default: break
        }
        inspector.disturb(isChoice: true)
        for match in backend.matches { person.noteDue(match, at: timeline.now) }
        backend.noteAudienceChange()
        open()
    }

    private func swipe(_ name: String) {
        guard let match = backend.running(name), let card = handset.runningCards(of: match.number).first else { return }
        // The story does not say what a swipe means while a successor is on the screen or on its way.
        let isRestarting = backend.isRestarting(match, for: person, shownSince: card.startedAt)
        let isClear = handset.runningCards(of: match.number).count == 1 && !isRestarting
        inspector.disturb(isChoice: true)
        handset.remove(card)
        person.swipe(match.number)
        if !isClear || app.hasNewSession { person.leaveOpen(match.number) }
        unobserved[match.number] = card.startedAt + 470 * Time.minute
        // A card that the app has never seen looks like a start that never arrived.
        if card.seenAt == nil { excuseUnobserved(match.number) }
        if app.process?.isAwake == true { noteAppRuns() }
    }

    private func switchActivities(on isOn: Bool, opensAfterwards: Bool) {
        guard isOn != handset.isEnabled else { return }
        // Cards that went with the switch look swiped if it is on again, and swiped ones the reverse if it is off.
        for match in unobserved.keys { excuseUnobserved(match) }
        for card in handset.cards where card.state == .running {
            unobserved[card.run] = timeline.now + 1_000 * Time.hour
        }
        inspector.disturb(isChoice: true)
        person.isEnabled = isOn
        handset.setEnabled(isOn)
        app.process?.hearSettings()
        if opensAfterwards { open() }
    }

    /// A swipe that the old build has not seen may be undone.
    private func updateApp(losesCards: Bool) {
        inspector.disturb(isChoice: true)
        app.update()
        for match in unobserved.keys { person.leaveOpen(match) }
        for card in handset.cards where losesCards { handset.remove(card) }
        open()
    }

    // MARK: Accounts

    func wipe() {
        inspector.disturb(isChoice: true)
        person.signOut()
        inspector.alerts.forget()
        unlinked = nil
        replaceApp(keepsTokens: false)
    }

    private func reinstall(for user: String, keepsTokens: Bool) {
        // Choices that the old installation has not sent go with it.
        let keepsTokens = keepsTokens && person.knownSince != nil
        let former = person.user.map { (user: $0, topics: person.topics, mutes: person.mutes) }
        inspector.disturb(isChoice: true)
        unlinked = nil
        if !keepsTokens || person.user != user && person.user != "" {
            person.signOut()
            inspector.alerts.forget()
        }
        replaceApp(keepsTokens: keepsTokens)
        if person.user != user { noteSignIn(user) }
        if keepsTokens, former?.user != user { unlinked = former }
        // Until the new installation reports, the server starts the former user's cards on these tokens.
        if unlinked?.user.isEmpty == false { inspector.alerts.heardForFormerUser = [] }
        app.signIn(user)
        open()
    }

    private func replaceApp(keepsTokens: Bool) {
        app.reinstall(keepsTokens: keepsTokens)
        unobserved = [:]
        person.reinstall()
        inspector.starts.forget()
        if !keepsTokens { inspector.referee.withdraw([.unobserved]) }
    }

    private func signOut() async {
        let cards = handset.cards
        inspector.disturb(isChoice: true)
        person.signOut()
        open()
        await app.signOut()
        if let card = cards.first(where: { $0.state != .dismissed }) {
            inspector.referee.fail(
                "keeps its \(card.state) card of \(backend.matches[card.run - 1].name) after a sign-out")
        }
    }

    private func signIn(_ user: String) async {
        if person.user?.isEmpty == false { await signOut() }
        noteSignIn(user)
        app.signIn(user)
        open()
    }

    private func noteSignIn(_ user: String) {
        inspector.noteSignIn(user)
        hasFormerName = hasFormerName || !handset.isOnline
        person.signIn(user)
        // The server never hears of a session that began and ended offline, so it sees a plain reinstall.
        if let unlinked, [user, ""].contains(unlinked.user) {
            for topic in unlinked.topics { person.follow(topic) }
            person.mutes = unlinked.mutes
        }
        inspector.disturb(isChoice: true)
    }

    /// The backend has the tokens that the app has reported, so the phone must be up to date.
    private func signInByBackend(_ user: String) {
        guard person.settledSince != nil, backend.node.isUp else { return }
        let (isGuest, owner) = (person.user == "", #""user":"\#(user)","device":"\#(device)""#)
        inspector.disturb(isChoice: true)
        noteSignIn(user)
        app.replaceSession(with: user)
        for card in tokenCards {
            let label = #""instance":\#(card.label?.instance ?? 1),"generation":\#(card.label?.generation ?? 0)"#
            backend.post(
                "activities/\(backend.matches[card.run - 1].name)/tokens",
                #"{\#(owner),"token":"\#(card.token ?? "")",\#(label)}"#)
        }
        (mergedCards, hasFormerName) = (tokenCards, hasFormerName || !isGuest)
        guard isGuest else { return }
        let type = #""attributes_type":"StoryAttributes""#
        backend.post("devices/tokens", #"{\#(owner),"kind":"start","token":"\#(handset.startToken)",\#(type)}"#)
        backend.post("devices/tokens", #"{\#(owner),"kind":"ordinary","token":"\#(handset.ordinaryToken)"}"#)
    }

    /// The cards with a token must go before the app hears of the sign-out.
    private func signOutByBackend() async {
        guard handset.isOnline, backend.node.isUp else { return }
        let cards = tokenCards.filter { card in person.settledSince != nil || mergedCards.contains { $0 === card } }
        inspector.disturb(isChoice: true)
        backend.post("devices/remove", #"{"user":"\#(person.user ?? "")","device":"\#(device)","end":true}"#)
        await timeline.run(for: 10 * Time.second)
        if let card = cards.first(where: { $0.state == .running }) {
            inspector.referee.fail(
                "keeps its card of \(backend.matches[card.run - 1].name) after the backend's sign-out")
        }
        await signOut()
    }

    /// The running cards whose tokens the server has had time to get.
    private var tokenCards: [Handset.Card] {
        handset.cards.filter {
            $0.state == .running && $0.token != nil && timeline.now > $0.startedAt + Person.settlingTime
                && backend.matches[$0.run - 1].isOpen(at: timeline.now)
                && backend.matches[$0.run - 1].isCalm(at: timeline.now)
        }
    }
}
