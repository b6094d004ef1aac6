import CarillonDelivery
import CarillonKit
import CarillonSimulatedFCM
import Foundation

/// Someone with an Android phone, and FCM's way to it: that delays, reorders and repeats messages, and discards all
/// stored ones when there are too many.
@MainActor final class AndroidHolder: PhoneHolder, Screen {
    /// FCM's limit is 100, which few stories would reach.
    private static let storedMax = 6

    let index: Int
    let person = Person()
    let usesChannels = false
    let isFull = false
    private(set) lazy var inspector = Inspector(timeline, self, person, nodeCount: nodeCount)
    private let nodeCount: Int
    private let timeline: Timeline
    private let app: AndroidApp
    private let backend: StoryBackend
    private var stored: [(data: [String: String], push: Push)] = []
    private var hasLostMessages = false
    /// When each match's card appeared, and the accepted messages by their alerts.
    private var shownSince: [Int: Int64] = [:]
    private var pushes: [String: Push] = [:]
    /// When each match's latest start arrived.
    private var startedAt: [Int: Int64] = [:]
    private var alertCount = 0
    /// Whether starts still go to the former user, because the phone was offline at the sign-in.
    private var hasFormerName = false

    init(_ timeline: Timeline, _ story: Story, index: Int, _ backend: StoryBackend) {
        (self.timeline, self.index, self.backend, nodeCount) = (timeline, index, backend, story.nodeCount)
        app = AndroidApp(timeline, story, index: index, backend.node)
        app.onReport = { [weak self] in self?.noteReport() }
        app.onChange = { [weak self] in self?.look() }
    }

    var screen: any Screen { self }
    var startToken: String { app.token }
    var device: String { app.device }
    var isOnline: Bool { app.isOnline }

    func close() { app.isOnline = false }

    func mayHaveCleared(_ match: Int) -> Bool { true }

    var shownCards: [ShownCard] {
        app.phone.shade(at: timeline.now).compactMap { card in
            guard app.isEnabled, let run = Self.number(in: card.attributes), let number = Self.number(in: card.state)
            else { return nil }
            let since = shownSince[run] ?? timeline.now
            return ShownCard(
                id: card.activity, match: run, number: number, stage: card.isOngoing ? .running : .ended, link: .token,
                address: app.token, startedAt: since, seenAt: since)
        }
    }

    /// The attributes and the state of a story each have one number.
    private static func number(in json: String) -> Int? {
        Int(String(decoding: json.utf8.drop { $0 < 48 || $0 > 57 }.prefix { $0 >= 48 && $0 <= 57 }, as: UTF8.self))
    }

    private static func title(of alert: String) -> String? {
        try? JSONDecoder().decode(Push.Content.Alert.self, from: Data(alert.utf8)).title
    }

    // MARK: FCM

    /// Returns false if the message is for no token that this phone has now.
    func receive(_ item: PushItem, for destination: Destination) -> Bool {
        guard destination.withFCMToken({ $0.elementsEqual(app.token.utf8) }) else { return false }
        let message = FCMMessage(item, nowSeconds: timeline.now / 1_000)
        let data = Dictionary(uniqueKeysWithValues: message?.data.map { ($0.key, $0.value) } ?? [])
        timeline.trace("FCM gets \(app.token) ttl \(message?.ttlSeconds ?? 0) \(data.sorted { $0.key < $1.key })")
        let push = push(data, ttl: message?.ttlSeconds ?? 0)
        if let alert = push.alert { pushes[alert] = push }
        inspector.checkAccepted(push, among: backend.matches)
        for _ in 0..<(timeline.draw(0...9) == 0 ? 2 : 1) { deliver(data, push) }
        return true
    }

    /// The message as the inspector reads pushes.
    private func push(_ data: [String: String], ttl: Int64) -> Push {
        let generation = UInt16(data["generation"] ?? "") ?? 0
        let card = #"{"activity":"","instance":1,"generation":\#(generation),"channel":false}"#
        let attributes = data["attributes"].map { $0.dropLast() + #","carillon":\#(card)}"# } ?? "null"
        let json =
            #"{"event":"\#(data["carillon"] ?? "")","alert":\#(data["alert"] ?? "null"),"attributes":\#(attributes),"#
            + #""stale-date":\#(data["stale_date"] ?? "null")}"#
        guard let content = try? JSONDecoder().decode(Push.Content.self, from: Data(json.utf8)) else {
            preconditionFailure("an FCM message cannot be decoded: \(json)")
        }
        return Push(
            address: app.token, content: content, priority: 10, acceptedAt: timeline.now,
            expiresAt: timeline.now + ttl * 1_000)
    }

    private func deliver(_ data: [String: String], _ push: Push) {
        timeline.after(timeline.drawPushDelay()) { [self] in
            guard push.address == app.token else { return }
            guard !app.isOnline else {
                app.receive(data)
                guard push.content.event == "start", let run = push.content.attributes?.run else { return }
                startedAt[run] = timeline.now
                return inspector.starts.noteArrival(of: run)
            }
            stored = stored.filter { $0.push.expiresAt > timeline.now } + [(data, push)]
            if stored.count > Self.storedMax { (stored, hasLostMessages) = ([], true) }
        }
    }

    private func look() {
        let runs = shownCards.map(\.match)
        shownSince = Dictionary(runs.map { ($0, shownSince[$0] ?? timeline.now) }) { first, _ in first }
        for alert in app.phone.alerts.dropFirst(alertCount) where app.isEnabled {
            guard let push = pushes[Self.title(of: alert.alert) ?? ""],
                let match = backend.matches.match(of: push)
            else { continue }
            inspector.alerts.checkSound(push, of: match)
        }
        alertCount = app.phone.alerts.count
    }

    private func noteReport() {
        inspector.starts.noteList(runningCount: 0)
        if app.isOnline { inspector.noteReport(to: backend.node) }
    }

    // MARK: Steps

    func goOnline() {
        app.isOnline = true
        if hasFormerName { inspector.starts.forget() }
        hasFormerName = false
        for (data, push) in stored where push.expiresAt > timeline.now { deliver(data, push) }
        if hasLostMessages { app.refresh() } else { app.resume() }
        (stored, hasLostMessages) = ([], false)
    }

    func perform(_ action: PhoneAction) async {
        switch action {
        case .goOffline(let minutes, let opens) where app.isOnline:
            inspector.disturb(isChoice: false)
            app.isOnline = false
            timeline.after(minutes * Time.minute) { [self] in
                goOnline()
                if opens { timeline.after(timeline.draw(0...60_000)) { [self] in app.refresh() } }
            }
        case .open: app.refresh()
        case .follow, .unfollow, .mute, .restart: if person.user != nil { choose(action) }
        case .swipe(let name): swipe(name)
        case .switchActivities(let isOn, let opens) where isOn != app.isEnabled:
            inspector.disturb(isChoice: true)
            (person.isEnabled, app.isEnabled) = (isOn, isOn)
            look()
            if opens { app.refresh() }
        case .rotateStartToken where app.isOnline:
            inspector.disturb(isChoice: false)
            app.rotateToken()
        case .reinstall(let user, _):
            wipe()
            signIn(user)
        case .signOut, .signOutByBackend: if person.user?.isEmpty == false { signOut() }
        case .signIn(let user), .signInByBackend(let user):
            guard user != person.user else { break }
            if person.user?.isEmpty == false { signOut() }
            signIn(user)
        default: break
        }
        look()
    }

    func wipe() {
        inspector.disturb(isChoice: true)
        app.reinstall()
        (alertCount, stored) = (0, [])
        person.signOut()
        person.reinstall()
        inspector.alerts.forget()
    }

    private func choose(_ action: PhoneAction) {
        switch action {
        case .follow(let topic):
            app.update(#""add_topics":["\#(topic)"]"#)
            person.follow(topic)
        case .unfollow(let topic, let endsCards) where person.topics.contains(topic):
            app.update(#""\#(endsCards ? "end" : "remove")_topics":["\#(topic)"]"#)
            inspector.starts.noteUnfollow()
            person.unfollow(topic, endingCards: endsCards, backend.matches)
        case .mute(let topic, let isMuted):
            app.update(topic.map { #""\#(isMuted ? "" : "un")mute_topics":["\#($0)"]"# } ?? #""muted":\#(isMuted)"#)
            if isMuted { person.mutes.insert(topic) } else { person.mutes.remove(topic) }
        case .restart(let name):
            guard let match = backend.running(name), person.swiped.contains(match.number) else { break }
            app.restart(name)
            person.restart(match.number)
        default: break
        }
        inspector.disturb(isChoice: true)
        for match in backend.matches { person.noteDue(match, at: timeline.now) }
        backend.noteAudienceChange()
        app.refresh()
    }

    private func swipe(_ name: String) {
        guard let match = backend.running(name), !runningCards(of: match).isEmpty else { return }
        let isClear = !backend.isRestarting(match, for: person, shownSince: startedAt[match.number] ?? .max)
        inspector.disturb(isChoice: true)
        app.phone.swipe(name, at: timeline.now)
        person.swipe(match.number)
        if !isClear { person.leaveOpen(match.number) }
        app.list()
    }

    private func signOut() {
        inspector.disturb(isChoice: true)
        person.signOut()
        app.signOut(then: inspector.starts.forget)
    }

    private func signIn(_ user: String) {
        inspector.noteSignIn(user)
        hasFormerName = !app.isOnline
        person.signIn(user)
        inspector.disturb(isChoice: true)
        app.signIn(user)
        app.refresh()
    }
}
