import CarillonAPI

/// States a backend's matches with `put` and `end`. Every call comes again and again for most of an hour, whatever has
/// happened since, and none of these repeats may change anything.
@MainActor final class StoryPoller {
    private struct Call {
        let match: Match
        let isEnd: Bool
        let revision: Int
        let body: String
    }

    /// From the third on, the end's minute is over. The last two find a refresh due.
    private static let repeatDelays = [700, 20 * Time.second, 6 * Time.minute, 25 * Time.minute, 50 * Time.minute]

    private(set) var repeatCount = 0
    private(set) var openCount = 0
    let traits: Set<Story.Trait>
    private let timeline: Timeline
    private let node: StoryNode
    private var revision = 0
    /// The calls up to this revision are not repeated.
    private var droppedRevision = 0
    /// By match.
    private var latestRevisions: [Int: Int] = [:]
    private var standingAlerts: [Int: [String]] = [:]
    /// The matches that were opened before their start.
    private var scheduled: Set<Int> = []

    init(_ timeline: Timeline, _ node: StoryNode, _ traits: Set<Story.Trait>) {
        (self.timeline, self.node, self.traits) = (timeline, node, traits)
    }

    /// States a match whose start time has changed, or is the same again.
    func move(_ match: Match) { put(match, standingAlerts[match.number] ?? [], "updated", "unchanged", "refreshed") }

    /// States a match whose last start is new. Only the first has an alert, because the other cards would sound it too.
    func start(_ match: Match) {
        standingAlerts[match.number] = nil
        guard match.starts.count == 1, let start = match.starts.first else { return put(match, [], "updated") }
        if start.dueAt > timeline.now { scheduled.insert(match.number) }
        put(match, [alert(start.alert), #""fallback":\#(start.hasFallback)"#], "opened")
    }

    /// Without an alert of its own, an update has the previous one again, which must stay silent.
    func publish(_ event: String, to match: Match, _ alerting: Alerting, title: String) {
        var alert = [alert(title), #""fallback":\#(alerting == .alertWithFallback)"#]
        if revision % 2 == 0 { alert.append(#""alert_id":"\#(title)""#) }
        guard event == "update" else { return call(match, isEnd: true, alerting == .quiet ? [] : alert, ["ended"]) }
        if alerting != .quiet { standingAlerts[match.number] = alert }
        put(match, standingAlerts[match.number] ?? [], "updated")
    }

    static func channel(of activity: String) -> String { "own-\(activity)" }

    /// A backend that erases a user must stop naming the user.
    func dropRepeats() { droppedRevision = revision }

    private func alert(_ title: String) -> String {
        let keys = traits.contains(.notificationKeys) ? #","notification":{"thread-id":"\#(title)"}"# : ""
        return #""alert":{"title":"\#(title)","body":"Now"}"# + keys
    }

    private func json(of entry: Plan.Entry, in match: Match) -> String {
        var fields = [#""at_ms":\#(entry.at),"end":\#(entry.isEnd),"fallback":\#(entry.style == .fallbacks)"#]
        if entry.hasState { fields.append(#""state":{"number":\#(entry.number)}"#) }
        if entry.alerting != .quiet { fields += [alert(entry.title(in: match)), #""alert_id":"\#(entry.number)""#] }
        return "{\(fields.joined(separator: ","))}"
    }

    private func put(_ match: Match, _ alert: [String], _ results: String...) {
        let audiences = match.starts.map(\.audience).filter { $0 != StoryBackend.nobody }
        let lists = [
            ("topics", audiences.filter(\.isTopic).map { #""\#($0.name)""# }),
            ("users", audiences.filter { !$0.isTopic }.map { #""\#($0.name)""# }),
            ("timeline", (match.pastEntries + match.entries).map { json(of: $0, in: match) }),
        ]
        let fields = lists.filter { !$1.isEmpty }.map { #""\#($0)":[\#($1.joined(separator: ","))]"# }
        let attributes = #""attributes_type":"StoryAttributes","attributes":{"run":\#(match.number)}"#
        var options: [String] = match.turnsStale ? [attributes] : [attributes, #""stale_after_s":0"#]
        if scheduled.contains(match.number) { options.append(#""start_at_ms":\#(match.firstDueAt)"#) }
        if traits.contains(.minIntervals) { options.append(#""min_interval_s":3"#) }
        if traits.contains(.namedChannels) { options.append(#""channel":"\#(Self.channel(of: match.name))""#) }
        call(match, isEnd: false, alert + fields + options, results)
    }

    private func call(_ match: Match, isEnd: Bool, _ fields: [String], _ results: [String]) {
        revision += 1
        (latestRevisions[match.number], match.changedAt, match.lastEventAt) = (revision, timeline.now, timeline.now)
        let head = #""run":"\#(match.number)","revision":\#(revision),"state":{"number":\#(match.state)}"#
        let body = "{\(([head] + fields).joined(separator: ","))}"
        let call = Call(match: match, isEnd: isEnd, revision: revision, body: body)
        send(call, expecting: results)
        for delay in Self.repeatDelays { timeline.after(delay) { [self] in sendAgain(call) } }
    }

    private func sendAgain(_ call: Call) {
        guard node.isUp, call.revision > droppedRevision, !call.match.hasTimer(near: timeline.now) else { return }
        repeatCount += 1
        if call.match.isOver {
            return send(call, expecting: [call.isEnd ? "unchanged" : "ended"], isRefused: !call.isEnd)
        }
        let isLate = call.revision != latestRevisions[call.match.number]
        send(call, expecting: isLate ? ["superseded"] : ["unchanged", "refreshed"], isRefused: isLate)
    }

    /// `words` are the results or refusals that are right.
    private func send(_ call: Call, expecting words: [String], isRefused: Bool = false) {
        let path = "activities/\(call.match.name)" + (call.isEnd ? "/end" : "")
        let request = HTTPRequest(
            method: call.isEnd ? "POST" : "PUT", target: "/v1/apps/\(StoryNode.app)/\(path)", header: [:],
            body: Array(call.body.utf8))
        openCount += 1
        node.serve(request) { [self] response in
            openCount -= 1
            timeline.trace("backend \(path) \(call.body) -> \(response.status) \(response.text)")
            let field = isRefused ? #""type":"/v1/errors/"# : #""result":""#
            guard words.contains(where: { response.text.contains(field + $0 + "\"") }) else {
                return timeline.fail("\(path) is not \(words.joined(separator: " or ")): \(response.text)")
            }
            if response.text.contains(#""refreshed""#) { call.match.lastEventAt = timeline.now }
        }
    }
}
