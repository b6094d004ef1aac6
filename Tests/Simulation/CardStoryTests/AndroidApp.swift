import CarillonAPI
import CarillonSimulatedFCM
import Foundation

/// An app with the Kotlin library, as Docs/Protocol/Android.md describes it. The library itself is tested on the JVM.
@MainActor final class AndroidApp {
    private struct Request {
        let user: String
        let path: String
        /// Made when the request leaves.
        let body: () -> String
        let then: (HTTPResponse) -> Void
    }

    /// Called when the server has accepted a list of cards, and after the phone has changed.
    var onReport: () -> Void = {}
    var onChange: () -> Void = {}
    var phone = AndroidPhone()
    var isOnline = true
    var isEnabled = true
    private(set) var token: String
    private(set) var device: String
    private var user: String?
    private var serial = 1
    private var queue: [Request] = []
    private var isSending = false
    private let index: Int
    private let timeline: Timeline
    private let story: Story
    private let node: StoryNode

    init(_ timeline: Timeline, _ story: Story, index: Int, _ node: StoryNode) {
        (self.timeline, self.story, self.index, self.node) = (timeline, story, index, node)
        (device, token) = (story.deviceID(ofPhone: index, installation: 1), "fcm-token-of-phone:\(index)-1")
    }

    func rotateToken() {
        serial += 1
        token = "fcm-token-of-phone:\(index)-\(serial)"
        register()
    }

    /// A new installation always has a new token.
    func reinstall() {
        (user, queue, phone, isEnabled) = (nil, [], AndroidPhone(), true)
        rotateToken()
        device = story.deviceID(ofPhone: index, installation: serial)
    }

    func signIn(_ name: String) {
        user = name
        phone.signIn()
        register()
    }

    func signOut(then: @escaping () -> Void) {
        post("devices/remove") {
            #"{"end":true}"#
        } then: { _ in
            then()
        }
        phone.signOut(at: timeline.now)
        user = nil
    }

    func update(_ fields: String) { post("devices") { "{\(fields)}" } }

    func restart(_ name: String) {
        list()
        post("activities/\(name)/cards/restart") { "{}" }
    }

    /// At launch, and after deleted messages.
    func refresh() {
        register()
        list { [self] in for card in phone.cards(at: timeline.now) where card.status == .running { check(card) } }
        resume()
    }

    func receive(_ data: [String: String]) {
        phone.receive(data, at: timeline.now)
        for card in phone.cards(at: timeline.now) where card.awaitsCheck { check(card) }
        onChange()
    }

    func list(then: @escaping () -> Void = {}) {
        let wasEnabled = isEnabled
        post("devices") { [self] in
            let cards = phone.cards(at: timeline.now).map {
                #"{"activity":"\#($0.activity)","instance":\#($0.instance),"generation":\#($0.generation),"#
                    + #""status":"\#($0.status.rawValue)"}"#
            }
            return #"{"cards":[\#(cards.joined(separator: ","))]}"#
        } then: { [self] _ in
            // The registration before it has not told of a switch that was changed since.
            if isEnabled == wasEnabled { onReport() }
            then()
        }
    }

    func resume() {
        guard !isSending, isOnline, let request = queue.first,
            let claims = PhoneClaims.story(user: request.user, device: device, now: timeline.now)
        else { return }
        isSending = true
        let (body, sender) = (request.body(), device)
        let message = HTTPRequest(
            method: "POST", target: "/v1/apps/\(StoryNode.app)/\(request.path)", body: Array(body.utf8))
        timeline.after(timeline.draw(20...300)) { [self] in
            node.serve(message, of: claims) { [self] response in
                timeline.trace("android \(index) \(request.path) \(body) -> \(response.status) \(response.text)")
                timeline.after(response.status >= 500 ? 2 * Time.second : 30) { [self] in
                    isSending = false
                    if response.status < 500, sender == device { queue.removeFirst().then(response) }
                    resume()
                }
            }
        }
    }

    private func register() { update(#""fcm_token":"\#(token)","activities_enabled":\#(isEnabled)"#) }

    private func check(_ card: ListedCard) {
        let (asker, path) = (user, "activities/\(card.activity)/cards/check")
        // The library's outbox holds one check for each activity.
        let waiting = queue.dropFirst(isSending ? 1 : 0)
        if let index = waiting.firstIndex(where: { $0.path == path }) { queue.remove(at: index) }
        post(path) {
            #"{"instance":\#(card.instance),"generation":\#(card.generation)}"#
        } then: { [self] response in
            guard response.status == 200, user == asker else { return }
            let json = (try? JSONSerialization.jsonObject(with: Data(response.body))) as? [String: Any] ?? [:]
            let began = (json["began"] as? Int).map(Int64.init)
            phone.apply(Self.verdict(in: json), began: began, to: card, at: timeline.now)
            let isForgotten = !phone.cards(at: timeline.now).contains { $0.activity == card.activity }
            if began != nil, isForgotten { list() }
            onChange()
        }
    }

    private static func verdict(in json: [String: Any]) -> CardCheck {
        if json["keep"] as? Bool == false { return .remove }
        guard let aps = (json["payload"] as? [String: Any])?["aps"] as? [String: Any] else { return .keep }
        guard aps["event"] as? String != "end", let state = aps["content-state"],
            let text = try? JSONSerialization.data(withJSONObject: state)
        else { return .remove }
        return .state(String(decoding: text, as: UTF8.self), timestamp: Int64(json["timestamp"] as? Int ?? 0))
    }

    private func post(_ path: String, body: @escaping () -> String, then: @escaping (HTTPResponse) -> Void = { _ in }) {
        guard let user else { return }
        queue.append(Request(user: user, path: path, body: body, then: then))
        resume()
    }
}
