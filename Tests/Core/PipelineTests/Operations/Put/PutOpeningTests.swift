import CarillonActivityTypes
import CarillonDelivery
import Testing
import Wire

/// What a backend learns about cards that have not started, and what those get once they do.
@Suite struct PutOpeningTests {
    private let poller: Poller

    init() throws {
        poller = try Poller()
        try poller.cluster.addFollowers(1..<2, osVersion: "18.2")
    }

    @Test(arguments: [(1, Outcome.apnsAccepted), (2, .failed)])
    func theOpeningCallHasItsStartsOutcome(user: Int, outcome: Outcome) throws {
        try poller.put(1, #""id":"a","users":["u\#(user)"],"attributes_type":"T""#)
        poller.wait(seconds: 5)
        try poller.cluster.ask(#""status","activity":"match","id":"a""#)
        let report: EventReport? = if case .outcome(_, let report) = poller.node.lastResponse { report } else { nil }
        #expect(report?.outcome == outcome)
    }

    @Test(arguments: [Poller.anna, #""topics":["t"],"attributes_type":"T""#], [0, 200] as [Int64])
    func aHeldStartRingsTheNewestAlertOnce(audience: String, seconds: Int64) throws {
        try poller.pause()
        try poller.put(1, audience, Poller.alert("Left"))
        poller.wait(seconds: seconds)
        try poller.put(2, audience, Poller.alert("Near"))
        try poller.put(3, audience)
        poller.cluster.moveAll()
        try poller.resume()
        poller.wait(seconds: 15)
        let pushes = poller.pushes().drop { !$0.contains("start") }
        #expect(pushes.first?.hasSuffix("Near") == true && pushes.count { $0.hasSuffix("Near") } == 1, "\(pushes)")
    }

    @Test func anUpdateToAndroidHasNoOutcomeUntilFCMResponds() throws {
        let poller = try Poller { ($0.androidApps, $0.firebaseProjects) = ([0], [0: "first"]) }
        let device = #"{"user":"u1","device":"d","fcm_token":"a-token-of-an-android-phone:0123456789"}"#
        try poller.cluster.ask(#""devices","action":"update""#, lines: [device])
        var outcomes: [Outcome?] = []
        for state in 1...2 {
            try poller.put(state, #""id":"\#(state)""#, Poller.anna)
            poller.wait(seconds: 30)
            try poller.cluster.ask(#""status","activity":"match","id":"\#(state)""#)
            if case .outcome(_, let report) = poller.node.lastResponse { outcomes.append(report.outcome) }
            poller.node.acceptsPushes = false
        }
        #expect(outcomes == [.apnsAccepted, .accepted])
    }

    @Test func aHeldStartKeepsTheActivityWatched() throws {
        try poller.pause()
        try poller.put(1, Poller.anna)
        poller.wait(seconds: 1_000)
        try poller.put(1, Poller.anna)
        #expect(poller.ack?.put?.isWatched == true)
    }

    @Test(arguments: [false, true]) func aUserWhomOnlyFallbacksReachKeepsItWatched(hasFallback: Bool) throws {
        try poller.addNotificationToken(user: 2)
        let audience = #""users":["u2"],"attributes_type":"T""#
        try poller.put(1, audience, Poller.alert("Go"), #""fallback":\#(hasFallback)"#)
        poller.wait(seconds: 1_000)
        try poller.put(1, audience)
        #expect(poller.ack?.put?.isWatched == hasFallback)
    }

    @Test func aRestartedCardIsAwaited() throws {
        let holder = #""activity":"match","user":"u1","device":"d""#
        try poller.put(1, Poller.anna)
        try poller.startCard()
        try poller.cluster.ask(#""unregister",\#(holder),"token":"\#(SplitCluster.token(1))""#)
        #expect(try poller.cluster.report()?.starts.map(\.card) == ["token-lost"])
        try poller.cluster.ask(#""cards","action":"restart",\#(holder)"#)
        #expect(try poller.cluster.report()?.starts.map(\.card) == ["awaiting-phone"])
    }

    @Test func aRefreshKeepsTheCallersPriorityForHalfOfTheAllowance() throws {
        try poller.startCard()
        for _ in 0..<3 {
            try poller.put(1, #""priority":10,"stale_after_s":30"#)
            poller.wait(seconds: 10)
        }
        #expect(poller.node.pushes.map(\.item.priority) == [10, 10, 10])
        #expect([29, 30].map { PutRules.refreshPriority(given: 10, used: $0, allowance: 60) } == [10, 5])
        #expect(PutRules.refreshPriority(given: nil, used: 0, allowance: 60) == 5)
    }
}
