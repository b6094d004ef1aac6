import CarillonAPI
import Foundation

@testable import CarillonKit

/// An app that uses the kit as Docs/Kit.md says, over its launches and installations.
@MainActor final class StoryApp {
    /// Called when the server has accepted a list of cards, with the number of running ones and its arrival time.
    var onReport: (Int, Int64) -> Void = { _, _ in }
    private(set) var process: AppProcess?
    /// Whether the backend has changed the user since the last launch.
    private(set) var hasNewSession = false
    /// How many requests the kit has attempted, apart from accepted ones that had nothing but an update token.
    private(set) var reportCount = 0
    private let timeline: Timeline
    private let handset: Handset
    private let node: StoryNode
    private let story: Story
    private var container: AppContainer
    private var installations = 1
    /// The user for whom the app's backend signs JWTs.
    private var session: String?
    /// The user of the JWT that the process has in memory.
    private var cachedUser: String?

    init(_ timeline: Timeline, _ story: Story, _ handset: Handset, _ node: StoryNode) {
        (self.timeline, self.story, self.handset, self.node) = (timeline, story, handset, node)
        container = AppContainer(device: story.deviceID(ofPhone: handset.index, installation: 1))
    }

    var device: String { story.deviceID(ofPhone: handset.index, installation: installations) }

    @discardableResult
    func open() -> Carillon? { wake(foregroundTime: timeline.draw(1_000...20_000)) }

    @discardableResult
    func wake(foregroundTime: Int64 = 0) -> Carillon? {
        if let process {
            process.wake(foregroundTime: foregroundTime)
            return process.kit
        }
        let new = AppProcess(timeline, handset, container) { [weak self] in self?.send($0, reply: $1) }
        (process, hasNewSession) = (new, false)
        new.wake(foregroundTime: foregroundTime)
        new.kit?.launch(sources: [new])
        let digits = Array(handset.ordinaryToken)
        new.kit?.setNotificationToken(
            Data(stride(from: 0, to: digits.count, by: 2).compactMap { UInt8(String(digits[$0...$0 + 1]), radix: 16) }))
        if let session { new.kit?.signIn(user: session) }
        return new.kit
    }

    func terminate() {
        process.take()?.terminate()
        cachedUser = nil
    }

    func update() {
        terminate()
        container.build += 1
    }

    func reinstall(keepsTokens: Bool) {
        terminate()
        installations += 1
        (container, session) = (AppContainer(device: device), nil)
        handset.reinstall(keepsTokens: keepsTokens)
    }

    func signIn(_ user: String) {
        let kit = open()
        session = user
        kit?.signIn(user: user)
    }

    /// The app finds the new session at its next launch.
    func replaceSession(with user: String) {
        terminate()
        (session, hasNewSession) = (user, true)
    }

    /// The session lasts until the kit has made its first attempt.
    func signOut() async {
        let kit = open()
        Task { await kit?.signOut() }
        await timeline.run(for: 2 * Time.second)
        session = nil
    }

    private static func acceptedList(in request: CarillonRequest, _ response: CarillonResponse) -> [Report.Card]? {
        guard response.status == 200,
            let body = try? JSONDecoder().decode(Report.Body.self, from: request.body ?? Data())
        else { return nil }
        return body.cards
            ?? zip(body.then ?? [], response.followers).first { $0.body.cards != nil && $1.status == 200 }?.0.body.cards
    }

    private static func withoutSettingsAndCards(_ body: Data) -> Data {
        func bare(_ value: Any) -> Any {
            if let list = value as? [Any] { return list.map(bare) }
            guard let object = value as? [String: Any] else { return value }
            return object.filter { !["frequent_updates", "cards"].contains($0.key) }.mapValues(bare)
        }
        return (try? JSONSerialization.data(withJSONObject: bare(JSONSerialization.jsonObject(with: body)))) ?? body
    }

    private func send(_ request: CarillonRequest, reply: @escaping AppProcess.Reply) {
        reportCount += 1
        guard handset.isOnline else { return timeline.after(5) { reply(.failure(URLError(.notConnectedToInternet))) } }
        guard request.user == session || request.user == cachedUser,
            let claims = PhoneClaims.story(user: request.user, device: request.device, now: timeline.now)
        else {
            return timeline.after(50) { reply(.success(CarillonResponse(status: 403, body: Data()))) }
        }
        cachedUser = request.user
        let target = "/v1/apps/\(StoryNode.app)/\(request.path)"
        let sent = story.traits.contains(.bareReports) ? request.body.map(Self.withoutSettingsAndCards) : request.body
        let message = HTTPRequest(method: request.method, target: target, body: Array(sent ?? Data()))
        timeline.after(timeline.draw(20...300)) { [self] in
            let arrivedAt = timeline.now
            node.serve(message, of: claims) { [self] response in
                let body = String(decoding: message.body, as: UTF8.self)
                timeline.trace("phone \(handset.index) \(request.path) \(body) -> \(response.status) \(response.text)")
                let answer = CarillonResponse(status: Int(response.status), body: Data(response.body))
                if response.status == 200, request.path.hasSuffix("/tokens"), !body.contains(#""then":"#) {
                    reportCount -= 1
                }
                if let list = Self.acceptedList(in: request, answer) {
                    onReport(list.count { $0.status == .running }, arrivedAt)
                }
                timeline.after(30) { [self] in
                    reply(handset.isOnline ? .success(answer) : .failure(URLError(.networkConnectionLost)))
                }
            }
        }
    }
}

extension PhoneClaims {
    @MainActor static func story(user: String, device: String, now: Int64) -> PhoneClaims? {
        let payload =
            #"{"app":"\#(StoryNode.app)","sub":"\#(user)","device":"\#(device)","#
            + #""exp":\#(now / 1_000 + 600),"topics":[""],"activities":[""]}"#
        let parts = [#"{"alg":"HS256"}"#, payload, "signature"].map {
            String(decoding: Data($0.utf8).base64EncodedData().prefix { $0 != UInt8(ascii: "=") }, as: UTF8.self)
        }
        return try? PhoneToken(parts.joined(separator: ".")).claims(for: StoryNode.app, nowMilliseconds: now)
    }
}

extension HTTPResponse {
    var text: String { String(decoding: body, as: UTF8.self) }
}
