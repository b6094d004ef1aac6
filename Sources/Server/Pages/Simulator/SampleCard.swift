internal import CarillonAPI
internal import Codes
internal import LiveActivity
internal import Wire

/// The sample card of a simulated phone's user: a match, or placeholder values for the type in the app's schema.
struct SampleCard {
    static let events: [String] = ["start", "update", "end"]

    let apps: [SimulatedPhones.App]
    let phone: SimulatedPhoneReport
    let now: Int64

    var name: String { SimulatedPhones.samplePrefix + phone.holder }
    var running: SimulatedPhoneReport.Card? { phone.cards.last { $0.activity == name && $0.status != "ended" } }
    private var app: SimulatedPhones.App? { apps.first { $0.name == phone.app && $0.linter != nil } }

    func payload(_ event: String) -> JSONValue {
        // The start and each update have an alert, so the alerts count the steps.
        let step: Int64 = event == "start" ? 0 : max(1, running?.alertCount ?? 0) - (event == "end" ? 1 : 0)
        let type: ActivitySchema? = app?.linter?.schemas?.types.first
        let isStart: Bool = event == "start"
        let score: JSONValue = ["home": .integer(step), "away": 0]
        let attributes: JSONValue = type.map { value(.structure($0.attributes), 1) } ?? ["title": "Reds v Blues"]
        let title: String = type != nil ? "Sample \(event)" : isStart ? "Kick-off" : "Goal!"
        let alert: JSONValue = ["title": .string(title), "body": "From the console", "sound": "default"]
        let aps: JSONValue = [
            "event": .string(event), "attributes-type": isStart ? .string(type?.name ?? "Match") : .null,
            "attributes": isStart ? attributes : .null, "alert": event == "end" ? .null : alert,
            "content-state": type.map { value(.structure($0.contentState), step) } ?? score,
        ]
        return ["aps": .object((aps.object ?? []).filter { $0.value != .null })]
    }

    /// The body of a `put` that starts this card.
    func put(users: [String]) -> JSONValue {
        let start: JSONValue? = payload("start")["aps"]
        return [
            "state": start?["content-state"] ?? [:], "users": .array(users.map { .string($0) }),
            "attributes_type": start?["attributes-type"] ?? .null, "attributes": start?["attributes"] ?? [:],
            "alert": start?["alert"] ?? .null,
        ]
    }

    /// Nil if the user has signed out, or the app may reach real phones.
    func request(_ event: String) -> Publish? {
        guard let app, phone.isSignedIn, let id = EventID("\(event)-\(now)"),
            let target = Target(app: app.name, kind: .activity, name: name)
        else { return nil }
        var publish = Publish(target: target, id: id, payload: Array(payload(event).line.utf8))
        if event == "start" {
            publish.user = phone.user
            publish.replace = true
        }
        if event == "start", publish.user.isEmpty { publish.device = phone.holder }
        return publish
    }

    /// The command that does the same as `request`. console.js replaces its origin with the browser's.
    func command(_ event: String) -> HTML {
        let path: String = "/v1/apps/\(Link.escaped(phone.app))/activities/\(Link.escaped(name))/events"
        let start = Link(path, (phone.user.isEmpty ? "device" : "user", phone.holder), ("replace", "true"))
        return """
            <pre><code>curl -H "Authorization: Bearer $PRODUCER_TOKEN" -H "Idempotency-Key: \(event)-$(date +%s)" \
            --json \(ShellWord.quoted(payload(event).line)) \
            '<span class="origin">http://127.0.0.1:7781</span>\(event == "start" ? start.text : path)'</code></pre>
            """
    }

    private func value(_ shape: Shape, _ step: Int64) -> JSONValue {
        switch shape {
        case .integer, .double: .integer(step % 100)
        case .boolean: .bool(step % 2 == 1)
        case .string: .string("Sample \(step)")
        // A full hour in seconds since 2001, so that a command stays the same while it is being copied.
        case .date: .integer((now / 3_600_000 + 2) * 3_600 - 978_307_200)
        case .url: "https://example.com/"
        case .uuid: "00000000-0000-4000-8000-000000000000"
        case .data: ""
        case .duration: [0, 0]
        case .optional: .null
        case .array, .pairs: []
        case .dictionary: [:]
        case .range(let bound): [value(bound, step), value(bound, step)]
        case .enumeration(let names): names.isEmpty ? .null : .string(names[Int(step) % names.count])
        case .numbers(let numbers): .integer(numbers.first ?? 0)
        case .cases(let cases): .object(cases.prefix(1).map { .init($0.name, value(.structure($0.values), step)) })
        case .structure(let fields):
            .object(fields.map { JSONValue.Member($0.name, value($0.shape, step)) }.filter { $0.value != .null })
        }
    }
}
