import Testing

@testable import CarillonSimulatedCluster

/// Backends that use many features together. `Tests/Scripts/soak.sh` runs many more seeds.
@Suite struct BackendsTests {
    private func world(_ features: Set<Feature>, seed: UInt64, nodes: Int = 3, plan: NemesisPlan = .none) -> World {
        var options = SimulationOptions()
        (options.nodes, options.plan, options.features) = (nodes, plan, FeatureSet(features))
        (options.faults, options.restMilliseconds) = ([], 30_000)
        return World(seed: seed, options: options)
    }

    @Test func everyFeatureHasAnEffect() {
        var unused = Set(Feature.allCases)
        for seed: UInt64 in 1...8 where !unused.isEmpty {
            var world = world(unused, seed: seed)
            let report = world.live()
            #expect(report.violations.map(\.text) == [])
            unused.subtract(report.usedFeatures)
        }
        #expect(unused == [])
    }

    @Test func backendsRepairAnAcceptedLoss() throws {
        var world = world([.put, .events, .get, .identifyCards], seed: 1, nodes: 5, plan: .losses)
        world.options.restMilliseconds = 60_000
        let report = world.live()
        #expect(report.violations.map(\.text) == [])
        #expect(report.shardsRecovered > 0 && report.usedFeatures.contains(.forget))
    }

    /// The backends have repaired one loss when a further disk fails, and the operator accepts a second loss.
    @Test func backendsRepairASecondAcceptedLoss() {
        var options = SimulationOptions()
        options.nodes = 5
        options.plan = .losses
        options.features = FeatureSet([
            .put, .topics, .batch, .forget, .identifyCards, .renewal, .defaultDates, .idleEnds, .priorityLimit,
            .repeatPriority5, .reserveChannels, .makesChannels, .ios17, .ios18,
        ])
        var world = World(seed: 179_946_280_615_367, options: options)
        let report = world.live()
        #expect(report.violations.map(\.text) == [])
        #expect(report.shardsRecovered > world.scheme.lostShards.count)
    }

    /// An owner records its starts while it hears no replica, and then loses the shard.
    @Test func aFailoverWithoutACrashMayLoseTheStartsOfUnidentifiedCards() {
        var options = SimulationOptions()
        (options.nodes, options.plan) = (3, .links)
        options.features = FeatureSet([.events, .batch, .resets, .ios17, .ios18, .forwardedTokens])
        var world = World(seed: 179_940_980_914_039, options: options)
        let report = world.live()
        #expect(report.violations.map(\.text) == [])
        #expect(report.crashes == 0 && report.failovers > 0)
    }

    /// The coordinator is cut off, its successor deletes a channel, and the backend asks the former for the name's ID.
    @Test func aFormerCoordinatorShowsNoDeletedChannel() {
        var options = SimulationOptions()
        (options.nodes, options.plan) = (3, .votes)
        options.features = FeatureSet([
            .put, .ownChannels, .pauses, .resets, .forget, .identifyCards, .defaultDates, .idleEnds, .priorityLimit,
            .repeatPriority5, .reserveChannels, .makesChannels, .ios17, .kit, .deadTokens, .rareUpdates,
            .splitAudiences,
        ])
        var world = World(seed: 179_952_817_729_865, options: options)
        world.advance(to: 27_000)
        #expect(world.violation?.text == nil)
    }

    @Test func aPhoneWhoseOnlyCardAwaitsAFinishedRunReportsTheMissingOne() throws {
        var world = world([.put, .identifyCards], seed: 1, nodes: 1)
        world.advance(to: 4_000)
        let phone = try #require(world.story?.backends?.phones.iPhones.first { $0.user == "person-0-1" })
        let own = phone.activities[0]
        for card in own.running { card.hasEnded = true }
        let old = PhoneCards.Card(address: "old", isOnChannel: false, origin: nil, run: 0, startedAt: 0)
        own.add(old)
        #expect(!phone.reportMissingCards())
        own.activity.interruptions.recordReset(of: [0], removesCards: true)
        old.awaitsRun = true
        #expect(phone.reportMissingCards())
    }

    @Test(arguments: [false, true]) func aListThatIsSentAgainMayRepeatALaterRunsStart(isSentAgain: Bool) throws {
        var world = world([.put, .identifyCards], seed: 1, nodes: 1)
        world.advance(to: 4_000)
        let client = try #require(world.story?.client)
        let phone = try #require(world.story?.backends?.phones.iPhones.first { $0.user == "person-0-1" })
        let own = phone.activities[0]
        for card in own.running { card.hasEnded = true }
        try #require(phone.reportMissingCards())
        phone.step(isChanging: false, apple: &world.apple)
        var dice = Dice(seed: 1)
        for _ in 0..<100 where own.activity.feed.readings.last?.run == 1 {
            client.now += 1_000
            own.activity.step(isChanging: true, isHeld: false, &dice)
        }
        let reading = try #require(own.activity.feed.readings.first { $0.run == 2 })
        if isSentAgain { for sequence in client.takeDue(batches: false) { _ = client.requests(sequence) } }
        let problems = (1...2).compactMap { generation in
            let label = #""attributes":{"carillon":{"instance":2,"generation":\#(generation)}}"#
            let body = #"{"aps":{"event":"start","content-state":{"a":0,"n":\#(reading.number)},\#(label)}}"#
            return own.start(StoryPush(to: "start", body: Array(body.utf8)), address: "card")
        }
        #expect(problems == (isSentAgain ? [] : ["gets a second card of run 2"]))
    }

    @Test func aLateTokenThatNamesNothingMayAwaitTheNextRun() throws {
        var world = world([.put], seed: 1, nodes: 1)
        world.advance(to: 4_000)
        let phone = try #require(world.story?.backends?.phones.iPhones.first { $0.user == "person-0-1" })
        let own = phone.activities[0]
        let ledger = { (own.activity.caller as? PutCaller)?.ledger }
        while own.activity.feed.readings.last?.isEnd == false || !own.running.isEmpty {
            try #require(world.time < 60_000)
            world.advance(to: world.time + 100)
        }
        let late = PhoneCards.Card(address: "late", isOnChannel: false, origin: nil, run: 1, startedAt: 0)
        (late.number, late.joinedInstance) = (0, ledger()?.latestInstance)
        own.add(late)
        #expect(own.problemAtRest()?.hasPrefix("shows the states [0], not []") == true)
        late.joinedInstance? += 1
        #expect(own.problemAtRest() == nil)
    }

    @Test func aLateTokenExcusesNeitherASecondRingOfItsCardNorAnotherUsersRun() throws {
        var world = world([.put, .identifyCards], seed: 1, nodes: 1)
        world.advance(to: 4_000)
        let activity = try #require(world.story?.backends?.activities.first)
        while activity.feed.readings.last?.isEnd != false {
            try #require(world.time < 60_000)
            world.advance(to: world.time + 100)
        }
        let latest = try #require(activity.feed.readings.last)
        let outsider = PhoneCards(of: activity, place: activity.style.users)
        for address in ["late", "other"] {
            let origin = PhoneCards.Origin(run: 1, label: nil, start: nil)
            let card = PhoneCards.Card(address: address, isOnChannel: false, origin: origin, run: 1, startedAt: 0)
            card.mayBeSurplus = true
            outsider.add(card)
        }
        let state = activity.context.state(latest.number)
        let words = #""alert":{"title":"t","body":"7"}"#
        let body = #"{"aps":{"timestamp":1,"event":"update","content-state":\#(state),\#(words)}}"#
        let alert = StoryPush(to: "late", body: Array(body.utf8))
        #expect(outsider.update(alert) == nil)
        #expect(outsider.update(alert) == "sounds alert 7 twice")
        #expect(outsider.problemAtRest()?.contains("not []") == true)
    }

    @Test func theChecksNoticeWhatAFaultyClusterWouldDo() throws {
        var world = world([.put, .identifyCards], seed: 1, nodes: 1)
        world.advance(to: 4_000)
        let phone = try #require(world.story?.backends?.phones.iPhones.first { $0.user == "person-0-1" })
        let own = phone.activities[0]
        let card = try #require(own.running.first)
        func push(_ event: String, _ fields: String) -> StoryPush {
            let body = #"{"aps":{"timestamp":1900000000,"event":"\#(event)","content-state":{"a":0,"n":0},\#(fields)}}"#
            return StoryPush(to: card.address, body: Array(body.utf8))
        }
        func start(generation: Int) -> String? {
            let label = #""attributes":{"carillon":{"instance":1,"generation":\#(generation)}}"#
            return own.start(push("start", label), address: "other")
        }
        let alert = push("update", #""alert":{"title":"t","body":"7"}"#)
        #expect(own.update(alert) == nil)
        #expect(own.update(alert) == "sounds alert 7 twice")
        #expect(start(generation: 1) == "has generation 1 of instance 1 twice")
        #expect(start(generation: 2) == "gets a second card of run 1")
        #expect(phone.problemAtRest()?.contains("shows the states [0, 0, 0]") == true)
        world.story?.client.clockError = 25 * 3_600_000
        #expect(start(generation: 3) == nil)
    }
}
