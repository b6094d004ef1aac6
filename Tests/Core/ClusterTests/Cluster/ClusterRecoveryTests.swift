import CarillonCoreFixtures
import CarillonDelivery
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster
@testable import CarillonCoordination
@testable import CarillonCoreTypes

/// Most voters' disks are lost for ever, and the cluster goes on from the disk of one that is left.
@Suite struct ClusterRecoveryTests {
    private static let names = ["n1", "n2", "n3", "n4"]

    private func plan(_ net: NodeNet, _ name: String) throws -> ClusterRecovery.Plan {
        var recovery = ClusterRecovery()
        for row in net.nodes[name]?.disk.values ?? [:].values {
            if let value = row.value { recovery.restore(kind: row.kind.rawValue, key: row.key, value: value) }
        }
        return try recovery.plan()
    }

    private func publish(_ number: Int, _ id: String) -> NodeInput {
        let payload = Array(#"{"aps":{"timestamp":1,"event":"update","content-state":{}}}"#.utf8)
        return .request(
            .publish(
                PublishInput(
                    origin: UInt64(number), producer: Array("scores".utf8), app: 0, key: key(number), instance: nil,
                    eventID: Array(id.utf8), event: .update, important: false, priority: 5, revision: nil,
                    notBeforeMilliseconds: nil, expiresAtMilliseconds: nil, audience: nil, payload: payload,
                    layout: PayloadLayout(
                        stampOffset: 20, stampLength: 1, stampInsertion: .replace, alertOffset: 0, alertLength: 0))))
    }

    private func key(_ number: Int) -> Key { Key(app: "cricket", kind: .activity, name: "order/\(number)")! }

    /// Four nodes, of which the second and third voter lose their disks.
    private func afterTheFire() throws -> NodeNet {
        var net = NodeNet(Self.names, voters: ["n1", "n2", "n3"])
        let isWhole = net.until(60_000) { $0.isWhole && $0.nodes["n4"]!.core.state.present.count == 4 }
        #expect(isWhole, "\(net.notices.suffix(20))")
        for number in 0..<20 { net.give(net.owner(of: key(number))!, publish(number, "before \(number)")) }
        net.advance(2000)
        for name in Self.names { net.kill(name) }
        for name in ["n2", "n3"] { net.wipe(name) }
        return net
    }

    private func recover(_ net: inout NodeNet, _ name: String) throws -> ClusterRecovery.Plan {
        let plan = try plan(net, name)
        for write in plan.writes {
            net.nodes[name]!.disk[.init(kind: write.kind, key: write.key)] = write.value == nil ? nil : write
        }
        return plan
    }

    /// Two operators in a hurry. Each node leads a cluster of the same name, members and terms for a while.
    @Test(arguments: [["n1", "n4"], ["n4", "n1"]])
    func ofTwoNodesThatWereRecoveredOneGivesWay(order: [String]) throws {
        var net = try afterTheFire()
        for name in order { _ = try recover(&net, name) }
        for name in order {
            net.start(name)
            net.advance(3_000)
        }
        for name in ["n2", "n3"] { net.start(name) }
        let isAgreed = net.until(60_000) { net in
            let leaders = Self.names.filter { net.nodes[$0]!.core.coordinatesTerm != nil }
            return leaders.count == 1 && Self.names.allSatisfy { net.maySend($0) }
        }
        #expect(isAgreed, "\(net.notices.suffix(20))")
        let leader = try #require(Self.names.first { net.nodes[$0]!.core.coordinatesTerm != nil })
        #expect(order.filter { net.nodes[$0]!.core.gaveWayAt != nil } == order.filter { $0 != leader })
        net.advance(8_000)
        net.give(leader, .acceptLoss(origin: 900, of: nil))
        let isWhole = net.until(60_000) { $0.isWhole && $0.nodes[leader]!.core.stuckShards(now: $0.now).isEmpty }
        #expect(isWhole, "\(net.notices.suffix(20))")
        for number in 0..<20 {
            net.give(try #require(net.owner(of: key(number))), publish(number, "after \(number)"))
            guard case .acknowledged = net.replies[UInt64(number)] else {
                Issue.record("\(String(describing: net.replies[UInt64(number)]))")
                continue
            }
        }
    }

    @Test func theClusterGoesOnFromOneDisk() throws {
        var net = try afterTheFire()
        let plan = try recover(&net, "n1")
        #expect(plan.cluster == "test" && plan.voters.sorted() == ["n1", "n2", "n3"] && plan.members.count == 4)
        #expect(plan.replicaCount > 2000)
        net.offers = []
        for name in Self.names { net.start(name) }
        let isLed = net.until(30_000) { $0.nodes["n1"]!.core.coordinatesTerm != nil && $0.maySend("n4") }
        #expect(isLed, "\(net.notices.suffix(20))")
        net.advance(8000)
        #expect(net.nodes["n1"]!.core.stuckShards(now: net.now).count == 4097, "nothing is served by itself")
        net.give("n1", .acceptLoss(origin: 900, of: nil))
        let isWhole = net.until(60_000) { $0.isWhole && $0.nodes["n1"]!.core.stuckShards(now: $0.now).isEmpty }
        #expect(isWhole, "\(net.notices.suffix(20))")
        #expect(net.offers.isEmpty, "nothing old is sent again")
        for number in 0..<20 {
            let owner = try #require(net.owner(of: key(number)))
            net.give(owner, publish(number, "after \(number)"))
            guard case .acknowledged = net.replies[UInt64(number)] else {
                Issue.record("\(String(describing: net.replies[UInt64(number)]))")
                continue
            }
        }
        let hasVoters = net.until(60_000) { $0.nodes["n1"]!.core.voters.count == 3 }
        #expect(hasVoters, "\(net.nodes["n1"]!.core.voters)")
    }

    @Test func aDiskThatKnowsNoClusterIsRefused() throws {
        #expect(throws: Fault.self) { try ClusterRecovery().plan() }
        let net = NodeNet(["n1"], voters: ["n1", "n2", "n3"])
        #expect(throws: Fault.self) { try plan(net, "n1") }
    }
}
