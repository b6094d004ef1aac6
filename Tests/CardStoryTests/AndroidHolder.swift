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
    private(set) lazy var inspector = Inspector(timeline, self, person)
    private let timeline: Timeline
    private let app: AndroidApp
    private let backend: StoryBackend
    private var stored: [(data: [String: String], push: Push)] = []
    private var hasLostMessages = false
    /// When each match's card appeared, and the accepted messages by their alerts.
    private var shownSince: [Int: Int64] = [:]
    private var pushes: [String: Push] = [:]
    private var alertCount = 0

    init(_ timeline: Timeline, index: Int, _ node: StoryNode, _ backend: StoryBackend) {
        (self.timeline, self.index, self.backend) = (timeline, index, backend)
        app = AndroidApp(timeline, index: index, node)
        app.onReport = { [weak self] in self?.noteReport() }
        app.onChange = { [weak self] in self?.look() }
    }

    var screen: any Screen { self }
    var startToken: String { app.token }

    func close() { app.isOnline = false }

    func shownCards(of match: Int) -> [ShownCard] {
        shown.filter { $0.run == match }.map {
            ShownCard(number: $0.number, startedAt: shownSince[match] ?? timeline.now, getsUpdates: true)
        }
    }

    private var shown: [(run: Int, number: Int)] {
        app.phone.shade(at: timeline.now).filter { $0.isOngoing && app.isEnabled }.compactMap { card in
            guard let run = Self.field("run", in: card.attributes) as? Int,
                let number = Self.field("number", in: card.state) as? Int
            else { return nil }
            return (run, number)
        }
    }

    private static func field(_ name: String, in json: String) -> Any? {
        ((try? JSONSerialization.jsonObject(with: Data(json.utf8))) as? [String: Any])?[name]
    }

    // MARK: FCM

    /// Returns false if the message is for no token that this phone has now.
    func take(_ item: PushItem, for destination: Destination) -> Bool {
        guard destination.withFCMToken({ $0.elementsEqual(app.token.utf8) }) else { return false }
        let message = FCMMessage(item, nowSeconds: timeline.now / 1_000)
        let data = Dictionary(uniqueKeysWithValues: message?.data.map { ($0.key, $0.value) } ?? [])
        timeline.trace("FCM gets \(app.token) ttl \(message?.ttlSeconds ?? 0) \(data.sorted { $0.key < $1.key })")
        let push = push(data, ttl: message?.ttlSeconds ?? 0)
        if let alert = push.alert { pushes[alert] = push }
        inspector.checkAccepted(push, of: backend.match(of: push))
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
            address: app.token, content: content, acceptedAt: timeline.now, expiresAt: timeline.now + ttl * 1_000)
    }

    private func deliver(_ data: [String: String], _ push: Push) {
        timeline.after(timeline.draw(0...3) == 0 ? timeline.draw(500...3_000) : timeline.draw(20...200)) { [self] in
            guard push.address == app.token else { return }
            guard !app.isOnline else { return app.receive(data) }
            stored = stored.filter { $0.push.expiresAt > timeline.now } + [(data, push)]
            if stored.count > Self.storedMax { (stored, hasLostMessages) = ([], true) }
        }
    }

    private func look() {
        let runs = shown.map(\.run)
        shownSince = Dictionary(runs.map { ($0, shownSince[$0] ?? timeline.now) }) { first, _ in first }
        for alert in app.phone.alerts.dropFirst(alertCount) where app.isEnabled {
            guard let push = pushes[Self.field("title", in: alert.alert) as? String ?? ""],
                let match = backend.match(of: push)
            else { continue }
            inspector.checkAlert(push, of: match)
        }
        alertCount = app.phone.alerts.count
    }

    private func noteReport() {
        guard app.isOnline, backend.node.isUp else { return }
        let (revision, time, crashes) = (person.revision, timeline.now, backend.node.crashCount)
        timeline.after(Person.settlingTime) { [self] in
            guard person.revision == revision, backend.node.crashCount == crashes else { return }
            person.settle(at: timeline.now)
            inspector.noteSettled(reportedAt: time)
            inspector.hasMissedFailover = false
        }
    }

    // MARK: Steps

    func goOnline() {
        app.isOnline = true
        for (data, push) in stored where push.expiresAt > timeline.now { deliver(data, push) }
        if hasLostMessages { app.refresh() } else { app.resume() }
        (stored, hasLostMessages) = ([], false)
    }

    func perform(_ action: PhoneAction) async {
        switch action {
        case .goOffline(let minutes, let opens) where app.isOnline:
            disturb(isChoice: false)
            app.isOnline = false
            timeline.after(minutes * Time.minute) { [self] in
                goOnline()
                if opens { timeline.after(timeline.draw(0...60_000)) { [self] in app.refresh() } }
            }
        case .open: app.refresh()
        case .follow, .unfollow, .mute, .restart: if person.user != nil { choose(action) }
        case .swipe(let name): swipe(name)
        case .switchActivities(let isOn, let opens) where isOn != app.isEnabled:
            disturb(isChoice: true)
            (person.isEnabled, app.isEnabled) = (isOn, isOn)
            look()
            if opens { app.refresh() }
        case .rotateStartToken where app.isOnline:
            disturb(isChoice: false)
            app.rotateToken()
        case .reinstall(let user, _):
            app.reinstall()
            (person.isEnabled, alertCount, stored) = (true, 0, [])
            person.signOut()
            inspector.forgetAlerts()
            signIn(user)
        case .signOut where person.user?.isEmpty == false: signOut()
        case .signIn(let user) where user != person.user:
            if person.user?.isEmpty == false { signOut() }
            signIn(user)
        default: break
        }
        look()
    }

    private func disturb(isChoice: Bool) {
        person.disturb(isChoice: isChoice)
        inspector.releaseAlerts()
    }

    private func choose(_ action: PhoneAction) {
        switch action {
        case .follow(let topic):
            app.update(#""add_topics":["\#(topic)"]"#)
            person.follow(topic)
        case .unfollow(let topic, let endsCards) where person.topics.contains(topic):
            app.update(#""\#(endsCards ? "end" : "remove")_topics":["\#(topic)"]"#)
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
        disturb(isChoice: true)
        for match in backend.matches { person.noteDue(match, at: timeline.now) }
        backend.noteAudienceChange()
        app.refresh()
    }

    private func swipe(_ name: String) {
        guard let match = backend.running(name), !shownCards(of: match.number).isEmpty else { return }
        let isClear = !backend.isRestarting(match, for: person)
        disturb(isChoice: true)
        app.phone.swipe(name, at: timeline.now)
        person.swipe(match.number)
        if !isClear { person.leaveOpen(match.number) }
        app.list()
    }

    private func signOut() {
        disturb(isChoice: true)
        person.signOut()
        app.signOut()
    }

    private func signIn(_ user: String) {
        if person.possibleAudiences.filter({ !$0.isTopic && $0 != .user("") }) != [.user(user)] {
            inspector.forgetAlerts()
        }
        inspector.forgetStarts()
        person.signIn(user)
        disturb(isChoice: true)
        app.signIn(user)
        app.refresh()
    }
}
