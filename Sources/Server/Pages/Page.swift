package import CarillonAPI
internal import Codes
internal import LiveActivity
internal import Wire

/// A page of the console: parses its address, lists the documents it needs, and renders it.
@usableFromInline
package struct Page: Sendable {
    enum View: Sendable, Hashable {
        case now(TrafficSpan)
        case names(text: String, status: DocumentQuery.List?, after: [String: Int64])
        case devices(String)
        case topics(text: String, after: Int64)
        case scheduled(text: String)
        /// The page of one key. `at` selects the state of an earlier time, and `text` and `after` select a page of its
        /// subscribers.
        case name(Target, at: Int64?, text: String = "", after: Int64 = 0)
        case why(String)
        case log(LogFilter)
        case event(EventID, key: String)
        case apns
        case cluster
        case publish
        case phones
    }

    /// The path of the overview page; all other pages and the assets are under `root`.
    @inlinable static var home: String { "/" }
    @inlinable static var root: String { "/console/" }

    let view: View

    /// Whether the page exists only with the simulator.
    package var showsPhones: Bool { view == .phones }

    /// Whether a request target belongs to the console. Every HTTP request asks, so this is optimized with its caller.
    @inlinable package static func serves(_ target: String) -> Bool {
        // Finding each `Character` is slow, so the API's paths are ruled out first.
        if target.utf8.starts(with: "/v1/".utf8) { return false }
        let path = target.prefix { $0 != "?" }
        return path == home || path.hasPrefix(root) || path == root.dropLast()
    }

    /// Parses a request target; returns nil if it names no page.
    package init?(_ text: String) {
        guard let target = HTTPTarget(text), target.path.first == "" || target.path.first == "console" else {
            return nil
        }
        func value(_ name: String) -> String { target.query.last { $0.name == name }?.value ?? "" }
        switch target.path.dropFirst().first ?? "" {
        case "" where target.path.count <= 2: view = .now(TrafficSpan(rawValue: value("range")) ?? .quarterHour)
        case "names":
            let status: DocumentQuery.List? = KeyListPage.statuses.first { $0.rawValue == value("status") }
            guard status != nil || value("status").isEmpty else { return nil }
            let isTopic: Bool = !value("topic").isEmpty
            view = .names(
                text: value(isTopic ? "topic" : "text"), status: isTopic ? .ofTopic : status,
                after: Self.places(value("after")))
        case "devices": view = .devices(value("phone"))
        case "topics": view = .topics(text: value("text"), after: Int64(value("after")) ?? 0)
        case "scheduled": view = .scheduled(text: value("text"))
        case "name":
            let isChannel = !value("channel").isEmpty
            guard
                let found = Target(
                    app: value("app"), kind: isChannel ? .channel : .activity,
                    name: value(isChannel ? "channel" : "activity"))
            else { return nil }
            let time: Int64? = Int64(value("at")).flatMap { $0 >= 0 ? $0 : nil }
            view = .name(found, at: time, text: value("text"), after: Int64(value("after")) ?? 0)
        case "why": view = .why(value("phone"))
        case "log":
            guard let filter = LogFilter(value) else { return nil }
            view = .log(filter)
        case "event":
            guard let id = EventID(value("id")) else { return nil }
            view = .event(id, key: value("key"))
        case "apns": view = .apns
        case "cluster": view = .cluster
        case "publish": view = .publish
        case "phones": view = .phones
        default: return nil
        }
    }

    /// Parses the `after` parameter, such as `n1:400,n2:20`, into a paging cursor for each node.
    private static func places(_ text: String) -> [String: Int64] {
        var places: [String: Int64] = [:]
        for part in text.split(separator: ",").prefix(64) {
            guard let colon = part.lastIndex(of: ":"), let place = Int64(part[part.index(after: colon)...]) else {
                continue
            }
            places[String(part[..<colon])] = place
        }
        return places
    }

    /// The queries for the documents that this page needs besides the nodes' status. `nodes` names the live nodes,
    /// `apps` the configured apps, and `phones` are the simulator's. `now` is in milliseconds since 1970.
    package func questions(_ nodes: [String], apps: [String] = [], phones: SimulatedPhones? = nil, now: Int64 = 0)
        -> [Question]
    {
        switch view {
        case .now: nodes.flatMap { [Question(.waiting, of: $0), Question(log: RefusalSection.query, of: $0)] }
        case .log(let filter): nodes.map { Question(log: filter.query(now: now), of: $0) }
        case .names(let text, let status, let after):
            // After the first page, a node without a cursor has no more keys.
            nodes.filter { after.isEmpty || after[$0] != nil }.map {
                Question(status, holding: text, after: after[$0] ?? 0, of: $0)
            }
        case .name(let target, let time, let text, let after):
            [Question(.name(target, at: time, holding: text, after: after))]
        case .topics(let text, let after): nodes.map { Question(.topics, holding: text, after: after, of: $0) }
        case .scheduled(let text): nodes.map { Question(.starts, holding: text, of: $0) }
        case .devices(""): apps.sorted().prefix(DevicesPage.appsMax).map { Question(.devices(app: $0)) }
        case .phones:
            Set((phones?.shown ?? []).map(\.holder)).flatMap { text in
                nodes.map { Question(simulatedPhone: text, of: $0) }
            }
        case .why(let text), .devices(let text):
            text.isEmpty ? [] : nodes.map { Question(.phone(text), of: $0) }
        case .event(let id, _): nodes.map { Question(.trace(id), of: $0) }
        case .cluster: nodes.count > 1 ? [Question(.placement)] : []
        case .apns, .publish: []
        }
    }

    /// The queries that depend on the responses to `questions`.
    package func followUps(to responses: [Question: PageData.Response]) -> [Question] {
        switch view {
        case .why(let text), .devices(let text): RefusedEvents.questions(after: responses, text: text)
        default: []
        }
    }

    /// Renders the page.
    package func response(_ data: PageData) -> HTTPResponse {
        switch view {
        case .now(let span):
            // The delivery status is the page's title, so that it also shows on a background tab.
            let page = NowPage(data, span: span)
            return Frame(data, .now, title: page.verdict.word, command: "carillon status").response(page.body)
        case .names(let text, let status, _):
            let verb: String = status == .ofTopic ? "carillon activity list --topic" : "carillon names"
            let command = text.isEmpty ? verb : "\(verb) \(ShellWord.argument(text))"
            return Frame(data, .names, title: "Activities and channels", command: command)
                .response(KeyListPage(data, text: text, status: status).body)
        case .devices(let text):
            let page = DevicesPage(data: data, found: Diagnosis(data, text: text))
            let command: String = text.isEmpty ? "carillon device list" : page.found.command
            return Frame(data, .devices, title: "Devices", command: command).response(page.body)
        case .topics(let text, _):
            let command: String = "carillon device list --topic " + (text.isEmpty ? "TOPIC" : ShellWord.quoted(text))
            return Frame(data, .topics, title: "Topics", command: command).response(TopicsPage(data, text: text).body)
        case .scheduled(let text):
            return Frame(
                data, .scheduled, title: "Scheduled starts", command: "carillon activity list --status scheduled"
            )
            .response(SchedulePage(data, text: text).body)
        case .name(let target, let time, let text, let after):
            return KeyPage(data, target, at: time, text: text, after: after).response
        case .why(let text):
            let page = WhyPage(found: Diagnosis(data, text: text))
            return Frame(data, .why, title: "Why is a phone not updating?", command: page.found.command).response(
                page.body)
        case .log(let filter):
            return Frame(data, .log, title: "Event log", command: filter.command).response(LogPage(data, filter).body)
        case .event(let id, let key):
            return Frame(data, .names, title: "Event \(id)", command: "carillon trace \(ShellWord.argument("\(id)"))")
                .response(EventPage(data, id, key: key).body)
        case .apns:
            return Frame(data, .apns, title: data.platform().services, command: "carillon status -o json")
                .response(APNsPage(data).body)
        case .phones:
            guard let phones = data.phones else { return HTTPResponse(page: Fault(.unknownPath)) }
            return Frame(data, .phones, title: "Simulated phones", command: "carillon apns-simulator add --user USER")
                .response(PhonesPage(simulator: phones, data: data).body, status: phones.refusal == nil ? 200 : 400)
        case .cluster:
            return Frame(data, .cluster, title: "Cluster", command: "carillon members").response(
                ClusterPage(data).body)
        case .publish:
            return Frame(
                data, .publish, title: "Publish", command: "carillon publish --app APP --activity NAME FILE",
                isLive: false
            )
            .response(PublishPage(data).body)
        }
    }
}

extension Target {
    /// The link to this key's page.
    var link: Link { Link("/console/name", ("app", name.app), (name.kind.name, name.name)) }
}
