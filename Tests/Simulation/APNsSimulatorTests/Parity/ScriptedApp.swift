import CarillonSimulatedAPNs
import Foundation
import LiveActivity

@testable import CarillonAPNsSimulator
@testable import CarillonKit

/// An iPhone whose app is the simulator's own or, with `usesRealKit`, has CarillonKit. Its server accepts everything.
@MainActor final class ScriptedApp: Phone, ActivitySource, StateFile {
    private static let bundle = "com.example.cricket"

    let attributesType = "Match"
    private(set) var startToken: String?
    private var world = SimulatedAPNs(
        rules: Rules(), apps: [SimulatedApp(bundleID: bundle, teamID: "TEAM000001")], keys: [], seed: 1)
    private var imitation: IPhoneKit
    private var outbox = AppOutbox()
    private var kit: Carillon?
    private var time: Int64 = 1_790_000_000_000
    private let channel: String
    private var requests: [String] = []
    private var timers: [(due: Date, action: @MainActor () -> Void)] = []
    private var observers: [String: @MainActor (ActivityChange) -> Void] = [:]
    private var onOpened, onNewActivity: (@MainActor () -> Void)?

    init(usesRealKit: Bool, isAllowed: Bool) throws {
        imitation = try IPhoneKit(
            bundleID: Self.bundle, attributesType: attributesType, ProfileChange(ControlMembers([:])), in: &world,
            now: time)
        (imitation.behavior.channelStartWakesApp, imitation.behavior.givesUpdateTokens) = (true, isAllowed)
        channel = try world.addChannel(bundleID: Self.bundle, policy: .mostRecent, nowMilliseconds: time)
        startToken = imitation.token("start_token")
        guard usesRealKit else { return }
        kit = Carillon(phone: self, file: self) { [weak self] request in
            let body = Array(request.body ?? Data())
            self?.record(request.path, try JSONValue(parsing: body.span))
            return CarillonResponse(status: 200, body: Data(#"{"keep":true}"#.utf8))
        }
        kit?.launch(sources: [self])
        kit?.signIn(user: "anna")
    }

    /// Returns the requests of the step and the two minutes after it, and the cards that then run.
    func play(_ step: String) async throws -> [String] {
        let words = step.split(separator: " ").map(String.init)
        try await perform(words[0], words.dropFirst().first ?? "", generation: Int(words.last ?? "") ?? 1)
        for second in 0..<120 {
            if let kit { await run(kit) } else { runImitation(isOpened: second == 0 && opens(words[0])) }
            time += 1_000
        }
        defer { requests = [] }
        return requests.sorted() + activities.filter { $0.state == .running }.map { "card \($0.id)" }
    }

    private func opens(_ verb: String) -> Bool { ["open", "disable", "enable"].contains(verb) }

    private func perform(_ verb: String, _ name: String, generation: Int) async throws {
        let card = activities.last { $0.card?.activity == name }.flatMap { Int($0.id) } ?? -1
        switch verb {
        case "start", "late", "broadcast", "own": try start(verb, name, generation: generation)
        case "swipe", "end":
            try world.endActivity(card, by: verb == "end" ? .push : .user, immediately: verb == "swipe", now: time)
            observers["\(card)"]?(.state(verb == "end" ? .ended : .dismissed))
        case "close": if let kit { await kit.end(name) } else { await remove(activity: "\(card)") }
        case "rotate":
            let token = try world.rotateToken(ofActivity: card)
            observers["\(card)"]?(.token(token))
        case "follow": if let kit { kit.follow(name) } else { outbox.put(.topic(name, isFollowed: true)) }
        case "mute": if let kit { kit.setMuted(true, topic: name) } else { outbox.put(.mute(name, isMuted: true)) }
        case "restart": if let kit { kit.restart(name) } else { outbox.put(.restart(name)) }
        case "disable", "enable":
            let change = try ProfileChange(ControlMembers(["activities_enabled": .bool(verb == "enable")]))
            try change.apply(to: 0, in: &world, now: time)
        default: break
        }
        if opens(verb) { onOpened?() }
    }

    private func start(_ verb: String, _ name: String, generation: Int) throws {
        let sentAt = generation == 1 ? #","sent_at_ms":\#(time - (verb == "late" ? 60_000 : 0))"# : ""
        let label = verb == "own" ? #""generation":0"# : #""instance":1,"generation":\#(generation)\#(sentAt)"#
        let json = #"{"carillon":{"activity":"\#(name)","channel":\#(verb == "broadcast"),\#(label)}}"#
        _ = try world.startActivity(
            CardAttributes(type: attributesType, json: Array(json.utf8)), state: Array("{}".utf8),
            channel: verb == "broadcast" ? channel : nil, bundleID: Self.bundle, device: 0, now: time)
        onNewActivity?()
    }

    private func run(_ kit: Carillon) async {
        let due = timers.filter { $0.due <= now }
        timers.removeAll { $0.due <= now }
        for timer in due { timer.action() }
        for _ in 0..<2 { await kit.finishWork() }
    }

    private func runImitation(isOpened: Bool) {
        imitation.run(&world, &outbox, isOpened: isOpened, now: time)
        while let request = outbox.begin(now: time) {
            record(request.path, request.body(user: "anna", device: "phone"))
            outbox.finish(request, NodeLink.Response(status: 200, body: [:]), now: time)
            imitation.handle(["keep": true], to: request, &world, now: time)
        }
    }

    private func record(_ path: String, _ body: JSONValue) { requests.append("\(path) \(Self.canonical(body))") }

    private static func canonical(_ value: JSONValue) -> String {
        let parts = value.object?.map { "\($0.name)=\(canonical($0.value))" } ?? value.array?.map(canonical)
        return parts.map { "(\($0.sorted().joined(separator: " ")))" } ?? value.string ?? value.line
    }

    // MARK: What the real kit sees

    var now: Date { Date(timeIntervalSince1970: Double(time) / 1_000) }

    var settings: PhoneSettings {
        PhoneSettings(
            osVersion: "18.2", language: "en",
            environment: .init(rawValue: world.rules.environment.rawValue) ?? .sandbox,
            activitiesEnabled: world.device(0)?.profile.activitiesEnabled == true, frequentUpdates: true)
    }

    var activities: [ActivitySnapshot] {
        let all = (world.device(0)?.activities ?? []).compactMap(world.report(ofActivity:))
        return all.filter { $0.lifetime.status(at: time) != .dismissed }.map {
            let json = Data($0.attributes?.json ?? [])
            let card = (try? JSONDecoder().decode([String: CarillonCard].self, from: json))?["carillon"]
            return ActivitySnapshot(
                id: "\($0.index)", card: card, state: $0.lifetime.end(by: time) == nil ? .running : .ended,
                token: imitation.behavior.givesUpdateTokens || card?.generation == 0 ? $0.token : nil)
        }
    }

    func random(in range: ClosedRange<Double>) -> Double { range.lowerBound }
    func after(_ seconds: TimeInterval, _ action: @escaping @MainActor () -> Void) {
        timers.append((now + seconds, action))
    }
    func beginBackgroundTask() -> @MainActor () -> Void { {} }
    func observe(foreground: @escaping @MainActor () -> Void, settings: @escaping @MainActor () -> Void) {
        onOpened = foreground
    }
    func observe(newActivity: @escaping @MainActor () -> Void, startToken: @escaping @MainActor (String) -> Void) {
        onNewActivity = newActivity
    }
    func observe(activity id: String, _ handler: @escaping @MainActor (ActivityChange) -> Void) {
        observers[id] = handler
    }
    func remove(activity id: String) async {
        try? world.endActivity(Int(id) ?? -1, by: .app, immediately: true, now: time)
    }
    func show(_ content: CardContent, in id: String) async {}
    func read() -> Store.State? { Store.State(device: "phone", notificationToken: imitation.token("ordinary_token")) }
    func write(_ state: Store.State) {}
}
