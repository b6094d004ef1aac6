import LiveActivity
import Testing

@testable import CarillonDelivery

@Suite struct BatchTests {
    private let sender = Sender(lanes: LaneSettings(), timeoutMilliseconds: 1_000, seed: 1)
    private var pool: ConnectionPool { sender.routes[0].pool }

    /// Starts with two proven connections of 2,500 streams.
    init() throws {
        var settings = PoolSettings()
        (settings.connectionsMin, settings.streamsMax) = (2, 2_500)
        sender.addApp(0, pool: settings, broadcastsApart: false, now: moment(0))
        for case .connect(let link) in sender.takeEffects() { pool.opened(link.connection, limit: nil, now: moment(0)) }
        offer(2)
        accept(dispatch())
        try #require(pool.room == 5_000)
    }

    private func offer(_ count: Int) {
        for number in 0..<count {
            let token = Destination(kind: .token, app: 0, address: Array(String(number).utf8))
            sender.lanes.offer(item(1), to: token, now: moment(0))
        }
    }

    private func dispatch() -> [PushRequest] {
        sender.dispatch(now: moment(0)) { _ in Departure() }
        return sender.takeEffects().compactMap { if case .request(let request) = $0 { request } else { nil } }
    }

    private func accept(_ requests: [PushRequest]) {
        for request in requests { sender.answered(request.id, ProviderResponse(status: 200), now: moment(0)) }
    }

    @Test func thePoolDoesNotGrowWhileResponsesKeepUp() {
        offer(12_000)
        var sizes: [Int] = []
        while sender.canDispatch(sender.routes[0]) {
            let requests = dispatch()
            sizes.append(requests.count)
            accept(requests)
        }
        #expect(sizes.reduce(0, +) == 12_000)
        #expect(sizes.prefix(2) == [3_000, 1_024], "a batch is larger right after many offers")
        #expect(pool.counters.connects == 2)
    }

    @Test func thePoolGrowsOnceItsStreamsAreInUse() {
        offer(12_000)
        while sender.canDispatch(sender.routes[0]) { _ = dispatch() }
        #expect(sender.inFlight == 5_000 && pool.counters.overcommitted == 0)
        #expect(pool.liveCount == 4)
    }

    @Test(arguments: [(10, 9), (256, 1)])
    func onlyLargeBatchesUseAConnectionForManyRequestsInARow(count: Int, changes: Int) {
        offer(count)
        let links = dispatch().map(\.link)
        #expect(zip(links, links.dropFirst()).count { $0 != $1 } == changes)
    }

    @Test func aSharedBodyFollowsEveryChangeOfItsItem() {
        var cache = BodyCache()
        var push = item(1)
        (push.isBulk, push.timestampSeconds, push.payload) = (true, 1, Array(#"{"alert":1,"a":1}"#.utf8))
        push.layout = PayloadLayout(stampOffset: 1, stampLength: 0, stampInsertion: .beforeMembers)
        (push.layout.alertOffset, push.layout.alertLength) = (1, 10)
        func body() -> String? { cache.body(of: SharedItem(push)).map { String(decoding: $0, as: UTF8.self) } }
        for _ in 0..<2 { #expect(body() == #"{"timestamp":1,"alert":1,"a":1}"#) }
        push.quiet = true
        #expect(body() == #"{"timestamp":1,"a":1}"#)
        push.timestampSeconds = 2
        #expect(body() == #"{"timestamp":2,"a":1}"#)
        push.payload = Array(#"{"alert":1,"a":2}"#.utf8)
        #expect(body() == #"{"timestamp":2,"a":2}"#)
        push.layout.stampOffset = 100
        for _ in 0..<2 { #expect(body() == nil) }
    }
}
