import CarillonSimulatedAPNs
import Testing

/// Time limits, dates, delays, budgets and local actions on one simulated phone.
@Suite struct PhoneTests {
    private static let hour: Int64 = 3_600_000

    private struct Phone {
        var world: TestWorld
        var startToken: String
        private var timestamp: Int64 = 0

        init(_ change: (inout SimulatedPhoneRules) -> Void = { _ in }) throws {
            var rules = Rules(tokenUpdateMilliseconds: 0)
            rules.phones.isRealistic = true
            change(&rules.phones)
            world = try TestWorld(rules: rules)
            _ = try world.apns.addDevices(1)
            startToken = try world.apns.addStartToken(bundleID: TestWorld.bundle, device: 0, attributesType: "Match")
        }

        var counters: Counters { world.apns.counters }
        var coverage: Coverage? { world.apns.device(0).map { world.apns.coverage(of: $0) } }

        func card(_ index: Int = 0) -> SimulatedActivityReport? { world.apns.report(ofActivity: index) }
        func status(_ index: Int = 0) -> CardLifetime.Status? { card(index)?.lifetime.status(at: world.now) }

        mutating func pass(_ milliseconds: Int64) {
            world.now += milliseconds
            world.credential = TestWorld.credential(serial: UInt64(world.now), issued: world.now / 1000)
            var effects: [Effect] = []
            world.apns.advance(toMilliseconds: world.now, into: &effects)
        }

        mutating func set(_ change: (inout PhoneProfile) -> Void) throws {
            var profile = PhoneProfile()
            change(&profile)
            try world.apns.setProfile(profile, device: 0, now: world.now)
        }

        mutating func start(_ extra: String = "", alert: String = #"{"title":"t"}"#) {
            let fields = #","attributes-type":"Match","attributes":{"id":"x"},"alert":"# + alert + extra
            send("start", fields, by: TestWorld.deviceFields(startToken))
        }

        mutating func startLocally(channel: String? = nil, state: String = #"{"ball":1}"#) throws {
            _ = try world.apns.startActivity(
                CardAttributes(type: "Match", json: Array(#"{"id":"x"}"#.utf8)), state: Array(state.utf8),
                channel: channel, bundleID: TestWorld.bundle, device: 0, now: world.now)
        }

        /// Sends to the first card unless told otherwise. APNs must accept it whatever the phone does.
        mutating func send(
            _ event: String = "update", _ extra: String = "", priority: String = "10", by: [(String, String)]? = nil
        ) {
            timestamp += 1
            let broadcast = card()?.channelID.map { TestWorld.broadcastFields($0) }
            var fields = by ?? broadcast ?? TestWorld.deviceFields(card()?.token ?? "")
            fields[4] = ("apns-priority", priority)
            let body = TestWorld.body(timestamp, ball: 0, event: event, state: "{\"ball\":\(timestamp)}" + extra)
            let status = world.send(fields, body: body)?.status
            #expect(status == 200)
        }
    }

    private func date(_ name: String, _ offset: Int64) -> String { ",\"\(name)-date\":\(TestWorld.timestamp(offset))" }
    private func input(_ channel: String) -> String { ",\"input-push-channel\":\"\(channel)\"" }

    @Test(arguments: [1, 3_600]) func aCardEndsAfterEightHoursAndLeavesAfterTwelve(scale: Int) throws {
        var phone = try Phone { $0.timeScale = scale }
        let hour = Self.hour / Int64(scale)
        phone.start()
        phone.pass(8 * hour - 1)
        phone.send()
        #expect(phone.status() == .active)
        phone.pass(1)
        phone.send()
        #expect(phone.card()?.hasEnded == true)
        #expect(phone.world.shown(0) == 2)
        phone.pass(4 * hour - 1)
        #expect(phone.status() == .ended)
        phone.pass(1)
        #expect(phone.status() == .dismissed)
        #expect(phone.coverage?.coveredMilliseconds == 8 * hour)
        #expect(phone.coverage?.gapMilliseconds == 4 * hour)
    }

    @Test func limitsAreOffByDefault() throws {
        var phone = try Phone { $0 = Rules().phones }
        phone.start()
        phone.pass(20 * Self.hour)
        for _ in 0..<300 { phone.send() }
        phone.send(priority: "5")
        #expect(phone.counters.shown == 302)
    }

    @Test func aStaleCardIsAGapUntilItsNextUpdate() throws {
        var phone = try Phone()
        phone.start(date("stale", 10))
        phone.pass(9_999)
        #expect(phone.status() == .active)
        phone.pass(3_001)
        #expect(phone.status() == .stale)
        phone.send()
        phone.pass(60_000)
        #expect(phone.status() == .active)
        #expect(phone.coverage?.gapMilliseconds == 3_000)
    }

    @Test func overlappingCardsCountOnceAndPausesAreGaps() throws {
        var phone = try Phone()
        phone.start()
        phone.pass(10)
        phone.start()
        phone.pass(10)
        try phone.set { $0.activitiesEnabled = false }
        phone.start()
        phone.pass(7)
        #expect(phone.counters.startsDropped == 1)
        #expect(phone.coverage?.gapMilliseconds == 0)
        try phone.set { $0.activitiesEnabled = true }
        phone.start()
        #expect(phone.coverage?.coveredMilliseconds == 20)
        #expect(phone.coverage?.gapMilliseconds == 7)
    }

    @Test func theDismissalDateCountsForAtMostFourHours() throws {
        let cases: [(String, Int64)] = [
            (date("dismissal", -5), 0), (date("dismissal", 60), 60_000), (date("dismissal", 99_999), 4 * Self.hour),
            ("", 4 * Self.hour),
        ]
        for (field, stay) in cases {
            var phone = try Phone()
            phone.start()
            phone.send("end", field)
            if stay > 0 {
                phone.pass(stay - 1)
                #expect(phone.status() == .ended)
                phone.pass(1)
            }
            #expect(phone.status() == .dismissed)
        }
    }

    @Test(arguments: [false, true]) func priorityFiveIsLateAndCanBeOvertaken(onChannel: Bool) throws {
        var phone = try Phone()
        let channel = phone.world.createChannel()
        phone.start(onChannel ? input(channel) : "")
        phone.send(priority: "5")
        phone.pass(59_999)
        #expect(phone.world.shown(0) == 1)
        phone.pass(1)
        #expect(phone.world.shown(0) == 2)
        phone.send(priority: "5")
        phone.send()
        phone.pass(60_000)
        #expect(phone.world.shown(0) == 4)
        #expect(phone.counters.ignoredOlder == 1)
    }

    @Test func anIdlePhoneCanKeepOnlyTheLastPriorityFivePushOfAllCards() throws {
        var phone = try Phone { $0.isRealistic = false }
        try phone.set { $0.keepsLastLowPriority = true }
        phone.start()
        phone.start()
        let second = TestWorld.deviceFields(phone.card(1)?.token ?? "")
        phone.send(priority: "5")
        phone.send(priority: "5", by: second)
        phone.pass(2_000)
        #expect(phone.world.shown(0) == 1 && phone.world.shown(1) == 4)
        phone.send()
        phone.send(by: second)
        #expect(phone.world.shown(0) == 5 && phone.world.shown(1) == 6)
    }

    @Test func aRealisticPhoneLosesPriorityFivePushesOnlyToOtherCards() throws {
        var phone = try Phone { $0.lowPriorityDelaySeconds = 0 }
        phone.start()
        phone.send(priority: "5")
        #expect(phone.world.shown(0) == 2)
        phone.start()
        phone.send(priority: "5")
        phone.pass(1_500)
        phone.send(priority: "5")
        phone.pass(500)
        #expect(phone.world.shown(0) == 4)
        phone.send(priority: "5", by: TestWorld.deviceFields(phone.card(1)?.token ?? ""))
        phone.pass(2_000)
        #expect(phone.world.shown(0) == 4 && phone.world.shown(1) == 6)
    }

    @Test func fiveCardsRunAndAnEndedOneMakesRoom() throws {
        var phone = try Phone { $0 = Rules().phones }
        for _ in 0..<6 { phone.start() }
        #expect(phone.counters.started == 5 && phone.counters.startsDropped == 1)
        phone.send("end")
        #expect(phone.status() == .ended)
        phone.start()
        #expect(phone.status() == .dismissed && phone.status(5) == .active)
        #expect(phone.card()?.lifetime.end(by: phone.world.now)?.cause == .push)
    }

    @Test(arguments: [true, false]) func updatesOverBudgetAreDroppedSilently(isFrequent: Bool) throws {
        var phone = try Phone { $0.lowPriorityDelaySeconds = 0 }
        try phone.set { $0.frequentUpdates = isFrequent }
        let budget: Int = isFrequent ? 240 : 20
        try phone.startLocally()
        for _ in 0...budget { phone.send() }
        #expect(phone.counters.shown == budget)
        phone.send(priority: "5")
        phone.pass(Self.hour / Int64(budget))
        phone.send()
        phone.send()
        phone.send("end")
        #expect(phone.counters.shown == budget + 3)
        #expect(phone.counters.overBudget == 2)
    }

    @Test(arguments: [true, false]) func startsHaveABudgetAndDismissedCardsTakeNoRoom(isRealistic: Bool) throws {
        var phone = try Phone { $0.isRealistic = isRealistic }
        try phone.set { $0.hasStartBudget = !isRealistic }
        for index in 0..<10 {
            phone.start()
            try phone.world.apns.endActivity(index, by: .user, immediately: true, now: TestWorld.startMilliseconds)
        }
        phone.start()
        #expect(phone.counters.started == 10)
        #expect(phone.counters.overBudget == 1)
    }

    @Test func iOS17HasNoChannels() throws {
        var phone = try Phone()
        try phone.set { $0.ios = 17 }
        let channel = phone.world.createChannel()
        phone.start(input(channel))
        #expect(throws: PopulationFault.self) { try phone.startLocally(channel: channel) }
        #expect(phone.card() == nil)
        phone.start()
        #expect(phone.status() == .active)
    }

    @Test func aQuietStartIsNoAlert() throws {
        var phone = try Phone()
        let quiet = #"{"title":"","body":""}"#
        phone.start(alert: quiet)
        #expect(phone.card()?.alerts == 0)
        phone.start(alert: #"{"title":"","body":"","sound":"default"}"#)
        phone.start(#","sound":"default""#, alert: quiet)
        phone.world.apns.rules.phones.quietStartsAlert = true
        phone.start(alert: quiet)
        #expect(phone.counters.alerts == 3)
    }

    @Test func freshlyStartedCardsAreCurrent() throws {
        var phone = try Phone()
        let channel = phone.world.createChannel()
        phone.send(by: TestWorld.broadcastFields(channel))
        phone.start()
        phone.start(input(channel))
        try phone.startLocally(channel: channel)
        try phone.startLocally(channel: channel, state: #"{"ball":0}"#)
        let report = phone.world.apns.report()
        #expect(report.tokensByApp.first?.shown.currentOnline == 1)
        #expect(report.channels.first?.shown.currentOnline == 2)
    }

    @Test func rotatedTokensReachNothing() throws {
        var phone = try Phone()
        let next = try phone.world.apns.rotateStartToken(bundleID: TestWorld.bundle, device: 0, attributesType: "Match")
        phone.start()
        #expect(phone.card() == nil)
        phone.startToken = next
        phone.start()
        let old = try #require(phone.card()?.token)
        _ = try phone.world.apns.rotateToken(ofActivity: 0)
        phone.send()
        phone.send(by: TestWorld.deviceFields(old))
        #expect(phone.world.shown(0) == 3)
        #expect(phone.counters.toReplacedTokens == 2)
    }
}
