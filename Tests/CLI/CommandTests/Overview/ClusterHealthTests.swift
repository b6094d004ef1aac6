import CarillonAPI
import CarillonOverview
import CarillonTerminal
import Codes
import LiveActivity
import Testing

@testable import carillon

@Suite struct ClusterHealthTests {
    private func health(_ change: (String, JSONValue) -> JSONValue?) -> ClusterHealth {
        ClusterHealth(SampleResponses.status(change))
    }

    private func spoil(_ node: String, _ change: @escaping (JSONValue) -> JSONValue?) -> ClusterHealth {
        health { name, document in name == node ? change(document) : document }
    }

    /// Some nodes find the same wrong.
    private func found(_ condition: JSONValue..., by nodes: [String] = SampleResponses.names) -> ClusterHealth {
        health { name, document in
            nodes.contains(name) ? document.with("cluster", "troubles", value: .array(condition)) : document
        }
    }

    @Test func threeNodesThatAgreeAreHealthy() {
        let health = health { $1 }
        #expect(health.isHealthy && health.conditions.isEmpty, "\(health.reasons)")
        #expect(health.stops.text == "safe to stop: n1, n2, n3, one at a time")
    }

    @Test func whoeverDoesNotRespondIsNamedOnce() {
        let silent = SampleResponses.condition(.nodeSilent, about: "n3", "n1 does not hear n3")
        let lease = SampleResponses.condition(.votersMissing, about: "n3", "the cluster counts on the vote of n3")
        let lacks: JSONValue = [SampleResponses.shards(1365, of: "n3")]
        let health = health { name, document in
            name == "n3"
                ? JSONValue?.none
                : document.with("cluster", "troubles", value: [silent, lease])
                    .with("copies", "short", value: 1365).with("copies", "lacking", value: lacks)
        }
        #expect(health.reasons == ["n3 is not responding (no-answer)"])
        #expect(health.stops.text.hasPrefix("safe to stop: none; not n1, n2: "))
    }

    @Test func nobodyIsToldToWaitOrToLookAtAClockWithoutACoordinator() {
        let health = health { name, document in
            let conditions = [Code.coordinatorMissing, .leaseMissing, .shardsUnserved].map {
                SampleResponses.condition($0, about: $0 == .coordinatorMissing ? "" : name, "text")
            }
            return document.with("cluster", "troubles", value: .array(conditions)).with(
                "cluster", "coordinator", value: .null)
        }
        #expect(health.conditions.map(\.code) == [.coordinatorMissing])
    }

    @Test func theCauseOfAnAPNsOutageComesFromTheAffectedNode() {
        let health = health { name, document in
            let condition = SampleResponses.condition(
                .apnsCutOff, about: "n2", name == "n2" ? "TLS failed" : "no cause")
            return document.with("cluster", "troubles", value: [condition])
        }
        #expect(health.reasons == ["TLS failed"])
    }

    @Test func aNodeThatRunsIsNotToBeReplaced() {
        let blind = SampleResponses.status(of: "n1").with(
            "cluster", "troubles", value: [SampleResponses.condition(.nodeSilent, about: "n2", "n2 does not answer")])
        let health = ClusterHealth([
            NodeResponse(name: "n1", result: .success(blind)),
            NodeResponse(name: "n2", result: .success(SampleResponses.status(of: "n2"))),
        ])
        #expect(health.conditions.contains { $0.code == .nodeUnheard && $0.about == "n2" })
        #expect(!health.conditions.contains { $0.code == .nodeSilent })
    }

    /// The node's disk is good, so the advice must not be to replace it.
    @Test func whoDoesNotRespondToTheCommandMayRunAllTheSame() {
        let unasked = health { $0 == "n3" ? JSONValue?.none : $1 }
        #expect(unasked.conditions.map(\.code) == [.nodeUnasked])
        #expect(unasked.reasons == ["n3 is not responding (no-answer), but its peers can reach it"])
        let refused = ClusterHealth([NodeResponse(name: "n1", result: .failure(Fault(.refusedConnection)))])
        #expect(refused.conditions.map(\.code) == [.nodeUnasked])
    }

    @Test func aNodeWithoutDescriptorsSaysSoThroughAnother() {
        var responses = SampleResponses.status { $0 == "n3" ? JSONValue?.none : $1 }
        let told: JSONValue = [["code": "CRL-T186", "about": "n3", "text": "n3 has 20"], ["code": "CRL-T146"]]
        responses[2].relayed = ["cluster": ["troubles": told]]
        let health = ClusterHealth(responses)
        #expect(Set(health.conditions.map(\.code)) == [.nodeUnasked, .descriptorsRunOut])
        #expect(health.warnings == ["n3 has 20"])
    }

    /// As after `carillon node remove`, while its section still stands.
    @Test func aNodeThatIsNoMemberIsNotToBeRemovedAgain() {
        let gone = health { $0 == "n3" ? JSONValue?.none : $1.with("cluster", "enrolled", value: ["n1", "n2"]) }
        #expect(gone.conditions.map(\.code) == [.nodeAbsent] && gone.conditions.first?.about == "n3")
        // One that was stopped is not heard, and is a member all the same.
        let others: JSONValue = [SampleResponses.member("n1"), SampleResponses.member("n2")]
        let stopped = health { $0 == "n3" ? JSONValue?.none : $1.with("members", value: others) }
        #expect(stopped.conditions.map(\.code) == [.nodeSilent])
    }

    /// One key file may be wrong on one node.
    @Test func whoGetsNothingServedIsNamed() {
        let served = SampleResponses.condition(.apnsServesNothing, about: "cricket", "APNs has served nothing")
        #expect(found(served, by: ["n2"]).reasons == ["APNs has served nothing (on n2)"])
        #expect(found(served).reasons == ["APNs has served nothing"])
    }

    @Test func aFileThatWasNotCopiedIsNamed() {
        func node(_ name: String, _ sections: JSONValue) -> NodeResponse {
            let document = SampleResponses.status(of: name).adding("configuration", ["sections": sections])
            return NodeResponse(name: name, result: .success(document))
        }
        let whole: JSONValue = ["app.shop": "a", "app.tennis": "b", "producer.scores": "c"]
        let health = ClusterHealth([
            node("n1", whole), node("n2", whole), node("n3", ["app.shop": "a", "producer.scores": "d"]),
        ])
        let found = health.conditions.first { $0.code == .configurationsDiffer }
        #expect(found?.text == "[app.tennis] is missing on n3 (and 1 more)")
        let changed = SampleResponses.status(of: "n1").adding("time_ms", 900_000)
            .adding("configuration", ["since_ms": 400_000, "sections": whole])
        let changing = ClusterHealth([
            NodeResponse(name: "n1", result: .success(changed)), node("n2", ["app.shop": "a"]),
        ])
        #expect(changing.isHealthy, "a rolling restart goes on")
        #expect(changing.conditions.contains { $0.code == .configurationsChange })
        let alike = ClusterHealth([node("n1", whole), node("n2", whole)])
        #expect(!alike.conditions.contains { $0.code == .configurationsDiffer })
    }

    @Test func valuesAreComparedAmongTheNodesThatReportThem() {
        func differences(_ configurations: [JSONValue]) -> [String] {
            let responses = zip(["n1", "n2", "n3"], configurations).map { name, configuration in
                let document = SampleResponses.status(of: name).adding("configuration", configuration)
                return NodeResponse(name: name, result: .success(document))
            }
            return ClusterHealth(responses).conditions.filter { $0.code == .configurationsDiffer }.map(\.text)
        }
        let three: JSONValue = ["values": ["cluster.replicas": "3"]]
        let one: JSONValue = ["values": ["cluster.replicas": "1"]]
        let older: JSONValue = ["since_ms": 0]
        let newer: JSONValue = ["values": ["cluster.replicas": "3", "cluster.later": "7"]]
        #expect(differences([one, three, three]) == ["cluster.replicas differs on n1"])
        #expect(differences([older, three, one]) == ["cluster.replicas differs on n3"])
        #expect(differences([older, three, newer]).isEmpty)
    }

    @Test func oneCauseOnManyNodesIsToldOnce() {
        let conditions: [HealthCondition] = [
            HealthCondition(.restartNeeded, about: "n1", "n1 waits for a"),
            HealthCondition(.restartNeeded, about: "n2", "n2 waits for b"),
            HealthCondition(.restartNeeded, about: "n3", "n3 waits for a"),
        ]
        let expected: [String] = [
            "  - warning: n1, n3: each waits for a", "  - warning: n2 waits for b", "    \(Code.restartNeeded.action)",
        ]
        #expect(ClusterText.lines(conditions) == expected)
    }

    /// `carillon status --node`.
    @Test func oneNodeIsWellWhenItFindsNothingUnhealthy() {
        let well = SampleResponses.status(of: "n1")
        let ends = { (conditions: JSONValue) in
            StatusCommand.exitStatus(ofNode: StatusReport(json: well.with("cluster", "troubles", value: conditions)))
        }
        #expect(ends([]) == .success)
        #expect(
            ends([SampleResponses.condition(.restartNeeded, about: "n1", "n1 has to be started again")]) == .success)
        for code in [Code.leaseMissing, .diskFailing, .nodeRemoved] {
            #expect(ends([SampleResponses.condition(code, about: "n1", "something")]) == .unhealthy, "\(code)")
        }
        #expect(
            StatusCommand.exitStatus(ofNode: StatusReport(json: well.with("phase", value: "draining"))) == .unhealthy)
    }

    /// A command with an outdated configuration misses a share of the shards, although the cluster serves them.
    @Test func aLivingNodeThatTheConfigurationLacksIsNamed() {
        let health = health { _, document in
            document.with("members", value: [SampleResponses.member("n4")]).with("shards", "owned", value: 1024)
        }
        #expect(health.isHealthy && health.conditions.map(\.code) == [.nodeUnlisted], "\(health.conditions)")
    }

    /// One that hears no coordinator does not speak for the others.
    @Test func aNodeThatMissesTheCoordinatorIsNotTheCluster() {
        let missing = SampleResponses.condition(.coordinatorMissing, about: "", "there is no coordinator")
        #expect(found(missing, by: ["n3"]).conditions.map(\.code) == [.leaseMissing])
    }

    @Test func everyKindOfHealthConditionHasItsSentence() {
        #expect(spoil("n1") { $0.with("phase", value: "draining") }.reasons == ["n1 is draining"])
        #expect(
            spoil("n2") { $0.with("cluster", "coordinator", value: "n1") }.reasons
                == ["the nodes report different coordinators: n1, n2"])
        #expect(
            spoil("n2") { $0.with("cluster", value: "carillon") }.conditions.map(\.code) == [.clusterUnmade])
    }

    /// A node that lost its disk has made a new cluster: nobody may be led to empty the directories with the copies.
    @Test func ofTwoClustersTheOneWithTheRowsIsNamed() {
        let health = health { name, document in
            name == "n1"
                ? document.with("cluster", "identity", value: "ff").with("cluster", "state_index", value: 3)
                    .with("shards", "rows", value: 0)
                : document
        }
        let text = health.conditions.first { $0.code == .clustersDiffer }?.text
        #expect(
            text == """
                the nodes belong to different clusters: n2 and n3 to 00112233445566778899aabbccddeeff (oldest, \
                120 rows), n1 to ff (0 rows); keep the data directories of n2 and n3
                """)
    }

    @Test func oneCauseIsToldOnce() {
        let disk = SampleResponses.condition(.diskFailing, about: "n2", "the disk of n2 takes no writes")
        let lease = SampleResponses.condition(.leaseMissing, about: "n2", "n2 has no lease")
        #expect(found(disk).reasons == ["the disk of n2 takes no writes"])
        #expect(found(lease, disk).reasons == ["the disk of n2 takes no writes"], "it has no lease because of its disk")
        #expect(found(lease, by: ["n2"]).reasons == ["n2 has no lease"])
    }

    /// Each names the other, has no copies there, and the coordinator gives one of them no lease.
    @Test func aMissingLinkIsToldOnceByBothEnds() {
        let link = SampleResponses.condition(.linkMissing, about: "n1 and n2", "n1 and n2 do not reach each other")
        let lease = SampleResponses.condition(.leaseMissing, about: "n1", "n1 has no lease")
        let health = health { name, document in
            guard name != "n3" else { return document }
            let lacks: JSONValue = [SampleResponses.shards(1365, of: name == "n1" ? "n2" : "n1")]
            return document.with("cluster", "troubles", value: name == "n1" ? [lease, link] : [link])
                .with("copies", "short", value: 1365).with("copies", "lacking", value: lacks)
        }
        #expect(health.reasons == ["n1 and n2 do not reach each other"])
    }

    @Test func singleDevicesAreAWarning() {
        let late = SampleResponses.condition(.destinationsLate, about: "cricket", "order/7 waits")
        let health = found(late)
        #expect(health.isHealthy && health.warnings == ["order/7 waits (on n1, and more on n2, n3)"])
        let gone = found(SampleResponses.condition(.nodeSilent, about: "n9", "n1 does not hear n9"))
        #expect(gone.isHealthy && gone.conditions.map(\.code) == [.nodeForgotten])
    }

    @Test func anUnknownHealthConditionIsAsGraveAsItsNodeSays() {
        let unsaid = found(["code": "CRL-T999", "about": "n1", "text": "something new"])
        #expect(unsaid.conditions.map(\.code) == [.troubleUnknown] && unsaid.reasons == ["something new"])
        let grave = found(["code": "CRL-T999", "about": "n1", "text": "something new", "unhealthy": true])
        #expect(grave.conditions.map(\.code) == [.troubleUnknown])
        let slight = found(["code": "CRL-T999", "about": "n1", "text": "something new", "unhealthy": false])
        #expect(slight.isHealthy && slight.warnings == ["something new"])
    }

    /// The disk of n3 was replaced a moment ago: with the next one the cluster would be lost.
    @Test func aClusterIsNotHealthyBeforeEveryReplicaIsThere() {
        let lacks: JSONValue = [SampleResponses.shards(1344, of: "n3", isRemoved: true)]
        let needs: JSONValue = [SampleResponses.shards(1344, of: "n1"), SampleResponses.shards(1344, of: "n2")]
        let health = health { _, document in
            document.with("copies", "short", value: 1344).with("copies", "lacking", value: lacks)
                .with("copies", "needed", value: needs)
        }
        #expect(health.reasons == ["4032 of 4097 shards have fewer than 3 in-sync replicas"])
        #expect(
            health.stops.text == "safe to stop: n3; not n1, n2: 4032 shards would have too few replicas")
        #expect(health.stops.json["nodes"]?[0]?.string == "n3" && health.stops.json["not"]?[1]?["node"]?.string == "n2")
    }

    @Test func theNextLossMustLeaveACoordinator() {
        let two = health { $1.with("cluster", "voters", value: ["n1", "n2"]) }
        #expect(two.conditions.map(\.code) == [.votersMissing, .votersMissing])
        #expect(two.stops.text == "safe to stop: n3; not n1, n2: no coordinator could be elected")
        let lost = health { $1.with("cluster", "voters", value: ["n1", "n2", "n9"]) }
        #expect(lost.conditions.map(\.code) == [.votersMissing, .votersMissing])
    }

    @Test func aNodeThatMayNotStopIsToldWhy() {
        let single = SampleResponses.status { $1.with("cluster", "is_single", value: true) }
        #expect(ClusterText([single[0]]).refusal(toStop: "n1").contains("is the only node"))
        let lone = SampleResponses.status { $1.with("cluster", "voters", value: ["n1"]) }
        #expect(ClusterText(lone).refusal(toStop: "n1").contains("no coordinator could be elected"))
    }

    /// Only packets between the nodes vanish: nobody is to give up their copies.
    @Test func replicasOfNodesThatRespondAreNotGivenUp() {
        let stuck = SampleResponses.condition(.shardsStuck, about: "n1 and n3", "64 shards are stuck")
        #expect(found(stuck, by: ["n2"]).conditions.map(\.code) == [.shardsUnread])
        let lost = health { name, document in
            name == "n3" ? JSONValue?.none : document.with("cluster", "troubles", value: [stuck])
        }
        #expect(lost.conditions.contains { $0.code == .shardsStuck })
    }

    /// With so few replicas configured, there are no missing copies to wait for.
    @Test func fewReplicasByConfigurationAreAWarning() {
        for wanted in [1, 2] as [Int64] {
            let health = health { _, document in
                document.with("copies", "wanted", value: .integer(wanted))
                    .with("copies", "needed", value: [SampleResponses.shards(1366, of: "n1")])
            }
            #expect(health.isHealthy && health.conditions.map(\.code) == [.copiesFew])
        }
    }

    /// The command may reach the one that waits.
    @Test func twoProcessesUnderOneNameAreOneHealthCondition() {
        let both = SampleResponses.condition(.nodeDoubled, about: "n2", "two processes are n2")
        let health = health { name, document in
            let told = document.with("cluster", "troubles", value: [both])
            return name == "n2" ? told.with("shards", "owned", value: 0).with("shards", "active", value: 0) : told
        }
        #expect(health.reasons == ["two processes are n2"])
    }

    @Test func everyShardMustBeServed() {
        let health = spoil("n2") { $0.with("shards", "owned", value: 1365).with("shards", "active", value: 1365) }
        #expect(health.reasons == ["1 of 4097 shards have no active owner"])
        #expect(health.stops.safe.isEmpty)
    }

    @Test func aClusterOfOneNeedsNobody() {
        let single = SampleResponses.status(of: "n1").with("cluster", "is_single", value: true)
            .with("cluster", "coordinator", value: .null).with("members", value: [])
            .with("shards", "owned", value: 4097).with("shards", "active", value: 4097)
        #expect(ClusterHealth([NodeResponse(name: "n1", result: .success(single))]).isHealthy)
        let plain: JSONValue = ["node": "n1", "cluster": "carillon", "phase": "running", "nodes": 1]
        #expect(ClusterHealth([NodeResponse(name: "n1", result: .success(plain))]).isHealthy)
        #expect(!ClusterHealth([]).isHealthy)
    }

    @Test func theTextSaysWhatIsWrongAndWhatToDo() {
        let silent = SampleResponses.condition(.nodeSilent, about: "n3", "n1 does not hear n3")
        let text = ClusterText(
            SampleResponses.status { $0 == "n3" ? .none : .some($1.with("cluster", "troubles", value: [silent])) })
        #expect(
            text.headline
                == "carillon: NOT HEALTHY, coordinator n2 (term 3), 2 of 3 nodes responding, 2731 of 4097 shards served"
        )
        let shown = text.text(wide: false, painter: Painter(isOn: false))
        #expect(shown.contains("  - n3 is not responding (no-answer)\n    Start it with its"), "\(shown)")
        #expect(shown.contains("n2     running       coordinator   a"), "\(shown)")
        #expect(text.json["healthy"]?.bool == false)
        #expect(text.json["troubles"]?[0]?["slug"]?.string == "node-silent")
        #expect(text.json["nodes"]?[2]?["answered"]?.bool == false)
        #expect(text.json["nodes"]?[0]?["status"]?["node"]?.string == "n1")
    }

    @Test func aZoneMayStopOnlyIfTheOthersHaveEnoughReplicasAndVotes() {
        func stops(_ zones: [String: String], needs: JSONValue = []) -> SafeStops {
            health { name, document in
                document.with("cluster", "node", "zone", value: .string(zones[name] ?? ""))
                    .with("copies", "needed_zones", value: name == "n1" ? needs : [])
            }.stops
        }
        let apart = ["n1": "a", "n2": "b", "n3": "c"]
        #expect(stops(apart).safeZones == ["a": ["n1"], "b": ["n2"], "c": ["n3"]])
        #expect(stops(apart, needs: [["zone": "b", "shards": 7]]).notSafeZones == ["b": .replicas(7)])
        #expect(stops(["n1": "a", "n2": "a", "n3": "c"]).notSafeZones == ["a": .votes(3)])
        #expect(stops(apart, needs: .null).safeZones.isEmpty, "an older program says nothing of zones")
    }
}
