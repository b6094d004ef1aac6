import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCluster
@testable import CarillonCoordination
@testable import CarillonDelivery

/// Nodes share a `cluster_per_second` of 100, with a burst of 10.
@Suite struct CeilingTests {
    private static let all: [String] = ["n1", "n2", "n3"]
    /// The nodes whose requests are alerts.
    private var alerting: Set<String> = []
    /// The nodes whose requests are Android starts.
    private var starting: Set<String> = []
    private var net = NodeNet(all, placedOnly: [0, Shard.registry])
    /// The requests beyond the ceiling, in the worst period that ends now.
    private var excess: Double = 0

    init() throws {
        for name in Self.all { limit(name) }
        let hasLeases = net.until(30_000) { net in Self.all.allSatisfy(net.maySend) }
        try #require(hasLeases)
        net.delayMilliseconds = 10
        net.advance(1_500)
    }

    private mutating func limit(_ name: String) {
        var settings = AdmissionSettings()
        settings.appDefault = Budget(capacity: 10, refillPerSecond: 1_000)
        net.budgets[name] = UnlockedSendBudget(settings)
        net.nodes[name]?.core.use([Ceiling(app: 0, name: "cricket", perSecond: 100)])
    }

    private func send(_ count: Int, from name: String) -> Int {
        guard net.up.contains(name), net.maySend(name) else { return 0 }
        let (urgent, now) = (alerting.contains(name) ? count : 0, net.now.boot)
        let claim = BudgetClaims.Claim(
            claimant: 0, wanted: count, waiting: count, urgent: urgent, starts: starting.contains(name) ? count : 0)
        return net.budgets[name]?.withBudget { $0[0, now].charge(claim, now: now).count } ?? 0
    }

    /// Lets nodes send all they may, checks the ceiling throughout, and returns their requests in the last second.
    private mutating func run(_ busy: [String], seconds: Int) -> [Int] {
        var counts: [Int] = []
        var worst: Double = 0
        for step in 0..<seconds * 100 {
            net.advance(10)
            let sent = busy.map { send(1_000, from: $0) }
            counts = step % 100 == 0 ? sent : zip(counts, sent).map(+)
            excess = max(0, excess - 1.1) + Double(sent.reduce(0, +))
            worst = max(worst, excess)
        }
        #expect(worst <= 10)
        return counts
    }

    @Test mutating func sharesFollowDemandWithinTwoSeconds() {
        #expect(run(Self.all, seconds: 2).allSatisfy { (30...36).contains($0) })
        for name in Self.all {
            _ = run([name], seconds: 2)
            let now = net.now.boot
            #expect(net.budgets[name]?.withBudget { $0.usage(of: 0, now: now).limitPerSecond } ?? 0 >= 90)
            #expect(run([name], seconds: 1)[0] >= 90)
        }
        #expect(send(1, from: "n1") == 1, "an idle node needs no lease round for its first push")
    }

    @Test mutating func alertsGoBeforeThePlainUpdatesOfOtherNodes() {
        _ = run(Self.all, seconds: 2)
        alerting = ["n2"]
        var counts = run(Self.all, seconds: 2)
        #expect(counts[1] >= 90 && counts[0] > 0 && counts[2] > 0, "\(counts)")
        alerting = ["n1", "n2"]
        counts = run(Self.all, seconds: 2)
        #expect(counts[0] >= 45 && counts[1] >= 45, "\(counts)")
        alerting = []
        #expect(run(Self.all, seconds: 2).allSatisfy { (30...36).contains($0) })
    }

    @Test mutating func startsGoBeforeThePlainUpdatesOfOtherNodesAndAfterTheirAlerts() {
        starting = ["n1"]
        var counts = run(Self.all, seconds: 3)
        #expect(counts[0] >= 90 && counts[1] > 0 && counts[2] > 0, "\(counts)")
        alerting = ["n2"]
        counts = run(Self.all, seconds: 2)
        #expect(counts[1] >= 89 && counts[0] > counts[2] && counts[2] > 0, "\(counts)")
    }

    @Test(arguments: [false, true]) mutating func itHoldsWhileCoordinatorAndMembersChange(isCutOff: Bool) throws {
        let leader = try #require(net.coordinator)
        _ = run([leader], seconds: 2)
        if isCutOff { net.isolate(leader) } else { net.kill(leader) }
        #expect(run(Self.all, seconds: 7).reduce(0, +) >= 90)
        net.cut = []
        for name in [leader, "n4"] {
            net.start(name)
            limit(name)
        }
        let counts = run(Self.all + ["n4"], seconds: 6)
        #expect(counts.allSatisfy { (22...28).contains($0) }, "\(counts)")
    }
}

/// Shares whose messages are late or come from an older release.
@Suite struct HeldSharesTests {
    private var shares = HeldShares()

    init() { (shares.ceilings, shares.members) = ([Ceiling(app: 0, name: "a", perSecond: 100)], 4) }

    @Test mutating func aLateGrantDoesNotBringBackAShareThatWasGivenUp() {
        _ = shares.apply([BudgetShare(app: "a", parts: 0)], request: 2)
        _ = shares.apply([BudgetShare(app: "a", parts: 900_000)], request: 1)
        #expect(shares.current.map(\.perSecond) == [1.25])
    }

    @Test mutating func anOlderCoordinatorsShareForTheUrgentPartIsIgnored() {
        _ = shares.apply([BudgetShare(app: "a", parts: 487_500), BudgetShare(app: "a", parts: 1_000)], request: 1)
        #expect(shares.current.map(\.perSecond) == [50])
    }

    @Test mutating func aLeaseWithoutSharesMeansEqualParts() {
        _ = shares.apply([], request: 1)
        #expect(shares.current.map(\.perSecond) == [25])
    }
}
