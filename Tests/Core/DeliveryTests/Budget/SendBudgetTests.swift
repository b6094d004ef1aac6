import CarillonClockLiterals
import CarillonPrimitives
import Testing

@testable import CarillonDelivery

/// The rate at which requests leave a node.
@Suite struct SendBudgetTests {
    private func budget(perSecond: Int = 100, burst: Int = 10) -> UnlockedSendBudget {
        var settings = AdmissionSettings()
        settings.appDefault = Budget(capacity: burst, refillPerSecond: perSecond)
        return UnlockedSendBudget(settings)
    }

    private func world(
        _ budget: UnlockedSendBudget, loop: Int = 0,
        _ peer: @escaping (SendingWorld.Arrival) -> SendingWorld.Reply = { _ in .response(200) }
    ) -> SendingWorld {
        let world = SendingWorld(connections: 16, peer)
        world.sender.charge(to: budget, loop: loop)
        return world
    }

    /// The requests in each second, while `load` gets an update every second.
    private func rates(_ world: inout SendingWorld, seconds: Int, load: Range<Int> = 0..<0) -> [Int] {
        (0..<seconds).map { _ in
            let before = world.requests
            world.offer(load)
            for _ in 0..<100 { world.step() }
            return world.requests - before
        }
    }

    @Test func aLargeAudienceKeepsTheRateAndOutlastsItsTimestamps() {
        var world = world(budget())
        world.offer(0..<2_500, isBulk: true)
        let rates = rates(&world, seconds: 26)
        #expect(rates.prefix(24).allSatisfy { (90...110).contains($0) }, "\(rates)")
        #expect(world.isDone && world.requests == 2_500 && world.sender.lanes.counters.stale > 0)
        #expect(world.connects <= 2, "the pool does not grow with a backlog that waits for the budget")
    }

    @Test(arguments: [429, 503, 0] as [UInt16]) func retriesAreCharged(status: UInt16) {
        var world = world(budget()) { $0.number % 2 == 1 ? .response(200) : status == 0 ? .reset : .response(status) }
        let rates = (0..<8).flatMap { self.rates(&world, seconds: 1, load: $0 * 100..<$0 * 100 + 100) }
        #expect(rates.allSatisfy { $0 <= 110 } && world.sender.lanes.counters.retried > 0, "\(rates)")
    }

    @Test func threadsShareOneRateAndTakeTurns() {
        let budget = budget()
        var (busy, other) = (world(budget), world(budget, loop: 1))
        busy.offer(0..<1_000, isBulk: true)
        for step in 0..<300 {
            if step == 100 { other.offer(0..<20) }
            if step == 160 { #expect(other.isDone) }
            busy.step()
            other.step()
        }
        #expect((280...310).contains(busy.requests + other.requests))
    }

    @Test(arguments: [false, true]) func anImportantEventLeavesItsPlaceInTheBacklog(isBulk: Bool) {
        var world = world(budget())
        world.offer(0..<300, isBulk: true)
        world.offer(300..<600)
        world.run(1)
        let last = isBulk ? 299 : 599
        world.offer(last..<last + 1, important: true, isBulk: isBulk)
        #expect(world.run(1) { $0.arrived[token(last)] == 2 } < 0.1)
        world.run(6) { $0.isDone }
        #expect(world.isDone && world.requests == 600)
    }

    @Test func aLoopSleepsWhileItWaitsForTheBudget() throws {
        var world = world(budget(perSecond: 1, burst: 1))
        world.offer(0..<5)
        world.run(0.5)
        #expect(!world.sender.canDispatch(world.sender.routes[0]))
        #expect((1...100).contains(try #require(world.sender.nextDeadline) - world.now.boot))
    }

    @Test func manyThrottledDestinationsLowerEvenTheDefaultRateUntilTheyStop() {
        let budget = budget(perSecond: 1_000_000, burst: 10_000)
        var world = world(budget) { $0.time < 5_000 && $0.number % 2 == 0 ? .response(429) : .response(200) }
        let rates = rates(&world, seconds: 15, load: 0..<400)
        #expect(rates[0] >= 400 && rates[3] <= 100 && rates[14] >= 400, "\(rates)")
        let usage = budget.withBudget { $0.usage(of: 0, now: world.now.boot) }
        #expect(usage.throttledPerSecond == nil && usage.slowdowns >= 3)
    }

    @Test func oneThrottledDestinationLowersNothing() {
        var budget = AppBudget(Budget(capacity: 10, refillPerSecond: 100), now: 0)
        for time in 0..<100 as Range<Int64> { budget.noteThrottled(token(1), now: BootTime(milliseconds: time)) }
        #expect(budget.usage(now: 1_000).limitPerSecond == 100)
    }

    @Test func aStalledThreadLosesItsReservation() {
        var budget = AppBudget(Budget(capacity: 1, refillPerSecond: 10), now: 0)
        _ = budget.charge(BudgetClaims.Claim(claimant: 1, wanted: 50, waiting: 50), now: 0)
        let claim = BudgetClaims.Claim(claimant: 2, wanted: 1, waiting: 1)
        #expect([100, 300].map { budget.charge(claim, now: $0).count } == [0, 1])
    }
}
