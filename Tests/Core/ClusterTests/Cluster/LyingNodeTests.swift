import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonDelivery
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster
@testable import CarillonConsensus
@testable import CarillonCoordination
@testable import CarillonCoreTypes
@testable import CarillonMembership
@testable import CarillonOwner
@testable import CarillonReplication

/// An attacker with one node's key can send any message. No message may end a process, or stop the cluster for longer
/// than the attack lasts.
@Suite struct LyingNodeTests {
    static let numbers: [UInt64] = [0, 1, 1_000, 1 << 31, 1 << 32, 1 << 48, 1 << 62, 1 << 63, .max - 1, .max]

    /// What n3 says to a node that `net` has.
    private func header(_ net: NodeNet, to name: String, generation: UInt64 = 0) -> MeshHeader {
        let liar = net.nodes["n3"]!.core.identity!
        let target = net.nodes[name]!.core.identity!
        return MeshHeader(
            cluster: net.nodes[name]!.core.bootstrapConfig!.cluster, sender: liar.id,
            generation: max(liar.generation, generation), target: target.id, targetGeneration: target.generation)
    }

    private func elections(_ number: UInt64, _ voters: VoterSet) -> [ControlMessage] {
        let entry = LogEntry(term: number, index: number, kind: .command, payload: [1, 2, 3])
        let messages: [ConsensusMessage] = [
            .vote(term: number, isGranted: false, isTrial: false),
            .vote(term: number, isGranted: true, isTrial: true),
            .voteRequest(term: number, lastIndex: number, lastTerm: number, isTrial: false, isTransfer: true),
            .voteRequest(term: number, lastIndex: .max, lastTerm: 1, isTrial: true, isTransfer: false),
            .append(
                term: number, previousIndex: number, previousTerm: number, entries: [entry], committed: number,
                round: number),
            .append(term: 1, previousIndex: 0, previousTerm: 0, entries: [], committed: number, round: .max),
            .appended(term: number, matched: number, isRejected: true, hint: number, round: number),
            .snapshot(
                term: number, index: number, lastTerm: number, voters: voters, offset: .max, bytes: [1], isLast: true),
            .snapshotTaken(term: number, index: number, offset: .max), .transfer(term: number),
        ]
        return messages.map { .consensus($0) }
    }

    /// False words about `victim`, to whoever listens.
    private func gossip(_ number: UInt64, _ victim: Member) -> [ControlMessage] {
        var member = victim
        member.incarnation = Incarnation(generation: number, counter: UInt32(truncatingIfNeeded: number))
        let later = Incarnation(
            generation: victim.incarnation.generation, counter: UInt32(truncatingIfNeeded: number))
        let gossip = Gossip(
            updates: [
                .alive(member), .verdict(.dead, node: member.id, incarnation: later, by: member.id),
                .verdict(.left, node: member.id, incarnation: member.incarnation, by: member.id),
            ], stateIndex: number, wallMilliseconds: Int64(bitPattern: number), health: .max)
        return [
            .membership(.ping(sequence: .max, gossip)), .membership(.gossip(gossip)),
            .membership(.exchange(rows: [MemberRow(member: member, state: .dead)], isReply: true, gossip)),
            .membership(.leave(member.incarnation)), .membership(.wrongGeneration(member)),
        ]
    }

    private func leases(_ number: UInt64, _ liar: Member) -> [ControlMessage] {
        let shards = [0, 7, Shard.registry].map { Progress.ShardEpoch(shard: $0, epoch: number) }
        let synced = shards.map { Progress.ShardMember(shard: $0.shard, epoch: $0.epoch, member: liar.id) }
        let messages: [CoordinationMessage] = [
            .lease(request: number, term: number, milliseconds: .max, index: number),
            .leaseRefused(request: number, term: number, .removed), .handoff(term: number, shards),
            .leaseRequest(request: number, liar, wallMilliseconds: Int64(bitPattern: number), isProven: true),
            .progress(Progress(active: shards, synced: synced, released: shards)), .acceptLoss(term: number, shards),
            .waiting(shards), .served(shards),
        ]
        return messages.map { .coordination($0) }
    }

    private func say(_ number: UInt64, to name: String, _ net: inout NodeNet) {
        let other = name == "n1" ? "n2" : "n1"
        let victim = net.nodes[other]!.core.membership!.me
        let liar = net.nodes["n3"]!.core.membership!.me
        let voters = net.nodes[name]!.core.consensus!.voters
        let own = net.nodes[name]!.core.membership!.me
        let control =
            elections(number, voters) + gossip(number, victim) + gossip(number, own) + leases(number, liar)
        for message in control { net.give(name, .control(message, header(net, to: name))) }
        net.give(name, .control(.membership(.nack(sequence: 1)), header(net, to: name, generation: number)))
    }

    private func expectService(_ net: inout NodeNet, _ origin: UInt64) throws {
        let key = Key(app: "cricket", kind: .activity, name: "order/\(origin)")!
        let owner = try #require(net.owner(of: key))
        let event = PublishInput(
            origin: origin, producer: Array("p".utf8), app: 0, key: key, eventID: Array("e".utf8), event: .update,
            payload: Array("{}".utf8),
            layout: PayloadLayout(stampOffset: 0, stampLength: 0, stampInsertion: .alone))
        net.give(owner, .request(.publish(event)))
        guard case .acknowledged = net.reply(to: origin) else {
            Issue.record("\(String(describing: net.replies[origin]))")
            return
        }
    }

    @Test(arguments: numbers) func oneFrameDoesNotEndTheCluster(number: UInt64) throws {
        var net = NodeNet(["n1", "n2", "n3"])
        #expect(net.until(30_000) { $0.isWhole })
        for name in ["n1", "n2"] { say(number, to: name, &net) }
        net.advance(3_000)
        #expect(net.until(60_000) { $0.isWhole }, "\(net.notices.suffix(20))")
        try expectService(&net, 1)
        // What was written down must not come back with the disks.
        for name in net.up { net.kill(name) }
        for name in ["n1", "n2", "n3"] { net.start(name) }
        #expect(net.until(60_000) { $0.isWhole }, "\(net.notices.suffix(20))")
        try expectService(&net, 2)
        // Nor may it be in the way of the next coordinator.
        net.kill("n1")
        #expect(net.until(60_000) { $0.isWhole }, "\(net.notices.suffix(20))")
        try expectService(&net, 3)
    }

    /// The log alone gives epochs: a far one that was promised would close its shard for good.
    @Test func noFarEpochIsPromised() throws {
        var net = NodeNet(["n1", "n2", "n3"])
        #expect(net.until(30_000) { $0.isWhole })
        let node = try #require(net.nodes["n1"])
        let known = node.core.state.placement[7].epoch
        let (run, me) = (try #require(node.core.run), try #require(node.core.identity))
        let peers = PeerSender(me.id, run.membership, node.core.log, Outbox(node.core.settings))
        let receiver = ReplicationReceiver(
            me.id, me.generation, run.shards, node.core.log, Outbox(node.core.settings), run.trust, run.directory,
            run.links, PartitionTransport(me.id, node.core.owner, run.membership, node.core.log, peers))
        func isHeard(_ epoch: UInt64) -> Bool {
            receiver.credible(.promise([PromiseRequest(shard: 7, epoch: epoch)])) != nil
        }
        #expect(isHeard(known) && isHeard(known + 1))
        #expect(!isHeard(known + 2) && !isHeard(.max))
        let far = ShardVersion(epoch: .max, count: 1)
        let piece = RowsPiece(
            shard: 7, epoch: known, from: .zero, to: far, base: .zero, isWhole: true, piece: 0, isLast: true,
            purge: .zero, rows: [])
        #expect(receiver.credible(.rows(piece)) == nil)
    }

    /// The next epoch can be promised before the log has given it to anybody: that closes the shard for those who have
    /// it, and they get it back without anybody's doing.
    @Test(arguments: [["n1", "n2"], ["n1"], ["n2"]]) func aFalsePromiseClosesNothingForLong(heard: [String]) throws {
        var net = NodeNet(["n1", "n2", "n3"])
        #expect(net.until(30_000) { $0.isWhole })
        for name in heard {
            let placement = net.nodes[name]!.core.state.placement
            let requests = (0...Shard.registry).map { PromiseRequest(shard: $0, epoch: placement[$0].epoch + 1) }
            net.give(name, .replication(.promise(requests), header(net, to: name)))
        }
        #expect(net.until(4_000) { $0.isWhole }, "\(net.notices.suffix(20))")
        try expectService(&net, 1)
    }

    /// A node that may not lead a shard must not be able to overstate a copy's watermark either: the owner's changes
    /// would be refused for as long as the epoch lasts.
    @Test func aFalseWatermarkKeepsNoChangesOut() throws {
        var net = NodeNet(["n1", "n2", "n3"])
        #expect(net.until(30_000) { $0.isWhole })
        for name in ["n1", "n2"] {
            let placement = net.nodes[name]!.core.state.placement
            let other = net.nodes[name == "n1" ? "n2" : "n1"]!.core.id
            let others = (0..<Shard.count).filter { placement[$0].owner == other }
            let held = net.nodes[name]!.core.shards!
            let known = Dictionary(uniqueKeysWithValues: others.map { ($0, held.watermark($0)) })
            let sections = known.map { shard, held in
                ReplicationSection(
                    shard: shard, version: ShardVersion(epoch: held.epoch, count: .max - 1), previous: held, rows: [])
            }
            let stream = (net.nodes["n3"]!.core.identity!.generation & 0x7fff_ffff + 1 << 30) << 32 | 1
            net.give(name, .replication(.copies(stream: stream, sections: sections), header(net, to: name)))
            for shard in others.prefix(20) {
                let far = ShardVersion(epoch: known[shard]!.epoch, count: .max - 1)
                let piece = RowsPiece(
                    shard: shard, epoch: far.epoch, from: .zero, to: far, base: .zero, isWhole: true, piece: 0,
                    isLast: true, purge: .zero, rows: [])
                net.give(name, .replication(.rows(piece), header(net, to: name)))
            }
            let after = net.nodes[name]!.core.shards!
            #expect(!others.isEmpty && known.allSatisfy { after.watermark($0) == $1 })
        }
        // Also the one whose key was used is heard again.
        for (index, name) in ["n1", "n2", "n3"].enumerated() {
            let origin = UInt64(index + 1)
            try net.publish(at: name, origin: origin)
            #expect(net.until(5_000) { $0.replies[origin] != nil }, "\(name)")
            guard case .acknowledged = net.reply(to: origin) else {
                Issue.record("\(name): \(String(describing: net.replies[origin]))")
                continue
            }
        }
    }

    /// A node that was away while the others held one election after the other, and one whose clock stands at 1970.
    @Test func honestNodesAreLetInAgain() {
        let consensus = Consensus(
            settings: ConsensusSettings(), me: NodeID(high: 0, low: 1), voters: VoterSet(voters: []),
            stored: StoredLog(), random: 1, now: 0)
        consensus.enter(term: 7)
        let year: UInt64 = 365 * 86_400
        let now: WallTime = 1_800_000_000_000
        #expect(consensus.isPlausible(term: 7 + year * 2, wallMilliseconds: now))
        #expect(consensus.isPlausible(term: 1_000, wallMilliseconds: 0))
        #expect(!consensus.isPlausible(term: 1 << 62, wallMilliseconds: now))
        #expect(!consensus.isPlausible(term: 1 << 62, wallMilliseconds: .distantPast))
    }
}
