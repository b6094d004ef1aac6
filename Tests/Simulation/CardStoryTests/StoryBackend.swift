import CarillonAPI
import Foundation

/// Carries out a backend's steps over the HTTP API, and keeps its matches.
@MainActor final class StoryBackend {
    private struct Count: Decodable { let devices: Int }

    /// Takes the place of an erased user.
    static let nobody = Audience.user("nobody")

    let node: StoryNode
    var holders: [any PhoneHolder] = []
    var turnsStale = true
    private(set) var matches: [Match] = []
    private let timeline: Timeline
    /// Takes the place of the events, if the backend polls.
    private let poller: StoryPoller?
    private var lastEvent = 0
    /// When a user's card of a match was last restarted.
    private var restarts: [String: Int64] = [:]
    /// The activities that an erasure may have removed, and that the backend leaves alone.
    private var abandoned: Set<String> = []
    private(set) var erasureCount = 0
    /// How many timeline entries have been due.
    private(set) var entryCount = 0
    private var retriedEventCount = 0

    init(_ timeline: Timeline, _ node: StoryNode, traits: Set<Story.Trait>) {
        (self.timeline, self.node) = (timeline, node)
        poller = traits.contains(.polling) ? StoryPoller(timeline, node, traits) : nil
    }

    var isAnswered: Bool { poller?.openCount ?? 0 == 0 }
    var retryCount: Int { poller?.repeatCount ?? retriedEventCount }

    func running(_ name: String) -> Match? {
        open(name).flatMap { $0.firstDueAt <= timeline.now && !$0.hasTimer(near: timeline.now) ? $0 : nil }
    }

    private func open(_ name: String) -> Match? { matches.last { $0.name == name && $0.isOpen(at: timeline.now) } }

    /// Whether the new card of a restart may not have reached the phone yet.
    func isRestarting(_ match: Match, for person: Person, shownSince: Int64) -> Bool {
        guard let time = restarts["\(match.number) \(person.user ?? "")"] else { return false }
        // On a full phone or after a crash, the card from before the restart stays until the app runs.
        return person.settledSince == nil || timeline.now < time + Person.settlingTime || shownSince < time
    }

    /// Someone who follows within moments of a start counts as waiting for it.
    func noteAudienceChange() {
        for start in matches.flatMap(\.starts) where (0...3 * Time.second).contains(timeline.now - start.dueAt) {
            for holder in holders { holder.inspector.alerts.noteDue(start) }
        }
    }

    func perform(_ action: BackendAction, on name: String) {
        guard node.isUp, !abandoned.contains(name),
            matches.last(where: { $0.name == name })?.hasTimer(near: timeline.now) != true
        else { return }
        if case .start(let audience, let minutes, let fallback) = action {
            // All cards of a run have one `start_at_ms`.
            if minutes > 0, let poller, !poller.traits.contains(.startTimes) || open(name) != nil { return }
            return start(name, for: audience, in: minutes * Time.minute, fallback: fallback)
        }
        if case .replace(let audience, let plan) = action { return replace(name, for: audience, plan) }
        if action == .retry { return retryPreviousRun(of: name) }
        guard let match = open(name) else { return }
        let isScheduled = match.firstDueAt > timeline.now
        switch action {
        case .move(let minutes) where isScheduled:
            let time = timeline.now + minutes * Time.minute
            for index in match.starts.indices { match.starts[index].dueAt = time }
            poller?.move(match) ?? post(match, "schedule/move", #"{"not_before_ms":\#(time)}"#)
            watch(match)
        case .cancel where isScheduled:
            poller?.publish("end", to: match, .quiet, title: "") ?? post(match, "schedule/cancel", "{}")
            (match.isOver, match.isCancelled) = (true, true)
        case .update(let alerting): publish("update", to: match, alerting)
        case .plan(let plan) where !isScheduled: publish("update", to: match, .quiet, entries: adopt(plan, for: match))
        case .replan where !match.pastEntries.isEmpty:
            publish(
                "update", to: match, .alert, entries: (match.pastEntries + match.entries).map { $0.json(in: match) })
        case .updateHourly(let hours):
            for hour in 1...hours {
                timeline.after(hour * Time.hour) { [self] in perform(.update(.quiet), on: name) }
            }
        case .end(let alerting):
            publish("end", to: match, alerting)
            (match.isOver, match.entries) = (true, [])
        case .endCard(let user) where !isScheduled: control("end", of: match, for: user)
        case .restartCard(let user) where !isScheduled: control("restart", of: match, for: user)
        default: break
        }
    }

    /// The guarantee covers a name's last 16 events, and for 20 hours its starts, until the name is forgotten.
    private func retryPreviousRun(of name: String) {
        let runs = matches.filter { $0.name == name }.suffix(2)
        guard runs.count == 2, let previous = runs.first, let running = open(name), running.requests.count < 16,
            timeline.now - previous.lastRequestAt < 11 * Time.hour
        else { return }
        let isStartCovered = timeline.now - previous.firstDueAt < 19 * Time.hour
        for request in previous.requests.prefix(isStartCovered ? 1 : 0) + previous.requests.dropFirst().suffix(1) {
            retriedEventCount += 1
            post(request.path, request.body, header: ["idempotency-key": request.id]) { [timeline] in
                if !$0.text.contains(#""repeated":true"#) { timeline.fail("a retry for \(name) is taken as new") }
            }
        }
    }

    private func mayBeginRun(_ name: String) -> Bool {
        matches.last { $0.name == name }?.changedAt ?? 0 < timeline.now - Time.minute
    }

    private func replace(_ name: String, for audience: Audience, _ plan: Plan?) {
        guard mayBeginRun(name) else { return }
        let former = open(name)
        if let former { (former.isOver, former.isReplaced, former.entries) = (true, true, []) }
        start(name, for: audience, in: 0, fallback: true, replaces: true, plan)
        guard let former else { return }
        former.changedAt = timeline.now
        for holder in holders { holder.inspector.noteChange(of: former) }
    }

    private func start(
        _ name: String, for audience: Audience, in delay: Int64, fallback: Bool, replaces: Bool = false,
        _ plan: Plan? = nil
    ) {
        let running = open(name)
        guard running?.starts.contains(where: { $0.audience == audience || $0.dueAt > timeline.now }) != true,
            running != nil || mayBeginRun(name)
        else { return }
        let match = running ?? Match(number: matches.count + 1, name: name)
        lastEvent += 1
        if running == nil {
            matches.append(match)
            match.state = lastEvent
            match.turnsStale = turnsStale
        }
        let start = Match.Start(
            audience: audience, dueAt: timeline.now + delay, alert: "start \(match.number) \(lastEvent)",
            hasFallback: fallback)
        match.starts.append(start)
        // Another topic can mute or unmute the card.
        if running != nil { for holder in holders { holder.inspector.noteChange(of: match) } }
        let payload =
            #"{"aps":{"event":"start","attributes-type":"StoryAttributes","attributes":{"run":\#(match.number)},"#
            + #""content-state":{"number":\#(match.state)},"alert":{"title":"\#(start.alert)","body":"Now"}}}"#
        var options = (delay > 0 ? "&not_before_ms=\(start.dueAt)" : "") + (replaces ? "&replace=true" : "")
        if !turnsStale { options += "&stale_after_s=0" }
        let body = wrap(payload, entries: plan.map { adopt($0, for: match) })
        watch(match)
        if let poller { return poller.start(match) }
        let mayConflict = running != nil && mayBeRefused(start, of: match)
        post(
            match, "events?\(audience.field)=\(audience.name)&fallback=\(fallback)\(options)", body,
            mayConflict: mayConflict
        ) {
            [timeline] response in
            guard response.status != 409 else { return _ = match.starts.removeLast() }
            // A start that is scheduled for a running match counts only once it is due, and an erasure may drop it.
            if delay == 0 || running == nil { match.lastEventAt = timeline.now }
        }
    }

    /// A further start for a user is refused if it adds none of the user's devices.
    private func mayBeRefused(_ start: Match.Start, of match: Match) -> Bool {
        let others = Set(match.starts.map(\.audience)).subtracting([start.audience])
        return !start.audience.isTopic
            && knownPhones(of: start.audience.name).allSatisfy {
                !others.isDisjoint(with: $0.person.pastAudiences) || $0.inspector.starts.hasStarted(match)
            }
    }

    /// The user's phones that the server must know.
    private func knownPhones(of user: String) -> [any PhoneHolder] {
        holders.filter { $0.person.user == user && $0.person.knownSince != nil }
    }

    private func watch(_ match: Match) {
        for time in Set(match.starts.map(\.dueAt)).sorted() where time >= timeline.now {
            timeline.after(time - timeline.now) { [self] in
                for start in match.starts where start.dueAt == time {
                    for holder in holders {
                        holder.person.noteDue(match, at: time)
                        holder.inspector.starts.allowOne(of: match)
                        holder.inspector.alerts.noteDue(start)
                        if match.starts.count == 1 { holder.inspector.alerts.expect(start, of: match, among: matches) }
                    }
                }
            }
        }
    }

    /// Makes the plan the match's timeline, and returns the entries as JSON.
    private func adopt(_ plan: Plan?, for match: Match) -> [String] {
        (match.entries, match.pastEntries) = (plan?.entries(from: timeline.now, after: lastEvent) ?? [], [])
        lastEvent += match.entries.count
        for entry in match.entries {
            match.withheld.insert(entry.number)
            timeline.after(entry.at - timeline.now) { [self] in
                if match.entries.first?.number == entry.number { noteDue(entry, of: match) }
            }
        }
        return match.entries.map { $0.json(in: match) }
    }

    /// The phones must now behave as if the backend had published the entry, even while a node is down.
    private func noteDue(_ entry: Plan.Entry, of match: Match) {
        timeline.trace("\(entry.title(in: match)) is due")
        (match.lastEventAt, entryCount) = (timeline.now, entryCount + 1)
        match.pastEntries.append(match.entries.removeFirst())
        match.withheld.remove(entry.number)
        expect(entry.title(in: match), entry.event, of: match, entry.alerting)
        (match.lastEntryAt, match.changedAt, match.isOver) = (timeline.now, timeline.now, entry.isEnd)
        if entry.hasState { match.state = entry.number }
        timeline.after(Person.settlingTime + Time.second) { [self] in
            for holder in holders where node.isUp { holder.inspector.checkScreen(matches) { nil } }
        }
    }

    private func wrap(_ payload: String, entries: [String]?) -> String {
        entries.map { #"{"payload":\#(payload),"timeline":[\#($0.joined(separator: ","))]}"# } ?? payload
    }

    private func expect(_ title: String, _ event: String, of match: Match, _ alerting: Alerting) {
        let (fallback, isScheduled) = (alerting == .alertWithFallback, match.firstDueAt > timeline.now)
        for holder in holders {
            guard alerting != .quiet else { continue }
            holder.inspector.alerts.release(match)
            guard !isScheduled || event == "end" else { continue }
            holder.inspector.alerts.expect(
                title, of: match, among: matches, fallback: fallback, isEarlyEnd: isScheduled)
        }
    }

    private func publish(_ event: String, to match: Match, _ alerting: Alerting, entries: [String]? = nil) {
        lastEvent += 1
        let title = "\(event) \(match.number) \(lastEvent)"
        expect(title, event, of: match, alerting)
        let alert = alerting == .quiet ? "" : #","alert":{"title":"\#(title)","body":"Now"}"#
        (match.state, match.lastEventAt) = (lastEvent, timeline.now)
        match.updatedAt = timeline.now
        if let poller { return poller.publish(event, to: match, alerting, title: title) }
        let payload = #"{"aps":{"event":"\#(event)","content-state":{"number":\#(lastEvent)}\#(alert)}}"#
        let options: String = turnsStale || event == "end" ? "" : "&stale_after_s=0"
        post(match, "events?fallback=\(alerting == .alertWithFallback)\(options)", wrap(payload, entries: entries))
    }

    private func control(_ action: String, of match: Match, for user: String) {
        lastEvent += 1
        let known = knownPhones(of: user).count {
            !match.audiences(dueBy: timeline.now).isDisjoint(with: $0.person.audiences)
        }
        if action == "restart" {
            match.endedFor[user] = nil
            restarts["\(match.number) \(user)"] = timeline.now
            match.restartedAt = timeline.now
        } else {
            match.endedFor[user] = known > 0 || match.endedFor[user] == true
        }
        for holder in holders where holder.person.possibleAudiences.contains(.user(user)) {
            holder.inspector.noteChange(of: match)
            if action == "restart" { holder.person.restart(match.number) }
            if holder.person.knownSince == nil { holder.person.leaveOpen(match.number) }
            // Only the app can end a card on a channel.
            if handsetHasChannel(holder, match) { holder.inspector.disturb(isChoice: false) }
        }
        post(match, "cards/\(action)", #"{"user":"\#(user)"}"#) { [timeline] response in
            let count = (try? JSONDecoder().decode(Count.self, from: Data(response.body)))?.devices ?? 0
            if count < known { timeline.fail("the \(action) of \(match.name) counts \(count) of \(known) devices") }
        }
    }

    /// Afterwards no row may name the user, or an installation that only the user has had, before as a guest.
    func erase(_ user: String) async {
        guard node.isUp else { return }
        let own = holders.filter { $0.person.possibleAudiences.contains(.user(user)) }
        let devices = own.filter { $0.person.knownSince != nil && [[user], ["", user]].contains($0.person.sessions) }
            .map(\.device)
        for holder in own { holder.wipe() }
        poller?.dropRepeats()
        // What arrives after the erasure is stored as usual.
        await timeline.run(for: Time.second)
        post("users/erase", #"{"user":"\#(user)"}"#)
        for match in matches {
            match.endedFor[user] = nil
            for index in match.starts.indices where match.starts[index].audience == .user(user) {
                match.starts[index].audience = Self.nobody
                match.starts[index].isDropped = match.starts[index].dueAt > timeline.now
            }
            if match.starts.allSatisfy({ $0.audience == Self.nobody }),
                match === matches.last(where: { $0.name == match.name })
            {
                abandoned.insert(match.name)
                for run in matches where run.name == match.name && run !== match {
                    let tokenless = holders.filter { $0.screen.runningCards(of: run).contains { $0.link == .missing } }
                    run.forgottenPhones.formUnion(tokenless.map(\.screen.index))
                }
            }
        }
        await timeline.run(for: 2 * Time.minute)
        erasureCount += 1
        for text in [user] + devices {
            let kinds = node.kindsOfRows(containing: text).sorted()
            if !kinds.isEmpty { timeline.fail("the erasure of \(user) leaves \(text) in the rows \(kinds)") }
        }
    }

    private func handsetHasChannel(_ holder: any PhoneHolder, _ match: Match) -> Bool {
        holder.screen.usesChannels && match.starts.contains(where: \.audience.isTopic)
    }

    private func post(
        _ match: Match, _ path: String, _ body: String, mayConflict: Bool = false, then: ((HTTPResponse) -> Void)? = nil
    ) {
        match.changedAt = timeline.now
        let request = Match.Request(path: "activities/\(match.name)/\(path)", body: body, id: "e\(lastEvent)")
        if path.hasPrefix("events") {
            match.requests.append(request)
            match.lastRequestAt = timeline.now
        }
        post(request.path, body, header: ["idempotency-key": request.id], mayConflict: mayConflict, then: then)
    }

    func post(
        _ path: String, _ body: String, header: [String: String] = [:], mayConflict: Bool = false,
        then: ((HTTPResponse) -> Void)? = nil
    ) {
        let request = HTTPRequest(
            method: "POST", target: "/v1/apps/\(StoryNode.app)/\(path)", header: header, body: Array(body.utf8))
        node.serve(request) { [timeline] response in
            timeline.trace("backend \(path) \(body) -> \(response.status) \(response.text)")
            if response.status >= 300, response.status != 409 || !mayConflict {
                timeline.fail("\(path) is refused: \(response.text)")
            }
            then?(response)
        }
    }
}
