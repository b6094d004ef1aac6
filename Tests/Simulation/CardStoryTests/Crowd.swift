import CarillonAPI
import CarillonActivityTypes
import CarillonDelivery
import CarillonOwner
import LiveActivity
import Testing
import Wire

/// A backend with a few phones and the activity `match`, which is either small or has a partition on each of three
/// nodes. Phone `n` has the device ID `ph` and its number.
@MainActor final class Crowd {
    static let phones = 0..<6
    static let attributes = #","attributes-type":"T","attributes":{}"#

    let node: StoryNode
    private let timeline = Timeline(seed: 1, isTraced: false)
    private let isSplit: Bool
    private var pushes: [(event: EventKind?, address: String)] = []
    private var eventCount = 0

    init(isSplit: Bool) async throws {
        self.isSplit = isSplit
        node = StoryNode(timeline, activities: ["match"], splitThreshold: isSplit ? 6 : nil, nodeCount: isSplit ? 3 : 1)
        node.send = { [weak self] item, destination in
            guard destination.kind != .channel else { return .accepted }
            self?.pushes.append((item.event, String(decoding: destination.address, as: UTF8.self)))
            return .accepted
        }
        node.start()
        await timeline.run(for: Time.minute) { node.isServing }
        try #require(node.isServing)
    }

    func close() {
        #expect(timeline.failure == nil)
        node.stop()
        timeline.discardActions()
    }

    static func updateToken(_ phone: Int) -> String { "aa\(100_000 + phone)" }
    static func startToken(_ phone: Int) -> String { "bb\(100_000 + phone)" }
    static var updateTokens: [String] { phones.map(updateToken) }

    static func name(_ user: String, _ phone: Int) -> String {
        (user.isEmpty ? "" : #""user":"\#(user)\#(phone)","#) + #""device":"ph\#(phone)""#
    }

    func wait(_ duration: Int64 = 3 * Time.second) async { await timeline.run(for: duration) }

    func restartEachNode() async {
        node.stop()
        node.start()
        await timeline.run(for: Time.minute) { node.isServing }
        #expect(node.isServing)
    }

    /// Returns the status and the body. With `phone`, the request is that phone's own.
    @discardableResult func post(_ path: String, _ fields: String, as phone: (user: String, device: String)? = nil)
        async -> (status: Int, text: String)
    {
        eventCount += 1
        let request = HTTPRequest(
            method: "POST", target: "/v1/apps/\(StoryNode.app)/\(path)", header: ["idempotency-key": "e\(eventCount)"],
            body: Array("{\(fields)}".utf8))
        var response: HTTPResponse?
        if let phone, let claims = PhoneClaims.story(user: phone.user, device: phone.device, now: timeline.now) {
            node.serve(request, of: claims) { response = $0 }
        } else {
            node.serve(request) { response = $0 }
        }
        await timeline.run(for: 10 * Time.second) { response != nil }
        await wait(100)
        return (Int(response?.status ?? 0), response?.text ?? "")
    }

    /// Makes one request for each phone, and expects it to succeed.
    func postEach(_ path: String, of phones: Range<Int> = Crowd.phones, _ fields: (Int) -> String) async {
        for phone in phones {
            let response = await post(path, fields(phone))
            #expect(response.status == 200, "\(path): \(response.text)")
        }
    }

    /// Registers the start tokens for the users with this prefix, or for guests.
    func addDevices(of user: String, _ phones: Range<Int> = Crowd.phones, topic: String = "red") async {
        await updateDevices(phones) {
            #"\#(Self.name(user, $0)),"os_version":"17.2","add_topics":["\#(topic)"],"#
                + #""start_token":"\#(Self.startToken($0))""#
        }
    }

    func addTokens(of user: String, _ extra: String = "") async {
        await postEach("activities/match/tokens") {
            #"\#(Self.name(user, $0)),"token":"\#(Self.updateToken($0))"\#(extra)"#
        }
    }

    func addTokens(inBatch lines: [String]) async { await send(#""tokens","activity":"match""#, lines) }

    func updateDevices(_ phones: Range<Int> = Crowd.phones, _ fields: (Int) -> String) async {
        await send(#""update""#, phones.map { "{\(fields($0))}" })
    }

    /// Sends a batch, and expects all its lines to be accepted.
    private func send(_ action: String, _ lines: [String]) async {
        let header = #"{"seq":1000000,"app":"shop","command":"devices","action":\#(action)}"#
        let frames = ["CRL1", header, lines.joined(separator: "\n")].map { Array($0.utf8) }
        var response: GatewayMessage?
        if case .success(let message) = ProducerMessage.decode(frames) {
            node.ask(message, as: "backend") { response = $0 }
        }
        await wait(Time.second)
        #expect(response?.devicesDocument?["accepted"]?.integer == Int64(lines.count))
    }

    /// Starts the followers of a topic, of whom there must be enough for a split.
    func start(topic: String = "red") async throws {
        await publish("start", Self.attributes, query: "?topic=\(topic)")
        let key = try #require(Key(app: StoryNode.app, kind: .activity, name: "match"))
        let parts = node.owners.map { owner in owner.split(of: key)?.shards.count(where: owner.owns) ?? 0 }
        try #require(parts == (isSplit ? [1, 1, 1] : [0]))
    }

    func publish(_ event: String, _ extra: String = "", query: String = "") async {
        let aps = #""event":"\#(event)","content-state":{"n":\#(eventCount)},"alert":{"title":"a","body":"b"}"#
        let response = await post("activities/match/events\(query)", #""aps":{\#(aps)\#(extra)}"#)
        #expect(response.status < 300, "\(response.text)")
        await wait()
    }

    /// The tokens that have been sent an event of this kind since the last call, sorted.
    func takePushes(_ event: EventKind) async -> [String] {
        await wait()
        defer { pushes = [] }
        return pushes.filter { $0.event == event }.map(\.address).sorted()
    }

    /// The tokens that get the next update.
    func updated() async -> [String] {
        _ = await takePushes(.update)
        await publish("update")
        return await takePushes(.update)
    }
}
