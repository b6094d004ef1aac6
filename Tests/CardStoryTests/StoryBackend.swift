import CarillonAPI
import Foundation

/// Carries out a backend's steps over the HTTP API, and keeps its matches.
@MainActor final class StoryBackend {
    let node: StoryNode
    var holders: [any PhoneHolder] = []
    private(set) var matches: [Match] = []
    private let timeline: Timeline
    private var lastEvent = 0
    /// When a user's card of a match was last restarted.
    private var restarts: [String: Int64] = [:]

    init(_ timeline: Timeline, _ node: StoryNode) { (self.timeline, self.node) = (timeline, node) }

    func running(_ name: String) -> Match? {
        open(name).flatMap { $0.firstDueAt <= timeline.now && !$0.hasTimer(near: timeline.now) ? $0 : nil }
    }

    private func open(_ name: String) -> Match? { matches.last { $0.name == name && $0.isOpen(at: timeline.now) } }

    func match(of push: Push) -> Match? {
        let number = push.content.attributes?.run ?? push.alert.flatMap { Int($0.split(separator: " ")[1]) }
        return matches.first { $0.number == number }
    }

    /// Whether the new card of a restart may not have reached the phone yet.
    func isRestarting(_ match: Match, for person: Person) -> Bool {
        guard let time = restarts["\(match.number) \(person.user ?? "")"] else { return false }
        return person.settledSince == nil || timeline.now < time + Person.settlingTime
    }

    /// Someone who follows within moments of a start counts as waiting for it.
    func noteAudienceChange() {
        for start in matches.flatMap(\.starts) where (0...3 * Time.second).contains(timeline.now - start.dueAt) {
            for holder in holders { holder.inspector.noteDue(start) }
        }
    }

    func perform(_ action: BackendAction, on name: String) {
        guard node.isUp, matches.last(where: { $0.name == name })?.hasTimer(near: timeline.now) != true else { return }
        if case .start(let audience, let minutes, let fallback) = action {
            return start(name, for: audience, in: minutes * Time.minute, fallback: fallback)
        }
        guard let match = open(name) else { return }
        let isScheduled = match.firstDueAt > timeline.now
        switch action {
        case .move(let minutes) where isScheduled:
            let time = timeline.now + minutes * Time.minute
            post(match, "schedule/move", #"{"not_before_ms":\#(time)}"#)
            for index in match.starts.indices { match.starts[index].dueAt = time }
            watch(match)
        case .cancel where isScheduled:
            post(match, "schedule/cancel", "{}")
            match.isOver = true
        case .update(let alerting): publish("update", to: match, alerting)
        case .updateHourly(let hours):
            for hour in 1...hours {
                timeline.after(hour * Time.hour) { [self] in perform(.update(.quiet), on: name) }
            }
        case .end(let alerting):
            publish("end", to: match, alerting)
            match.isOver = true
        case .endCard(let user) where !isScheduled: control("end", of: match, for: user)
        case .restartCard(let user) where !isScheduled: control("restart", of: match, for: user)
        default: break
        }
    }

    private func start(_ name: String, for audience: Audience, in delay: Int64, fallback: Bool) {
        let running = open(name)
        guard running?.starts.contains(where: { $0.audience == audience || $0.dueAt > timeline.now }) != true,
            running != nil || matches.last(where: { $0.name == name })?.changedAt ?? 0 < timeline.now - Time.minute
        else { return }
        let match = running ?? Match(number: matches.count + 1, name: name)
        lastEvent += 1
        if running == nil {
            matches.append(match)
            match.state = lastEvent
        }
        let start = Match.Start(
            audience: audience, dueAt: timeline.now + delay, alert: "start \(match.number) \(lastEvent)")
        match.starts.append(start)
        let payload =
            #"{"aps":{"event":"start","attributes-type":"StoryAttributes","attributes":{"run":\#(match.number)},"#
            + #""content-state":{"number":\#(match.state)},"alert":{"title":"\#(start.alert)","body":"Now"}}}"#
        let schedule = delay > 0 ? "&not_before_ms=\(start.dueAt)" : ""
        watch(match)
        post(match, "events?\(audience)&fallback=\(fallback)\(schedule)", payload, mayConflict: running != nil) {
            [timeline] response in
            // A further start is refused if its user's devices all have the card, or have refused it.
            if response.status == 409 { match.starts.removeLast() } else { match.lastEventAt = timeline.now }
        }
    }

    private func watch(_ match: Match) {
        for time in Set(match.starts.map(\.dueAt)).sorted() where time >= timeline.now {
            timeline.after(time - timeline.now) { [self] in
                for holder in holders {
                    holder.person.noteDue(match, at: time)
                    for start in match.starts where start.dueAt == time { holder.inspector.noteDue(start) }
                }
            }
        }
    }

    private func publish(_ event: String, to match: Match, _ alerting: Alerting) {
        lastEvent += 1
        let title = "\(event) \(match.number) \(lastEvent)"
        let (fallback, isScheduled) = (alerting == .alertWithFallback, match.firstDueAt > timeline.now)
        for holder in holders {
            holder.inspector.releaseAlerts(of: match.number)
            guard alerting != .quiet, !isScheduled || event == "end" else { continue }
            holder.inspector.expectAlert(title, of: match, fallback: fallback, isEarlyEnd: isScheduled)
        }
        let alert = alerting == .quiet ? "" : #","alert":{"title":"\#(title)","body":"Now"}"#
        (match.state, match.lastEventAt) = (lastEvent, timeline.now)
        post(
            match, "events?fallback=\(fallback)",
            #"{"aps":{"event":"\#(event)","content-state":{"number":\#(lastEvent)}\#(alert)}}"#)
    }

    private func control(_ action: String, of match: Match, for user: String) {
        lastEvent += 1
        post(match, "cards/\(action)", #"{"user":"\#(user)"}"#) { [self] response in
            // The backend learns from the count whether the user had a device in the audience.
            let hasFoundDevice = !response.text.contains(#""devices":0"#)
            if action == "restart" {
                match.endedFor.remove(user)
                restarts["\(match.number) \(user)"] = timeline.now
            } else if hasFoundDevice {
                match.endedFor.insert(user)
            }
            for holder in holders where holder.person.possibleAudiences.contains(.user(user)) {
                holder.inspector.releaseAlerts(of: match.number)
                if action == "restart" { holder.person.restart(match.number) }
                if holder.person.knownSince == nil { holder.person.leaveOpen(match.number) }
                // Only the app can end a card on a channel.
                if handsetHasChannel(holder, match) { holder.person.disturb(isChoice: false) }
            }
        }
    }

    private func handsetHasChannel(_ holder: any PhoneHolder, _ match: Match) -> Bool {
        holder.screen.usesChannels && match.starts.contains(where: \.audience.isTopic)
    }

    private func post(
        _ match: Match, _ path: String, _ body: String, mayConflict: Bool = false, then: ((HTTPResponse) -> Void)? = nil
    ) {
        match.changedAt = timeline.now
        let request = HTTPRequest(
            method: "POST", target: "/v1/apps/\(StoryNode.app)/activities/\(match.name)/\(path)",
            header: ["idempotency-key": "e\(lastEvent)"], body: Array(body.utf8))
        node.serve(request) { [timeline] response in
            timeline.trace("\(match.name)/\(path) \(body) -> \(response.status) \(response.text)")
            if response.status >= 300, response.status != 409 || !mayConflict {
                timeline.fail("\(match.name)/\(path) is refused: \(response.text)")
            }
            then?(response)
        }
    }
}
