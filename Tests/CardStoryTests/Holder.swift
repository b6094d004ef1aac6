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
    /// The matches whose cards went without the app running since, and when those cards began.
    private var unobserved: [Int: Int64] = [:]

    init(_ timeline: Timeline, _ handset: Handset, _ node: StoryNode, _ backend: StoryBackend) {
        (self.timeline, self.handset, self.backend) = (timeline, handset, backend)
        inspector = Inspector(timeline, handset, person)
        app = StoryApp(timeline, handset, node)
        handset.onEvent = { [weak self] in self?.hear($0) }
        app.onReport = { [weak self] in self?.noteReport() }
    }

    var screen: any Screen { handset }

    func close() { app.terminate() }

    private func hear(_ event: Handset.Event) {
        app.process?.hear(event)
        switch event {
        case .card: break
        case .started, .newToken:
            timeline.after(timeline.draw(10...500)) { [self] in
                app.wake()
                noteAppRuns()
            }
        case .alert(let push): if let match = backend.match(of: push) { inspector.checkAlert(push, of: match) }
        // After three repeats in a row, the next needs a report 15 minutes later.
        case .droppedStart(let run, let excuse): inspector.excuse(run, excuse, for: 15 * Time.minute)
        }
    }

    /// The phone must be right a moment later, unless something disturbs it meanwhile.
    private func noteReport() {
        guard handset.isOnline, backend.node.isUp else { return }
        let (revision, time, crashes) = (person.revision, timeline.now, backend.node.crashCount)
        timeline.after(Person.settlingTime) { [self] in
            guard person.revision == revision else { return }
            guard backend.node.crashCount == crashes else { return }
            person.settle(at: timeline.now)
            inspector.noteSettled(reportedAt: time)
            inspector.hasMissedFailover = false
        }
    }

    /// A swipe looks like the eight-hour limit once the card would have reached it.
    private func noteAppRuns() {
        for (match, startedAt) in unobserved where timeline.now > startedAt + Handset.lifetime - 10 * Time.minute {
            inspector.excuse(match, .unobserved, for: 1_000 * Time.hour)
        }
        unobserved = [:]
    }

    func perform(_ action: PhoneAction) async {
        switch action {
        case .goOffline(let minutes, let opens): goOffline(for: minutes * Time.minute, opensAfterwards: opens)
        case .open: open()
        case .terminate:
            if app.process?.isAwake == true { disturb(isChoice: false) }
            app.terminate()
        case .follow, .unfollow, .mute, .restart: if person.user != nil { choose(action) }
        case .swipe(let name): swipe(name)
        case .switchActivities(let isOn, let opens): switchActivities(on: isOn, opensAfterwards: opens)
        case .allow where !handset.isAllowed:
            if !handset.cards.isEmpty { disturb(isChoice: false) }
            handset.allow()
        case .rotateStartToken where handset.isOnline:
            disturb(isChoice: false)
            handset.rotateStartToken()
        case .rotateUpdateTokens where handset.isOnline:
            inspector.releaseAlerts()
            for match in backend.matches { match.changedAt = timeline.now }
            handset.rotateUpdateTokens()
        case .reinstall(let user, let keepsTokens): reinstall(for: user, keepsTokens: keepsTokens)
        case .signOut where person.user?.isEmpty == false: await signOut()
        case .signIn(let user) where user != person.user: await signIn(user)
        default: break
        }
    }

    private func disturb(isChoice: Bool) {
        person.disturb(isChoice: isChoice)
        inspector.releaseAlerts()
    }

    private func open() {
        app.open()
        noteAppRuns()
        noteReport()
    }

    func goOnline() {
        handset.isOnline = true
        onOnline()
    }

    private func goOffline(for duration: Int64, opensAfterwards: Bool) {
        guard handset.isOnline else { return }
        disturb(isChoice: false)
        handset.isOnline = false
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
        disturb(isChoice: true)
        for match in backend.matches { person.noteDue(match, at: timeline.now) }
        backend.noteAudienceChange()
        open()
    }

    private func swipe(_ name: String) {
        guard let match = backend.running(name), let card = handset.runningCards(of: match.number).first else { return }
        // The story does not say what a swipe means while a successor is on the screen or on its way.
        let isClear = handset.runningCards(of: match.number).count == 1 && !backend.isRestarting(match, for: person)
        disturb(isChoice: true)
        handset.remove(card)
        person.swipe(match.number)
        if !isClear { person.leaveOpen(match.number) }
        unobserved[match.number] = card.startedAt
        if app.process?.isAwake == true { noteAppRuns() }
    }

    private func switchActivities(on isOn: Bool, opensAfterwards: Bool) {
        guard isOn != handset.isEnabled else { return }
        // Cards that went with the switch look swiped if it is on again, and swiped ones the reverse if it is off.
        for match in unobserved.keys { inspector.excuse(match, .unobserved, for: 1_000 * Time.hour) }
        for card in handset.cards where card.state == .running {
            unobserved[card.run] = timeline.now + 1_000 * Time.hour
        }
        disturb(isChoice: true)
        person.isEnabled = isOn
        handset.setEnabled(isOn)
        app.process?.hearSettings()
        if opensAfterwards { open() }
    }

    private func reinstall(for user: String, keepsTokens: Bool) {
        // Choices that the old installation has not sent go with it.
        let keepsTokens = keepsTokens && person.knownSince != nil
        disturb(isChoice: true)
        let isSamePerson = keepsTokens && (person.user == user || person.user == "")
        app.reinstall(keepsTokens: keepsTokens)
        (unobserved, person.isEnabled) = ([:], true)
        person.forgetSwipes()
        if !isSamePerson {
            person.signOut()
            inspector.forgetAlerts()
        }
        if person.user != user { noteSignIn(user) }
        app.signIn(user)
        open()
    }

    private func signOut() async {
        disturb(isChoice: true)
        person.signOut()
        open()
        await app.signOut()
    }

    private func signIn(_ user: String) async {
        if person.user?.isEmpty == false { await signOut() }
        noteSignIn(user)
        app.signIn(user)
        open()
    }

    private func noteSignIn(_ user: String) {
        let former = person.possibleAudiences.filter { !$0.isTopic && $0 != .user("") }
        if former != [.user(user)] { inspector.forgetAlerts() }
        inspector.forgetStarts()
        person.signIn(user)
        disturb(isChoice: true)
    }
}
