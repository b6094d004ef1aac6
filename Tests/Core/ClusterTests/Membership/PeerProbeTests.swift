import CarillonPrimitives
import Testing
import Wire

@testable import CarillonMembership

extension MembershipBench {
    /// Lives until the next probe starts.
    mutating func nextProbe() throws -> PeerProbe {
        live(milliseconds: membership.probeDue - now.boot)
        return try #require(membership.probe)
    }

    mutating func ack(_ sequence: UInt32, from node: NodeID) {
        receive(.ack(sequence: sequence, Gossip(wallMilliseconds: now.wall.milliseconds)), from: Self.member(node.low))
    }
}

/// Which responses count for a probe, and what they say about this node's health.
@Suite struct PeerProbeTests {
    @Test func anotherMembersAckCountsOnlyOnceItWasAsked() throws {
        var bench = MembershipBench.quiet(members: 3)
        let probe = try bench.nextProbe()
        let relay = MembershipBench.member(probe.node.low == 2 ? 3 : 2).id
        bench.ack(probe.sequence, from: relay)
        bench.ack(probe.sequence + 1, from: probe.node)
        #expect(bench.membership.counters.acks == 0)
        bench.live(milliseconds: 250)
        bench.ack(probe.sequence, from: relay)
        bench.live(milliseconds: 250)
        #expect(bench.state(probe.node.low) == .alive && bench.membership.counters.acks == 1)
    }

    @Test func aProbeImprovesHealthOnce() throws {
        var bench = MembershipBench.quiet(members: 3)
        bench.membership.changeHealth(by: 3)
        let probe = try bench.nextProbe()
        #expect(probe.askDeadline == bench.now.boot + 4 * 250)
        for _ in 0..<2 { bench.ack(probe.sequence, from: probe.node) }
        #expect(bench.membership.health == 2)
    }

    @Test func everySilentRelayWorsensHealth() throws {
        var bench = MembershipBench.quiet(members: 6)
        let probe = try bench.nextProbe()
        bench.live(milliseconds: 250)
        let relays = try #require(bench.membership.probe).relays
        try #require(relays.count == 3 && !relays.contains(probe.node))
        for node in [relays[0], relays[0], probe.node] {
            bench.receive(.nack(sequence: probe.sequence), from: MembershipBench.member(node.low))
        }
        bench.receive(.nack(sequence: probe.sequence + 1), from: MembershipBench.member(relays[1].low))
        bench.live(milliseconds: 250)
        #expect(bench.membership.health == 2 && bench.state(probe.node.low) == .suspect)
    }

    @Test func aBusyRelayDeclinesUntilItsPingExpires() {
        var bench = MembershipBench(settings: GossipSettings(relaysMax: 1))
        let (second, third) = (MembershipBench.member(2), MembershipBench.member(3))
        for member in [second, third] { bench.join(member) }
        func ask(_ sequence: UInt32) -> [MembershipMessage] {
            bench.effects = []
            bench.receive(.pingRequest(sequence: sequence, node: third.id, Gossip(wallMilliseconds: 0)), from: second)
            return bench.sent(to: 2)
        }
        #expect(ask(1).isEmpty)
        #expect(ask(2) == [.nack(sequence: 2)] && bench.membership.counters.overflow == 1)
        bench.live(milliseconds: 2_250)
        #expect(bench.sent(to: 2).count { $0 == .nack(sequence: 1) } == 1)
        #expect(ask(3).isEmpty)
    }
}
