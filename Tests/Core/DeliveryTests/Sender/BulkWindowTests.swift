import CarillonRandomness
import Testing

@testable import CarillonDelivery

/// An endless large audience and a host that serves two requests in a millisecond, in the order of their arrival.
private final class Host {
    let sender = Sender(lanes: LaneSettings(), timeoutMilliseconds: 1_000_000, seed: 1)
    /// The host's latency apart from its queue.
    var latency: ClosedRange<Int64> = 50...50
    private var random = SplitMix64(seed: 1)
    private var time: Int64 = 0
    private var tokens = 0
    private var queue: [(request: PushRequest, since: Int64)] = []
    private var responses: [Int64: [(request: PushRequest, since: Int64)]] = [:]

    /// The pool has 800 streams. With `floor` at that number, the window never limits.
    init(floor: Int = 64) {
        var settings = PoolSettings()
        (settings.connectionsMax, settings.streamsMax, settings.bulkWindowMin) = (2, 400, floor)
        settings.lateAfterMilliseconds = 1_000_000
        sender.addApp(0, pool: settings, broadcastsApart: false, now: moment(0))
    }

    var window: Int { sender.routes[0].yielding.window }

    /// Returns how many pushes of the large audience were answered, and the longest latency of a small push.
    @discardableResult func run(_ milliseconds: Int64, bulk: Bool = true, small: Bool = true) -> (Int, Int64) {
        var (answered, longest): (Int, Int64) = (0, 0)
        for _ in 0..<milliseconds / 10 {
            time += 10
            for (request, since) in responses.removeValue(forKey: time / 10) ?? [] {
                sender.answered(request.id, ProviderResponse(status: 200), now: moment(time))
                if request.item.isBulk { answered += 1 } else { longest = max(longest, time - since) }
            }
            if small, time % 50 == 0 { offer(1, isBulk: false) }
            if bulk { offer(max(0, 100 - sender.waiting(for: sender.routes[0])), isBulk: true) }
            dispatch()
            for entry in queue.prefix(20) {
                responses[(time + Int64.random(in: latency, using: &random)) / 10, default: []].append(entry)
            }
            queue.removeFirst(min(20, queue.count))
        }
        return (answered, longest)
    }

    private func offer(_ count: Int, isBulk: Bool) {
        var push = item(1, at: moment(time))
        push.isBulk = isBulk
        for _ in 0..<count {
            tokens += 1
            sender.lanes.offer(push, to: token(tokens), now: moment(time))
        }
    }

    private func dispatch() {
        sender.dispatch(now: moment(time)) { _ in Departure() }
        for effect in sender.takeEffects() {
            let pool = sender.routes[0].pool
            if case .request(let request) = effect { queue.append((request, time)) }
            if case .connect(let link) = effect { pool.opened(link.connection, limit: nil, now: moment(time)) }
            if case .ping(let link) = effect { pool.pong(link.connection, now: moment(time)) }
        }
        _ = sender.takeReports()
    }
}

@Suite struct BulkWindowTests {
    @Test(arguments: [(64, 50...120), (800, 390...450)] as [(Int, ClosedRange<Int64>)])
    func smallPushesStopQueueingAndTheLargeAudienceLosesNothing(floor: Int, expected: ClosedRange<Int64>) {
        let host = Host(floor: floor)
        host.run(500, bulk: false)
        host.run(2_000)
        let (answered, longest) = host.run(1_000)
        #expect(expected.contains(longest) && answered >= 1_950)
    }

    @Test func aUsualLatencyThatWasLearnedOnABusyNodeIsCorrected() {
        let host = Host()
        host.latency = 1_000...1_000
        host.run(1_500, bulk: false)
        host.latency = 50...50
        host.run(2_000)
        #expect(host.sender.routes[0].yielding.usualMilliseconds < 450)
    }

    @Test func thereIsNoLimitWithoutSmallPushes() {
        let host = Host()
        host.run(1_500, small: false)
        #expect(host.window == 0 && host.sender.inFlight == 800)
        host.run(1_500)
        #expect(host.window > 0)
        host.run(10_500, bulk: false, small: false)
        #expect(host.window == 0)
    }

    @Test func aHostThatIsSlowForEveryoneKeepsAllStreamsBusy() {
        let host = Host()
        host.latency = 450...650
        host.run(5_000, bulk: false)
        host.run(3_000)
        #expect(host.sender.inFlight == 800)
    }

    @Test func fullSpeedReturnsAfterTheHostHasSlowedDown() {
        let host = Host()
        host.run(500, bulk: false)
        host.run(1_500)
        host.latency = 200...200
        host.run(8_000)
        #expect(host.run(1_000).0 >= 1_800)
    }
}
