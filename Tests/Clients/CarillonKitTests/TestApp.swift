import Foundation
import Testing

@testable import CarillonKit

/// An app with the kit on a simulated phone. Each has a user, a topic and an activity of its own.
@MainActor final class TestApp {
    let phone: SimulatedPhone
    let name: String = "match/é ?\(UUID())"
    let topic: String = "team.\(UUID())"
    let file: URL = FileManager.default.temporaryDirectory.appendingPathComponent("carillon-kit-\(UUID()).json")
    var user: String = UUID().uuidString
    var topicPrefixes: [String] = ["team."]
    var jwtLifetime: Int = 600
    var hasSession: Bool = true
    var isOffline: Bool = false
    /// Runs before each request. A result takes the place of the server's response.
    var intercept: (() throws -> CarillonResponse?)?
    /// Like `intercept`, for a firewall that looks at the request.
    var firewall: ((CarillonRequest) throws -> CarillonResponse?)?
    /// Whether requests reach the node under a path that it does not serve.
    var manglesPaths: Bool = false
    var errors: [any Error] = []
    /// The bodies of the reports that the node has tried, each by itself.
    var sent: [JSON] = []
    /// The requests that reached the node.
    var requests: [CarillonRequest] = []
    var jwtCount: Int = 0
    private(set) var kit: Carillon!
    private let app: String
    private let isRelayed: Bool

    init(app: String = "cricket", ios: Int = 17, isRelayed: Bool = false, signsIn: Bool = true) async throws {
        (self.app, self.isRelayed) = (app, isRelayed)
        phone = try SimulatedPhone(app: app, ios: ios)
        try await launch()
        kit.follow(topic)
        if signsIn { kit.signIn(user: user) }
        await settle()
        #expect(errors.isEmpty, "\(errors)")
    }

    deinit { try? FileManager.default.removeItem(at: file) }

    var reasons: [String] { sent.compactMap(\.reason.string) }
    var updateTokens: [String] { sent.compactMap(\.token.string) }
    var startTokens: [String] { sent.compactMap(\.start_token.string) }
    var generations: [Int] { phone.activities.compactMap(\.card?.generation) }
    var statuses: [Int] { errors.compactMap { ($0 as? CarillonError)?.status } }

    func terminate() async {
        await settle()
        phone.process = SimulatedPhone.AppProcess()
        kit = nil
    }

    func launch(alsoObserving others: [any ActivitySource] = []) async throws {
        await terminate()
        try phone.poll()
        let url = try #require(URL(string: Backend.run("url").string ?? ""))
        let direct = DirectConnection(url: url, app: app) { [weak self] in try self?.sign(device: $0) ?? "" }
        let mangled = DirectConnection(url: url.appendingPathComponent("live"), app: app) { _ in "jwt" }
        kit = Carillon(phone: phone, file: JSONStateFile(url: file), isDirect: !isRelayed) { [weak self] request in
            guard let self, !isOffline else { throw URLError(.notConnectedToInternet) }
            if let response = try intercept?() ?? firewall?(request) { return response }
            if manglesPaths { return try await mangled.send(request) }
            let response = try await isRelayed ? relay(request) : direct.send(request)
            requests.append(request)
            if let body = try request.body.map(JSON.init(parsing:)) {
                sent += [body] + body.then.array.prefix(response.followers.count).map(\.body)
            }
            return response
        }
        kit.onError = { [weak self] in self?.errors.append($0) }
        kit.launch(sources: [phone] + others)
        await settle()
    }

    /// Waits for the kit's work, and for the work that its removals cause.
    func settle() async {
        await kit?.finishWork()
        await kit?.finishWork()
    }

    func advance(_ seconds: TimeInterval) async {
        await settle()
        phone.advance(seconds)
        await settle()
    }

    /// Lets the timers of the list and the checks run out.
    func idle() async { for _ in 0..<8 { await advance(2) } }

    func wait(at location: SourceLocation = #_sourceLocation, until condition: () throws -> Bool) async throws {
        let deadline = Date() + 30
        while true {
            try phone.poll()
            await settle()
            if try condition() { return }
            try #require(Date() < deadline, "cards: \(phone.activities), errors: \(errors)", sourceLocation: location)
            try Backend.run("pause_between_polls")
        }
    }

    /// Lets the kit's timers fire while it waits.
    func run(at location: SourceLocation = #_sourceLocation, until condition: () throws -> Bool) async throws {
        try await wait(at: location) {
            if try condition() { return true }
            phone.advance(2)
            return false
        }
    }

    func card(generation: Int) -> CarillonCard {
        CarillonCard(activity: name, instance: 1, generation: generation, channel: false)
    }

    func startLocally() async throws {
        try kit.start(card(generation: 0), type: phone.attributesType) { try phone.request(card(generation: 0)) }
        await settle()
    }

    func startByPush() async throws {
        try publishStart()
        try await wait { phone.scores == [0] }
    }

    func publishStart(_ query: String = "", attributes: [String: Any] = ["teams": "Red v Blue"]) throws {
        let aps: [String: Any] = [
            "event": "start", "attributes-type": phone.attributesType, "attributes": attributes,
            "content-state": ["score": 0], "alert": ["title": "Kick-off", "body": "Red v Blue"],
        ]
        try call("POST", "activities/\(name.pathSegment)/events?topic=\(topic)\(query)", ["aps": aps])
    }

    /// Publishes a score and waits until the only card shows it.
    func expectDelivery(
        to kind: String = "activities", at location: SourceLocation = #_sourceLocation
    ) async throws {
        let aps: [String: Any] = ["event": "update", "content-state": ["score": 1]]
        try call("POST", "\(kind)/\(name.pathSegment)/events", ["aps": aps])
        try await wait(at: location) { phone.scores == [1] }
    }

    func activity() throws -> JSON { try call("GET", "activities/\(name.pathSegment)") }

    func devices(of other: String? = nil) throws -> [JSON] {
        try call("GET", "devices?user=\(other ?? user)").devices.array
    }

    @discardableResult
    func call(_ method: String, _ path: String, _ body: Any = NSNull()) throws -> JSON {
        try Backend.run("call", "\(method) /v1/apps/\(app)/\(path)", body)
    }

    private func sign(device: String) throws -> String? {
        guard hasSession else { throw CancellationError() }
        jwtCount += 1
        let claims: [String: Any] = [
            "app": app, "sub": user, "device": device, "exp": Int(Date().timeIntervalSince1970) + jwtLifetime,
            "topics": topicPrefixes, "activities": ["match/"],
        ]
        return try Backend.run("sign", claims).string
    }

    private func relay(_ request: CarillonRequest) throws -> CarillonResponse {
        let body = String(decoding: request.body ?? Data(), as: UTF8.self)
        let response = try Backend.run("relay", "\(request.method) /v1/apps/\(app)/\(request.path)", body)
        return CarillonResponse(status: response.status.int ?? 0, body: Data((response.body.string ?? "").utf8))
    }
}
