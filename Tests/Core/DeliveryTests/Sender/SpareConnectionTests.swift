import CarillonRandomness
import Testing

@testable import CarillonDelivery

/// A sender whose connections open at once and carry 50 streams each.
private final class BusySender {
    let sender = Sender(lanes: LaneSettings(), timeoutMilliseconds: 1_000_000, seed: 1)
    private(set) var inFlight: [PushRequest] = []
    var time: Int64 = 0
    private var tokens = 0

    init(connections: Int) {
        var settings = PoolSettings()
        (settings.connectionsMax, settings.streamsMax) = (connections, 50)
        settings.lateAfterMilliseconds = 1_000_000
        settings.churn = Budget(capacity: 100, refillPerSecond: 1)
        sender.addApp(0, pool: settings, broadcastsApart: false, now: moment(0))
    }

    var route: PoolRoute { sender.routes[0] }

    func offer(_ count: Int, isBulk: Bool) {
        var push = item(1, at: moment(time))
        push.isBulk = isBulk
        for _ in 0..<count {
            tokens += 1
            let token = Destination(kind: .token, app: 0, address: Array(String(tokens).utf8))
            sender.lanes.offer(push, to: token, now: moment(time))
        }
    }

    /// Dispatches until the loop would sleep.
    func run() throws {
        for _ in 0..<1_000 {
            sender.dispatch(now: moment(time)) { _ in Departure() }
            let effects = sender.takeEffects()
            for effect in effects {
                if case .request(let request) = effect { inFlight.append(request) }
                if case .close(let link, _) = effect { sender.closed(link, .transient, now: moment(time)) }
                if case .ping(let link) = effect { route.pool.pong(link.connection, now: moment(time)) }
                if case .connect(let link) = effect {
                    route.pool.opened(link.connection, limit: nil, now: moment(time))
                }
            }
            if effects.isEmpty, !sender.canDispatch(route) { return }
        }
        Issue.record("the sending loop spins")
        throw CancellationError()
    }

    func accept(where isChosen: (PushRequest) -> Bool = { _ in true }) throws {
        inFlight.removeAll {
            isChosen($0) && sender.answered($0.id, ProviderResponse(status: 200), now: moment(time)) != nil
        }
        try run()
    }

    func refuseCredentials() throws {
        let refusal = ProviderResponse(status: 403, reason: Reason("InvalidProviderToken"))
        for request in inFlight.prefix(4) { sender.answered(request.id, refusal, now: moment(time)) }
        for request in inFlight.dropFirst(4) {
            sender.failed(request.id, mayHaveArrived: false, isCutOff: true, now: moment(time))
        }
        inFlight = []
        try run()
    }

    /// Sends a large audience until the pool has grown.
    func fill(afterSmallPush: Bool) throws {
        if afterSmallPush { offer(1, isBulk: false) }
        offer(4_000, isBulk: true)
        for _ in 0..<12 { try accept() }
    }
}

@Suite struct SpareConnectionTests {
    @Test func aSmallPushPassesALargeAudienceOnAConnectionOfItsOwn() throws {
        let busy = BusySender(connections: 6)
        try busy.fill(afterSmallPush: true)
        #expect(busy.route.pool.liveCount == 6 && busy.inFlight.count == 250)
        busy.offer(1, isBulk: false)
        try busy.run()
        let small = try #require(busy.inFlight.first { !$0.item.isBulk })
        #expect(busy.inFlight.count { $0.link == small.link } <= 2)
    }

    @Test(arguments: [(6, false), (4, true)])
    func aLargeAudienceUsesAllConnectionsIfItIsAloneOrThePoolIsSmall(connections: Int, afterSmallPush: Bool) throws {
        let busy = BusySender(connections: connections)
        try busy.fill(afterSmallPush: afterSmallPush)
        #expect(busy.inFlight.count == 50 * connections)
    }

    @Test func theConnectionIsGivenBackAfterAMinuteWithoutSmallPushes() throws {
        let busy = BusySender(connections: 6)
        try busy.fill(afterSmallPush: true)
        for second in 1...60 {
            busy.time = Int64(second) * 1_000
            #expect(busy.inFlight.count == 250)
            busy.offer(300, isBulk: true)
            try busy.accept()
        }
        #expect(busy.inFlight.count == 300)
    }

    @Test func theConnectionStaysAwakeWhileTheOthersHaveRoom() throws {
        let busy = BusySender(connections: 6)
        try busy.fill(afterSmallPush: true)
        while !busy.inFlight.isEmpty { try busy.accept() }
        for second in 1...8 {
            busy.time = Int64(second) * 1_000
            try busy.accept()
            busy.offer(200, isBulk: true)
            try busy.run()
            busy.offer(10, isBulk: true)
            try busy.run()
        }
        busy.offer(1, isBulk: false)
        try busy.run()
        let small = try #require(busy.inFlight.first { !$0.item.isBulk })
        #expect(busy.inFlight.count { $0.link == small.link } == 1)
    }

    @Test func aLargeAudienceTriesRefusedCredentialsAgain() throws {
        let busy = BusySender(connections: 6)
        try busy.fill(afterSmallPush: true)
        for round in 1...6 {
            busy.offer(400, isBulk: true)
            try busy.refuseCredentials()
            #expect(busy.route.pool.isRefused)
            for _ in 0..<20 where busy.inFlight.isEmpty {
                busy.time += 1_000
                busy.sender.tick(now: moment(busy.time))
                try busy.run()
            }
            try #require(busy.inFlight.count == 1, "round \(round)")
            // With so few successes the pool keeps its connections at a later refusal.
            var proven: Set<LinkID> = []
            for _ in 0..<8 { try busy.accept { proven.insert($0.link).inserted } }
        }
    }

    @Test(arguments: 1...20) func nothingWaitsWithoutAReasonAndEverythingIsSent(seed: UInt64) throws {
        var random = SplitMix64(seed: seed)
        let busy = BusySender(connections: Int.random(in: 3...8, using: &random))
        var offered = 0
        for _ in 0..<40 {
            let isBulk = Bool.random(using: &random)
            let count = Int.random(in: 1...(isBulk ? 400 : 60), using: &random)
            busy.offer(count, isBulk: isBulk)
            offered += count
            let share = Int.random(in: 0...4, using: &random)
            try busy.accept { _ in Int.random(in: 0..<4, using: &random) < share }
            let small = busy.route.laneGroups.reduce(0) { $0 + busy.sender.lanes.smallReadyCount($1) }
            #expect(small == 0 || busy.route.pool.room == 0)
            #expect(busy.sender.waiting(for: busy.route) == 0 || busy.route.pool.room <= 50)
        }
        while !busy.inFlight.isEmpty { try busy.accept() }
        #expect(busy.sender.takeReports().count { $0.outcome == .accepted } == offered)
        #expect(busy.route.pool.counters.overcommitted == 0)
    }
}
