import CarillonClockLiterals
import CarillonPrimitives
import CarillonRandomness
import LiveActivity
import Testing

@testable import CarillonDelivery

/// A sender for FCM whose requests are answered at once by `respond`.
private final class FCMWorld {
    let sender = Sender(lanes: .fcm(lanesMax: 100_000), timeoutMilliseconds: 10_000, seed: 1)
    let budget = UnlockedSendBudget(AdmissionSettings(), provider: .fcm)
    var respond: (PushRequest) -> ProviderResponse? = { _ in ProviderResponse(status: 200) }
    private(set) var sent: [(at: Int64, request: PushRequest)] = []
    private(set) var reports: [LaneReport] = []
    private(set) var time: Int64 = 0
    private var sequence: UInt64 = 0

    init(members: Int = 1, perSecond: Double = 10_000) {
        sender.charge(to: budget, loop: 0)
        sender.addApp(0, pool: PoolSettings(), broadcastsApart: false, now: now)
        var lease = SendingLease(untilBootMilliseconds: .distantFuture)
        lease.shares = [
            CeilingShare(app: 0, clusterPerSecond: perSecond, fraction: 1, provider: .fcm, members: members)
        ]
        budget.withBudget { $0.use(lease, now: 0) }
    }

    var now: Moment { Moment(wallMilliseconds: 1_800_000_000_000 + time, bootMilliseconds: time) }

    func offer(to device: Int, activity: UInt64 = 1, important: Bool = false, isFleeting: Bool = false) {
        sequence += 1
        var item = fcmItem(#"{"aps":{"content-state":{"n":\#(sequence)},"alert":"Goal"}}"#, isFleeting: isFleeting)
        item.expirationSeconds = now.wall.seconds + 3_600
        (item.keyHandle, item.sequence, item.important) = (activity, sequence, important)
        item.timestampSeconds = now.wall.seconds
        let token = Destination(kind: .startToken, app: 0, address: Array("@token-of-device:\(device)".utf8))
        sender.lanes.offer(
            item, to: CardAddress(start: activity, generation: 1, floor: 0).subscriber(of: token), now: now)
    }

    func run(for milliseconds: Int64) {
        for _ in 0..<milliseconds / 100 {
            time += 100
            for _ in 0..<3 { turn() }
        }
    }

    private func turn() {
        sender.tick(now: now)
        sender.dispatch(now: now) { _ in Departure() }
        while case let effects = sender.takeEffects(), !effects.isEmpty { effects.forEach(carryOut) }
        reports += sender.takeReports()
    }

    private func carryOut(_ effect: SenderEffect) {
        switch effect {
        case .connect(let link): sender.routes[link.route].pool.opened(link.connection, limit: 100, now: now)
        case .ping(let link): sender.routes[link.route].pool.pong(link.connection, now: now)
        case .close(let link, _): sender.closed(link, .asked, now: now)
        case .request(let request):
            sent.append((time, request))
            if let response = respond(request) {
                sender.answered(request.id, response, now: now)
            } else {
                sender.failed(request.id, mayHaveArrived: true, isCutOff: true, now: now)
            }
        default: break
        }
    }

    func peak(within window: Int64) -> Int {
        var (first, most) = (0, 0)
        for last in sent.indices {
            while sent[first].at <= sent[last].at - window { first += 1 }
            most = max(most, last - first + 1)
        }
        return most
    }
}

@Suite struct FCMSenderTests {
    @Test(arguments: [1, 3]) func aDeviceStaysWithinItsLimitsAndGetsAlertsAtOnceAndTheNewestStates(nodes: Int) {
        let world = FCMWorld(members: nodes)
        var (random, newest) = (SplitMix64(seed: 50), [UInt64: UInt64]())
        for second in 0..<3_700 {
            for activity: UInt64 in 1...3 where random.below(4) > 0 {
                world.offer(to: 1, activity: activity)
                newest[activity] = UInt64(world.sender.lanes.counters.offered)
            }
            if second % 300 == 299 {
                world.offer(to: 1, activity: 4, important: true)
                world.run(for: 100)
                #expect(world.sent.suffix(4).contains { $0.request.item.important && $0.at == world.time })
            }
            world.run(for: 1_000)
        }
        world.run(for: 60_000)
        #expect(world.peak(within: 60_000) * nodes <= 240)
        #expect((4_400...5_000).contains(world.peak(within: 3_600_000) * nodes))
        for (activity, sequence) in newest {
            #expect(world.sent.last { $0.request.item.keyHandle == activity }?.request.item.sequence == sequence)
        }
    }

    @Test func theProjectsQuotaPausesAllDevicesAndADevicesOnlyItself() {
        let reasons = [(FCMClassifier.deviceQuota, 2), ("QUOTA_EXCEEDED", 2), (FCMClassifier.projectQuota, 1)]
        for (reason, expected) in reasons {
            let world = FCMWorld()
            world.respond = { _ in ProviderResponse(status: 429, reason: Reason(reason), retryAfterMilliseconds: 30_000)
            }
            world.offer(to: 1)
            world.run(for: 1_000)
            world.respond = { _ in ProviderResponse(status: 200) }
            world.offer(to: 2)
            world.run(for: 28_000)
            #expect(world.sent.count == expected)
            world.run(for: 3_000)
            #expect(world.reports.count { $0.outcome == .accepted } == 2)
        }
    }

    @Test(arguments: [1, 3, 5], [2, 8]) func busyCardsLeaveAQuarterOfTheStoreFree(nodes: Int, cards: UInt64) {
        let world = FCMWorld(members: nodes)
        for _ in 0..<200 {
            for activity in 1...cards { world.offer(to: 1, activity: activity, isFleeting: true) }
            world.run(for: 1_000)
        }
        #expect(world.sent.allSatisfy { String(decoding: $0.request.body, as: UTF8.self).contains(#""ttl":"60s""#) })
        #expect((60...75).contains(world.peak(within: 60_000) * nodes))
        #expect(Set(world.sent.suffix(2 * Int(cards)).map(\.request.item.keyHandle)).count == Int(cards))
    }

    @Test(arguments: [(1, [1, 1, 2]), (100, [1, 1, 1, 2])] as [(Int, [UInt64])])
    func aLostAlertIsRepeatedBeforeANewerState(losses: Int, expected: [UInt64]) {
        let world = FCMWorld()
        world.respond = { [unowned world] _ in world.sent.count > losses ? ProviderResponse(status: 200) : nil }
        world.offer(to: 1, important: true)
        world.run(for: 1_000)
        world.offer(to: 1)
        world.run(for: 5_000)
        #expect(world.sent.map(\.request.item.sequence) == expected)
    }

    @Test(arguments: [false, true]) func startsPassPlainUpdatesAndClaimTheQuota(isWindowWide: Bool) {
        let world = FCMWorld(perSecond: 100)
        var item = fcmItem("{}")
        (item.isBulk, item.timestampSeconds) = (true, world.now.wall.seconds)
        for device in 0..<1_200 {
            let token = Destination(kind: .startToken, app: 0, address: Array("@token:\(device)".utf8))
            let card = CardAddress(start: 1, generation: 1, floor: 0).subscriber(of: token)
            item.event = device < 1_000 ? .update : .start
            item.isBulk = device < 1_000 ? device % 2 == 0 : isWindowWide
            world.sender.lanes.offer(item, to: item.event == .start ? token : card, now: world.now)
        }
        world.run(for: 500)
        let demand = world.budget.withBudget { $0.measureDemand(now: BootTime(milliseconds: world.time))[0] }
        #expect(demand.startsPerSecond > 0 && demand.urgentPerSecond == 0)
        world.run(for: 3_000)
        #expect(world.sent.prefix(216).count { $0.request.item.event == .start } == 200)
    }

    @Test func retriesWaitTenSecondsKeepTheAlertAndStopWithinAnHour() {
        for response in [nil, ProviderResponse(status: 503)] {
            let world = FCMWorld()
            world.respond = { _ in response }
            world.offer(to: 1, important: true)
            world.run(for: 5_000_000)
            let times = world.sent.map(\.at)
            #expect(times.count > 5 && zip(times, times.dropFirst()).allSatisfy { $1 - $0 >= 10_000 })
            #expect(times.last ?? 0 <= 3_601_000 && world.reports.last?.isFinal == true)
            #expect(world.sent.allSatisfy { String(decoding: $0.request.body, as: UTF8.self).contains("Goal") })
        }
    }

    @Test func alertsPassPlainUpdatesUnderTheProjectsQuota() {
        let world = FCMWorld(perSecond: 100)
        for device in 0..<1_000 { world.offer(to: device) }
        world.run(for: 1_000)
        for device in 0..<40 { world.offer(to: device, activity: 2, important: true) }
        world.run(for: 100)
        #expect(
            world.budget.withBudget { $0.measureDemand(now: BootTime(milliseconds: world.time))[0].urgentPerSecond } > 0
        )
        world.run(for: 900)
        #expect(
            world.budget.withBudget { $0.measureDemand(now: BootTime(milliseconds: world.time))[0].urgentPerSecond }
                == 0)
        #expect(world.sent.count { $0.request.item.important } == 40 && world.sent.count <= 210)
    }
}
