import Testing
import Wire

@testable import CarillonCluster

/// Whose messages a node believes, and where it dials the others.
@Suite struct PeerRulesTests {
    private let stranger = Member(
        id: NodeID(high: 7, low: 7), incarnation: Incarnation(generation: 1), name: "n9", control: "tcp://n9:1",
        data: "tcp://n9:2")

    /// A whole cluster of three, the core of n1, and n2 as n1 knows it.
    private func whole() throws -> (net: NodeNet, core: NodeCore, peer: Member) {
        var net = NodeNet(["n1", "n2", "n3"])
        let isWhole = net.until(60_000) { $0.isWhole }
        try #require(isWhole)
        let core = net.nodes["n1"]!.core
        return (net, core, try #require(core.member(named: "n2")))
    }

    private func header(from member: Member) -> MeshHeader {
        MeshHeader(cluster: .none, sender: member.id, generation: member.incarnation.generation)
    }

    @Test func aKnownNodeSpeaksOnlyWithItsOwnCertificate() throws {
        let (_, core, peer) = try whole()
        for message in [nil, ControlMessage.membership(.nack(sequence: 1))] {
            #expect(core.isSender("n2", of: message, header(from: peer)))
            #expect(!core.isSender("n3", of: message, header(from: peer)))
            #expect(core.isSender(nil, of: message, header(from: peer)), "an insecure mesh checks nothing")
        }
        let forAnother = ControlMessage.coordination(
            .leaseRequest(request: 1, stranger, wallMilliseconds: 0, isProven: true))
        #expect(!core.isSender("n2", of: forAnother, header(from: peer)))
    }

    @Test func aStrangerMayJoinUnderItsOwnNameButSendsNoData() throws {
        let core = try whole().core
        let join = ControlMessage.membership(.join(clusterName: "test", stranger))
        #expect(core.isSender("n9", of: join, header(from: stranger)))
        #expect(!core.isSender("n2", of: join, header(from: stranger)))
        #expect(!core.isSender("n9", of: nil, header(from: stranger)))
    }

    @Test func aNamesakeIsNotDialedButAnUnknownNodeIs() throws {
        let (_, core, peer) = try whole()
        var namesake = peer
        namesake.id = stranger.id
        #expect(core.dial(namesake) == .namesake)
        #expect(core.dial(peer) == .own && core.dial(stranger) == .own)
    }

    @Test func theConfiguredAddressCountsOnlyOnceAMemberIsDead() throws {
        let (start, core, peer) = try whole()
        var net = start
        let configured = NodeNet.control("n2")
        var moved = peer
        moved.control = "tcp://elsewhere:1"
        #expect(core.dial(moved) == .own)
        #expect(core.dial(seed: "n2", control: configured)?.control == nil)
        let outOfReach = [false, true].map { isConnected in core.isOutOfReach("n2") { isConnected } }
        #expect(outOfReach == [true, false])

        net.kill("n2")
        let isDead = net.until(60_000) { _ in core.member(peer.id)?.state == .dead }
        try #require(isDead)
        #expect(core.dial(moved) == .seed(control: configured) && core.dial(peer) == .own)
        #expect(core.dial(seed: "n2", control: configured)?.data == peer.data)
        let elsewhere = try #require(core.dial(seed: "n2", control: moved.control))
        #expect(elsewhere.control == moved.control && elsewhere.data == nil)
        let isOutOfReach = core.isOutOfReach("n2") { false }
        #expect(!isOutOfReach, "only a living member counts")
    }
}
