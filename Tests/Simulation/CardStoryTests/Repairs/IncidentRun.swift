import CarillonAPI
import Foundation

@testable import CarillonKit

/// Plays an incident with the real kit and core, and checks the promise of `put`: a correct backend gets the right
/// cards, or else `why` prints the command after which it does. It looks only at phones, responses and that text.
@MainActor final class IncidentRun {
    private struct Customer {
        let user: String
        let handset: Handset
        let app: StoryApp

        var isMember: Bool { user != "carl" }
        @MainActor var cards: [Handset.Card] { handset.cards.filter { $0.state == .running } }
    }

    /// The commands that were needed.
    private(set) var repairs: [String] = []
    private(set) var hasCheckedLastRun = false
    let timeline: Timeline
    let admin: StoryAdmin
    private let incident: Incident
    private let node: StoryNode
    /// The last one installs the app only after the incident.
    private var customers: [Customer] = []
    private var responses: [HTTPResponse] = []

    init(_ incident: Incident, isTraced: Bool = false) {
        let timeline = Timeline(seed: incident.seed, isTraced: isTraced)
        let story = Story(traits: incident.seed.isMultiple(of: 2) ? [.refusesDeadTokens] : [])
        (self.incident, self.timeline) = (incident, timeline)
        node = StoryNode(
            timeline, activities: [Incident.name], splitThreshold: nil, nodeCount: incident.isOnThreeNodes ? 3 : 1)
        admin = StoryAdmin(timeline, node)
        for (index, user) in ["anna", "ben", "carl", "dora"].enumerated() {
            let handset = Handset(timeline, index: index, version: index == 0 ? 17 : 18, isIdle: false)
            let app = StoryApp(timeline, story, handset, node)
            handset.allow()
            handset.onEvent = { [weak app] event in
                app?.process?.receive(event)
                if case .started = event { timeline.after(100) { app?.wake() } }
            }
            customers.append(Customer(user: user, handset: handset, app: app))
        }
        node.send = PushService(timeline, story, customers.map(\.handset)).respond
    }

    var cardCount: Int { customers.flatMap(\.cards).count }

    /// Returns what has gone wrong.
    func play() async -> String? {
        await playHistory()
        await callCorrectly()
        if flaw != nil { await repair() }
        checkVerdict(on: Sighting())
        await end()
        await playLastRun()
        await close()
        return timeline.failure
    }

    func playHistory() async {
        await startNode()
        for customer in customers.dropLast() { signIn(customer) }
        await openApps(of: customers.dropLast())
        for (pause, step) in incident.history where timeline.failure == nil {
            await timeline.run(for: pause)
            timeline.trace("STEP \(step)")
            await perform(step)
        }
        await admin.run("carillon app resume shop")
        // Phones and nodes limit the starts of an hour.
        await timeline.run(for: Time.hour)
        signIn(customers[3])
    }

    func callCorrectly() async {
        responses = []
        for _ in 0..<3 {
            await openApps(of: customers)
            await perform(.call(incident.call(Incident.state)))
            await timeline.run(for: 2 * Time.minute)
        }
        await openApps(of: customers)
    }

    func close() async {
        node.stop()
        for customer in customers { customer.app.terminate() }
        await timeline.finishTasks()
        timeline.discardActions()
    }

    // MARK: The promise

    private func isRight(_ customer: Customer) -> Bool {
        guard customer.isMember else { return customer.cards.isEmpty || incident.audience.isEmpty }
        return customer.cards.map(\.number) == [Incident.state]
            && (incident.audience.isEmpty || customer.cards[0].run == Incident.attributes)
    }

    private var flaw: String? {
        if let wrong = customers.first(where: { !isRight($0) }) {
            return "\(wrong.user) has \(wrong.cards.map { "state \($0.number) with attributes \($0.run)" })"
        }
        return responses.last?.text.contains(#""watched":true"#) == true ? nil : "the backend is told to stop"
    }

    private func repair() async {
        let isAcknowledged = responses.allSatisfy { $0.status == 202 && !$0.text.contains("warnings") }
        let hasOldState = customers.contains { $0.isMember && $0.cards.contains { $0.number != Incident.state } }
        if isAcknowledged, hasOldState { return timeline.fail("no ack shows that \(flaw ?? "")") }
        let advice = admin.why(Incident.name)
        if responses.allSatisfy({ $0.status == 409 }), !incident.hasEnd, advice.contains("late call") {
            return timeline.fail("why calls the refused calls late, although their backend has ended nothing")
        }
        await follow(advice)
        if !repairs.isEmpty { await callCorrectly() }
        let count = repairs.count
        for customer in customers where customer.isMember && customer.cards.isEmpty {
            await follow(admin.why(customer.user))
        }
        if repairs.count > count { await callCorrectly() }
        if let flaw { return timeline.fail("\(flaw) after \(repairs.isEmpty ? "no advice" : "\(repairs)")") }
        if let command = StoryAdmin.command(in: admin.why(Incident.name)) {
            timeline.fail("why still advises \(command)")
        }
    }

    private func follow(_ advice: String) async {
        guard let command = StoryAdmin.command(in: advice) else { return }
        repairs.append(command)
        await admin.run(command)
    }

    /// Cards that are right by luck can hide a refusal, which then meets the end.
    private func end() async {
        await perform(.end(incident.end(Incident.state + 1)))
        await timeline.run(for: Time.minute)
        // A backup lacks the tokens of later cards. The kit learns of their end when the app opens.
        if incident.hasRestore {
            for customer in customers { customer.app.open() }
            await timeline.run(for: Time.minute)
        }
        if cardCount > 0, repairs.allSatisfy({ $0.hasPrefix("carillon card ") }) {
            await follow(admin.why(Incident.name))
            await timeline.run(for: Time.minute)
        }
        if cardCount > 0 { timeline.fail("the end leaves a card") }
    }

    // MARK: The verdict

    /// Uses the name once more, for a topic that nobody follows, or for a user who swipes the card away.
    private func playLastRun() async {
        let isMisspelled = incident.seed % 4 < 2
        var fields = isMisspelled ? ["topics": #"["rde"]"#] : ["users": #"["dora"]"#]
        (fields["attributes_type"], fields["attributes"]) = (#""StoryAttributes""#, #"{"run":1}"#)
        fields["run"] = #""last""#
        await timeline.run(for: Time.minute)
        for number in [60, 61] where timeline.failure == nil {
            fields["state"] = #"{"number":\#(number)}"#
            await perform(.call(fields))
            // What the history has left, such as a scheduled end, may refuse it.
            guard responses.last?.status == 202 else { return }
            await timeline.run(for: 30 * Time.second)
            if number == 60, !isMisspelled { await perform(.swipe(phone: 3)) }
            await timeline.run(for: 30 * Time.second)
        }
        checkVerdict(on: isMisspelled ? Sighting(reach: .unfollowedTopic) : Sighting(losses: [[.swipe]]))
        hasCheckedLastRun = true
    }

    /// Compares what an operator is told with `expected` and the running cards.
    private func checkVerdict(on expected: Sighting) {
        guard timeline.failure == nil else { return }
        var phones = expected
        phones.links = customers.flatMap { $0.handset.shownCards }.filter { $0.stage == .running }.map(\.link)
        guard let verdict = StoryConsole(node).verdicts(on: [Incident.name])[Incident.name] else {
            return timeline.fail("why does not know the activity")
        }
        if let flaw = verdict.flaw(against: phones) { timeline.fail("verdict: \(flaw)") }
    }

    // MARK: Steps

    private func perform(_ step: Incident.Step) async {
        func body(_ fields: Incident.Fields) -> String {
            "{" + fields.sorted { $0.key < $1.key }.map { #""\#($0)":\#($1)"# }.joined(separator: ",") + "}"
        }
        switch step {
        case .call(let fields, let byHand): await send("PUT", "", body(fields), byHand: byHand)
        case .end(let fields, let byHand): await send("POST", "/end", body(fields), byHand: byHand)
        case .event(let kind, let query):
            let start = #","attributes-type":"StoryAttributes","attributes":{"run":3},"alert":{"title":"t","body":"b"}"#
            let aps = #""event":"\#(kind)","content-state":{"number":98}\#(kind == "start" ? start : "")"#
            await send("POST", "/events?" + query, #"{"aps":{\#(aps)}}"#)
        case .command(let line): await admin.run(line)
        case .swipe(let index):
            customers[index].app.open()
            for card in customers[index].cards { customers[index].handset.remove(card) }
        case .backUp: await admin.export()
        case .restore where !admin.hasBackup: break
        case .restore:
            // Phones reach the new cluster only after the import.
            for customer in customers { customer.handset.isOnline = false }
            node.stop()
            await timeline.run(for: Time.minute)
            for member in node.members { member.loseDisk() }
            await startNode()
            await admin.importBackup()
            for customer in customers { customer.handset.isOnline = true }
        case .crash:
            node.crash()
            await timeline.run(for: 2 * Time.second)
            await startNode()
        }
    }

    private func send(_ method: String, _ path: String, _ body: String, byHand: Bool = false) async {
        let target = "/v1/apps/\(StoryNode.app)/activities/\(Incident.name)\(path)"
        let count = responses.count
        let header = path.hasPrefix("/events") ? ["idempotency-key": "e\(timeline.now)"] : [:]
        let request = HTTPRequest(method: method, target: target, header: header, body: Array(body.utf8))
        node.serve(request, as: byHand ? StoryNode.admin : "backend") { [self] in
            timeline.trace("\(method) \(path) \(body) -> \($0.status) \($0.text)")
            if path.hasPrefix("/events"), $0.status == 400 { timeline.fail("an event is malformed: \($0.text)") }
            responses.append($0)
        }
        await timeline.run(for: Time.minute) { responses.count > count }
    }

    private func startNode() async {
        node.start()
        await timeline.run(for: Time.minute) { node.isServing }
        if !node.isServing { timeline.fail("the node does not start") }
    }

    private func signIn(_ customer: Customer) {
        customer.app.signIn(customer.user)
        customer.app.open()?.follow(customer.isMember ? "red" : "blue")
    }

    /// An app that starts its own card replaces a lost one.
    private func openApps(of customers: [Customer]) async {
        for customer in customers { customer.app.open() }
        await timeline.run(for: 25 * Time.second)
        for customer in customers where incident.audience.isEmpty && customer.isMember && customer.cards.isEmpty {
            customer.app.open()
            customer.handset.startInApp(
                .init(run: Incident.attributes, carillon: CarillonCard(activity: Incident.name)))
        }
        await timeline.run(for: 25 * Time.second)
    }
}
