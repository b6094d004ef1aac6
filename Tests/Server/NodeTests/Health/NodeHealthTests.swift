import CarillonActivityTypes
import CarillonClockLiterals
import CarillonCluster
import CarillonConfiguration
import CarillonCoreTypes
import CarillonGateway
import CarillonStorage
import Codes
import Loops
import Testing
import Wire

@testable import CarillonNode

/// The table of troubles: each is provoked by the values that a node knows.
@Suite struct NodeHealthTests {
    private static func facts(_ change: (inout NodeFacts) -> Void = { _ in }) -> NodeFacts {
        var facts = NodeFacts(name: "n1")
        facts.members = ["n1", "n2", "n3"].map { NodeFacts.MemberFact(name: $0, clockOffset: 0) }
        (facts.owned, facts.active) = (1366, 1366)
        change(&facts)
        return facts
    }

    private static func app(late: Int = 0, _ change: (inout NodeFacts.AppFact) -> Void = { _ in }) -> NodeFacts {
        facts { facts in
            var app = NodeFacts.AppFact(name: "cricket", late: late, first: ("match/7", 20_000, "TooManyRequests"))
            change(&app)
            facts.apps = [app]
        }
    }

    private static func usingAGibibyte(on host: HostMemory) -> NodeFacts {
        facts { ($0.memory, $0.hostMemory) = (MemoryLoad(used: 1 << 30, failoverReserve: 0, limit: host.total), host) }
    }

    private static func unknownApp(unsent: Int) -> NodeFacts {
        var app = UnknownApp(name: "shop")
        (app.keyCount, app.channels, app.unsent) = (2, 1, unsent)
        return facts { $0.unknownApps = [app] }
    }

    private static let withheld = facts {
        $0.withheld = [WithheldEvents(producer: "scores", keyCount: 2, millisecondsLeft: 540_000)]
    }

    /// For every row of the table that a node can see, what makes it true, and whom it is about.
    private static let provocations: [(code: Code, about: String, facts: NodeFacts)] = [
        (.nodeRemoved, "n1", facts { $0.isRemoved = true }),
        (.clusterUnmade, "n1", facts { $0.awaitedVoters = ["n1", "n2"] }),
        (.nodeDoubled, "n2", facts { $0.duplicates = [("n2", "tcp://a:1", "tcp://b:1")] }),
        (.nodeDoubled, "n1", facts { ($0.duplicateOf, $0.hasCoordinator) = ("n1 runs at tcp://a:1 too", false) }),
        (.secretWeak, "X", facts { $0.setup.weakSecrets = [WeakSecret(origin: "X", flaw: .path)] }),
        (.addressWrong, "n1", facts { $0.setup.wrongOwnAddress = "tcp://a:1" }),
        (.volumeForeign, "n3", facts { $0.setup.foreignPeers = ["n3"] }),
        (.volumeReplaced, "n3", facts { $0.setup.formerVolumes = [FormerVolume(name: "n3", obstacle: .removed)] }),
        (.clockUnset, "n1", facts { $0.setup.isClockUnset = true }),
        (.secretsDiffer, "n2", facts { $0.refusingSeeds = ["n2"] }),
        (.upgradeBlocked, "n2", facts { $0.oldPeers = [("n2", "Carillon 0.9.0 with mesh protocol 2.9")] }),
        (.upgradeBlocked, "n1", facts { $0.heldLevel = ("0.2", ["n3"]) }),
        (.messagesUndecodable, "n2 to n1", facts { $0.undecodable = [("n2", "forward-event: too short")] }),
        (.namesUnknown, "n1", facts { ($0.unknownNames, $0.hasCoordinator) = (["n2", "n3"], false) }),
        (.nodeSilent, "n3", facts { $0.members[2].isHeard = false }),
        (.nodeFlapping, "n2", facts { $0.members[1].flapMilliseconds = 18_000 }),
        (.linkMissing, "n1 and n2", facts { $0.members[1].isConnected = false }),
        (.linkSick, "n1 and n2", facts { ($0.members[1].link, $0.members[1].isConnected) = (.smallOnly, false) }),
        (
            .nodeStranded, "n2",
            facts { ($0.members[1].link, $0.members[1].isStranded) = (.silent, true) }
        ),
        (.linkSlow, "n1 and n2", facts { $0.members[1].roundTrip = 500 }),
        (.historiesDiffer, "n3", facts { $0.witnesses = ["n3"] }),
        (.nodeLeftBehind, "n1", facts { ($0.isLeftBehind, $0.hasCoordinator) = (true, false) }),
        (.voteDamaged, "n1", facts { $0.isVoteDamaged = true }),
        (.registryBehind, "n1", facts { $0.isRegistryBehind = true }),
        (.nodeOutdated, "n1", facts { $0.shardsTooNew = 2 }),
        (.nodeOutdated, "n1", facts { $0.rowsTooNew = 1 }),
        (.diskSlow, "n1", facts { $0.commitMilliseconds = 800 }),
        (.rowsSpoilt, "n1", facts { $0.spoiltRows = 2 }),
        (.coordinatorMissing, "", facts { $0.hasCoordinator = false }),
        (.votersMissing, "n3", facts { $0.unsettledVoters = ["n3"] }),
        (.otherEnvironmentFailing, "cricket", app { $0.otherEnvironmentFailure = "InvalidProviderToken" }),
        (.zoneShared, "voters", facts { $0.sharedZones = [("voters", "3 of 3 voters share zone a")] }),
        (.voterAlone, "n1", facts { $0.loneVoter = "n1" }),
        (.leaseMissing, "n1", facts { $0.hasLease = false }),
        (.shardsUnserved, "n1", facts { $0.active = 1000 }),
        (.shardsLost, "", facts { $0.stuck = [(64, ["lost nodes (removed)", "n2 (removed)"])] }),
        (.shardsStuck, "n2 (removed) and n3", facts { $0.stuck = [(64, ["n2 (removed)", "n3"])] }),
        (.shardsStuck, "n2 and n3", facts { $0.stuck = [(64, ["n2", "n3"])] }),
        (.shardsUnread, "", facts { $0.stuck = [(64, [])] }),
        (.directoryGone, "n1", facts { ($0.directoryIsGone, $0.diskIsFailing) = (true, true) }),
        (.clusterRefounded, "n1", facts { $0.refoundedMilliseconds = 40_000 }),
        (.diskFailing, "n1", facts { $0.diskIsFailing = true }),
        (.clockWrong, "n2", facts { $0.members[1].clockOffset = 3_000 }),
        (.apnsCutOff, "n2", facts { $0.members[1].isCutOff = true }),
        (.apnsServesNothing, "cricket", app(late: 900) { $0.failing = (16_000, "403 InvalidProviderToken") }),
        (.connectionReplaced, "cricket", app { $0.replaced = (12, "500 InternalServerError") }),
        (.nodeDiffers, "n3", facts { $0.outliers = ["n3": ["app.shop.bundle_id"]] }),
        (.appMissing, "n1 shop", unknownApp(unsent: 0)),
        (.appUnserved, "n1 shop", unknownApp(unsent: 1)),
        (.eventsWithheld, "n1 scores", withheld),
        (.budgetShort, "cricket", app(late: 10) { $0.waiting = 9 }),
        (.statesLate, "cricket", app(late: 1) { $0.lateChannels = 1 }),
        (.statesLate, "cricket", app(late: 60)),
        (.statesLate, "cricket", app(late: 2_000) { $0.keys = 100_000 }),
        (.statesLate, "cricket", app(late: 1) { $0.lateDestinations = 70_000 }),
        (.statesLate, "cricket", app(late: 2) { ($0.lateDestinations, $0.tokens) = (6, 6) }),
        (.destinationsLate, "cricket", app(late: 50)),
        (.eventsRefused, "cricket", app(late: 900) { $0.refused = (16_000, "400 SomethingNew", true) }),
        (.eventRefused, "cricket", app { $0.refused = (16_000, "413 PayloadTooLarge", false) }),
        (.channelsMissing, "cricket", app(late: 1) { $0.missing = (1, "match/7", 16_000) }),
        (.channelsReplaced, "cricket", app { $0.renewed = (2, "match/7") }),
        (.channelsUnmanaged, "cricket", app { $0.unmanaged = (16_000, "no connection in time") }),
        (.diskFailing, "n1", facts { $0.housekeeping = (.writingBack, .storageIO, 61_000, 900 << 20) }),
        (.databaseDamaged, "n1", facts { $0.housekeeping = (.sweeping, .storageCorrupt, 0, 9) }),
        (.databaseDamaged, "n1", facts { $0.housekeeping = (.sweeping, .storageCorrupt, 61_000, 9) }),
        (.tokensRefused, "shop", facts { $0.tokens = [("news", 0, 10_000), ("shop", 60, 100)] }),
        (.statesMissed, "n1", facts { $0.missed = (3, ["ride/9"]) }),
        (.cardsFrozen, "shop match/7 channel-lost", facts { $0.frozen = FrozenHealthTests.summaries(["match/7": 3]) }),
        (.tokensDied, "cricket", app { $0.massRefused = 24 }),
        (.fcmFailing, "cricket", app { $0.androidFailure = "FCM answers PERMISSION_DENIED" }),
        (.startsSilent, "cricket Match", app { $0.silentStarts = [("Match", 12, 30)] }),
        (.keysUnreadable, "n1", facts { $0.keysFaults = ["no such directory"] }),
        (.descriptorsShort, "n1", facts { $0.descriptors = (1024, 1269) }),
        (.descriptorsRunOut, "n1", facts { ($0.openDescriptors, $0.descriptors.limit) = (900, 1000) }),
        (
            .limitReached, "n1 keys",
            facts {
                $0.usages = [
                    CapacityUsage(.keys, count: 100, most: 100), CapacityUsage(.updateTokens, count: 79, most: 100),
                ]
            }
        ),
        (.limitNear, "n1 device_tokens", facts { $0.usages = [CapacityUsage(.deviceTokens, count: 80, most: 100)] }),
        (.appPaused, "shop", facts { $0.pausedApps = ["shop"] }),
        (.memoryFull, "n1", facts { $0.memory = MemoryLoad(used: 7 << 30, failoverReserve: 2 << 30, limit: 10 << 30) }),
        (.cpuShort, "n1", facts { $0.cpuWaitPercent = 80 }),
        (.memoryShort, "n1", facts { $0.memory = MemoryLoad(used: 8 << 30, failoverReserve: 0, limit: 10 << 30) }),
        (.memoryPressure, "n1", usingAGibibyte(on: HostMemory(available: 900 << 20, total: 10 << 30))),
        (.phonesRefused, "n1", facts { $0.phoneRefusal = ("`limits.http_connections` was reached", 500) }),
        (.clockUnlikeAPNs, "n1", facts { $0.clockSkewSeconds = -90 }),
        (.stampsAhead, "n1", facts { $0.timestampsAhead = (2, "match/7", 86_400) }),
        (.memoryFlooded, "n1", facts { $0.floods = (3, ["other", "scores"]) }),
        (.connectionsLimited, "n1 scores", facts { $0.connectionLimits = [("scores", .connectionsPerMinute(60))] }),
        (.routingIDShared, "n1 scores", facts { $0.hiddenConnections = [("scores", 8, 64)] }),
        (.dataGivenUp, "n1", facts { $0.givenUp = "has put aside an older data directory" }),
        (.restoredStart, "n1", facts { $0.isRestored = true }),
        (.fileRefused, "n1", facts { $0.mistakes = 2 }),
        (.diskFilling, "n1", facts { $0.room = (900 << 20, 10 << 30) }),
        (.tlsUnusable, "n1", facts { $0.identityFault = "certificate or key cannot be used" }),
        (.certificateEnds, "n1", facts { $0.certificate = CertificateAge(0...600, now: 501) }),
        (.certificateExpired, "n1", facts { $0.certificate = CertificateAge(0...600, now: 601) }),
        (.tokenEnds, "scores", facts { $0.endingTokens = [("scores", 86_400_000)] }),
        (.restartNeeded, "n1", facts { $0.waitingSettings = ["delivery.loops"] }),
    ]

    @Test func aNodeThatIsWellHasNoHealthCondition() {
        #expect(NodeHealth.conditions(Self.facts()) == [])
    }

    @Test func shardsThatLackTheSameNodesAreCountedTogether() {
        let found = NodeHealth.conditions(Self.facts { $0.stuck = [(409, ["n4", "n5"]), (407, ["n4", "n5"])] })
        #expect(found.map(\.text) == ["816 shards are stuck: waiting for replicas on n4, n5"])
    }

    @Test func memoryHighWarnsAtFourFifths() {
        let found: [HealthCondition] = [1_280, 1_300].flatMap { (high: Int) in
            let host = HostMemory(available: 2 << 30, total: 64 << 30, throttledAbove: high << 20)
            return NodeHealth.conditions(Self.usingAGibibyte(on: host))
        }
        #expect(found.map(\.text) == ["n1 needs 1024 MiB, and memory.high is 1280 MiB"])
        #expect(!Code.memoryPressure.isUnhealthy)
    }

    @Test(arguments: [Capacity.producerKeys, .producerTokens, .producerStarts, .producerDevices])
    func aFullQuotaIsOnlyAWarning(_ capacity: Capacity) {
        let full = CapacityUsage(capacity, of: "scores", count: 5, most: 5)
        let found: [HealthCondition] = NodeHealth.conditions(Self.facts { $0.usages = [full] })
        #expect(found.map(\.code) == [.limitNear] && found[0].text.hasPrefix("scores, on n1, is using 5 of 5"))
    }

    @Test func aSweepThatFailsIsNotBlamedOnTheLog() {
        let found = NodeHealth.conditions(Self.facts { $0.housekeeping = (.sweeping, .storageFull, 61_000, 9) })
        #expect(found.map(\.text) == ["n1 has been unable to compact its database for 61 s: storage-full"])
    }

    @Test func everyHealthConditionIsFoundByWhatANodeKnows() {
        for (code, about, facts) in Self.provocations {
            let found = NodeHealth.conditions(facts)
            #expect(found.map(\.code) == [code] && found.map(\.about) == [about], "\(code): \(found)")
        }
        #expect(NodeHealth.conditions(Self.facts { $0.housekeeping = (.writingBack, .storageIO, 59_000, 9) }) == [])
        let rules = NodeHealth.outside + NodeHealth.rules
        #expect(Set(rules.map(\.code)) == Set(Self.provocations.map(\.code)), "each rule has its provocation")
        // `carillon status` finds these troubles by comparing all nodes; ClusterHealthTests provoke them.
        let together: Set<Code> = [
            .nodeStopping, .nodeForgotten, .nodeUnlisted, .nodeUnheard, .nodeUnasked, .nodeAbsent, .clustersDiffer,
            .coordinatorsDiffer, .copiesMissing, .copiesFew, .configurationsDiffer, .configurationsChange,
            .credentialsDiffer, .providerKeysDiffer, .quorumLost, .troubleUnknown, .warningUnknown,
        ]
        #expect(Set(rules.map(\.code)).union(together) == Set(Code.troubles), "no row of the table is never told")
    }

    @Test func anAppWithoutASectionIsUnhealthyOnlyWhileEventsWait() {
        let found = [0, 1].flatMap { NodeHealth.conditions(Self.unknownApp(unsent: $0)) }
        #expect(found.map(\.code.isUnhealthy) == [false, true])
        #expect(found.last?.text == "n1 has no [app.shop] section, but stores its 1 unsent event, 2 keys, 1 channel")
    }

    @Test(arguments: [false, true]) func aNewClusterNeedsNoRecovery(isNew: Bool) {
        let facts: NodeFacts = Self.facts { ($0.hasCoordinator, $0.setup.awaitsFirstElection) = (false, isNew) }
        let found: [HealthCondition] = NodeHealth.conditions(facts).map(Remedies(facts).added)
        #expect(found.map { $0.advice.contains("recover") } == [!isNew])
    }

    @Test func aFormerVolumeExplainsOnlyItsOwnNode() {
        func found(_ change: (inout NodeFacts) -> Void) -> [HealthCondition] {
            let facts: NodeFacts = Self.facts(change)
            return NodeHealth.conditions(facts).map(Remedies(facts).added).deferringToSetupMistakes
        }
        let peer: [HealthCondition] = found {
            $0.setup.formerVolumes = [FormerVolume(name: "n3", obstacle: .shardsUnserved)]
            ($0.members[1].isHeard, $0.members[2].isHeard) = (false, false)
        }
        #expect(peer.filter { $0.advice.contains("(volume-replaced)") }.map(\.about) == ["n3"])
        let own: [HealthCondition] = found {
            ($0.isRemoved, $0.setup.formerVolumes) = (true, [FormerVolume(name: "n1", obstacle: .shardsUnserved)])
        }
        #expect(own.map(\.code) == [.volumeReplaced, .clusterUnmade])
    }

    @Test func withheldEventsNameNodeProducerAndTimeLeft() {
        let text =
            "n1 is holding events for 2 keys: no [producer.scores] section authorizes them; the first fails in 540 s"
        #expect(NodeHealth.conditions(Self.withheld).map(\.text) == [text])
    }

    @Test func theWarningOfACertificateFitsItsLifetime() {
        func text(days: Int64, hoursLeft: Int64) -> String? {
            let end = days * 86_400_000
            return CertificateAge(0...end, now: end - hoursLeft * 3_600_000).condition(of: "n1")?.text
        }
        #expect(text(days: 1, hoursLeft: 8) == nil && text(days: 3650, hoursLeft: 31 * 24) == nil)
        #expect(text(days: 1, hoursLeft: 3)?.hasSuffix("within 4 h") == true)
        #expect(text(days: 90, hoursLeft: 14 * 24)?.hasSuffix("within 15 days") == true)
    }

    @Test func aTokenThatExpiresTodayIsCountedInHours() {
        let found = NodeHealth.conditions(Self.facts { $0.endingTokens = [("wall", 23 * 3_600_000)] })
        #expect(found.map(\.text) == ["the HTTP token 'wall' expires in 23 hours"])
    }

    @Test func aNodeThatMayNotSendHasOneHealthCondition() {
        var facts = Self.app(late: 60)
        facts.diskIsFailing = true
        #expect(NodeHealth.conditions(facts).map(\.code) == [.diskFailing])
    }

    /// A stranded node's names wait for copies and not for devices, so they are not reported as late.
    @Test func aStrandedNodeSaysOnlyThat() {
        var facts = Self.app(late: 1)
        facts.members[0].isStranded = true
        for other in [1, 2] { (facts.members[other].link, facts.members[other].isConnected) = (.silent, false) }
        #expect(NodeHealth.conditions(facts).map(\.code) == [.nodeStranded])
    }

    @Test func clocksAreComparedWithTheMedian() {
        let members = [0, 7_200_000, 7_200_010, 7_199_990, nil].enumerated().map { number, offset in
            NodeFacts.MemberFact(name: "n\(number + 1)", clockOffset: offset)
        }
        #expect(NodeHealth.clocksOff(members, hasLease: false).map(\.name) == ["n1"], "this node itself is wrong")
    }

    @Test func oneWrongClockBlamesOneNode() {
        var members = Self.facts().members
        members[1].clockOffset = 60_000
        members[2].clockOffset = nil
        #expect(NodeHealth.clocksOff(members, hasLease: false).isEmpty, "the third clock will decide")
        members[2].clockOffset = -60_000
        members[2].isHeard = false
        #expect(NodeHealth.clocksOff(members, hasLease: true).map(\.name) == ["n2"])
        #expect(NodeHealth.clocksOff(members, hasLease: false).map(\.name) == ["n1"])
    }

    /// A wrong key looks like a sick connection until APNs has served nothing for 15 s.
    @Test func theFirstSignOfAWrongKeyPointsToTheKey() {
        let facts = Self.app { $0.replaced = (1, "403 InvalidProviderToken") }
        #expect(NodeHealth.conditions(facts).map { $0.code.action.contains("key_file") } == [true])
    }

    @Test func aReplacedManagementConnectionIsNamed() {
        let facts = Self.app { $0.managementReplaced = (2, "it refused a request") }
        let text = "management connection 2 from n1 to APNs for cricket was replaced: it refused a request"
        #expect(NodeHealth.conditions(facts).map(\.text) == [text])
    }

    @Test func aLateStateAlwaysHasAReason() {
        var facts = Self.app(late: 1) { $0.first.reason = "" }
        #expect(NodeHealth.conditions(facts).first?.text.hasSuffix(": APNs has not responded yet") == true)
        facts.apps[0].failing = (0, "TopicDisallowed")
        #expect(NodeHealth.conditions(facts).first?.text.hasSuffix(": TopicDisallowed") == true)
        facts.apps[0].delay = .replicas
        #expect(NodeHealth.conditions(facts).first?.text.hasSuffix(": waiting for replication") == true)
    }

    @Test func onlyWhatStaysIsWorthALine() {
        var watch = ConditionWatch()
        let lease = HealthCondition(.leaseMissing, about: "n1", "n1 has no lease")
        #expect(watch.check([lease], now: 0).begun == [])
        #expect(!watch.isDue(now: 4_999) && watch.isDue(now: 5_000))
        #expect(watch.check([lease], now: 5_000).begun == [lease])
        #expect(watch.check([lease], now: 10_000).begun == [], "said once")
        #expect(watch.check([], now: 15_000).ended == [lease])
        #expect(watch.check([], now: 20_000).ended == [])
    }

    @Test func aShardNeedsEnoughReplicasForTheNextLoss() {
        let nodes = (1...3).map { NodeID(high: $0, low: 0) }
        var three = ReplicaCount(wanted: 3)
        three.add(ShardEntry(epoch: 1, replicas: nodes), inStep: nodes)
        #expect(three.short == 0 && three.lacking.isEmpty && three.needed.isEmpty)
        three.add(ShardEntry(epoch: 1, replicas: nodes), inStep: [nodes[0], nodes[1]])
        #expect(three.short == 1 && three.lacking == [nodes[2]: 1])
        #expect(three.needed == [nodes[0]: 1, nodes[1]: 1])
        var zoned = ReplicaCount(wanted: 3)
        zoned.zones = [nodes[0]: "a", nodes[1]: "b", nodes[2]: "a"]
        zoned.add(ShardEntry(epoch: 1, replicas: nodes), inStep: Array(nodes[..<3]))
        #expect(zoned.needed.isEmpty && zoned.neededZones == ["a": 1])
        var two = ReplicaCount(wanted: 2)
        two.add(ShardEntry(epoch: 1, replicas: [nodes[0], nodes[1]]), inStep: [nodes[0], nodes[1]])
        #expect(two.short == 0 && two.needed.count == 2, "of two, either loss stops acknowledgements")
    }
}
