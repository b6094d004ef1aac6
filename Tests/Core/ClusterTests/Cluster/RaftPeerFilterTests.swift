import CarillonClockLiterals
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCluster
@testable import CarillonCoordination
@testable import CarillonCoreTypes

/// The log belongs to the voters: no other node's key leads the cluster, nor ends it.
@Suite struct RaftPeerFilterTests {
    private static let names = ["n1", "n2", "n3", "n4"]
    private static let ghost = VoterSet(voters: [NodeID(high: 9, low: 9)])

    /// Three voters and a learner.
    private func cluster() -> NodeNet {
        var net = NodeNet(Self.names, voters: ["n1", "n2", "n3"])
        let isWhole = net.until(60_000) { $0.isWhole && $0.nodes["n1"]!.core.state.present.count == 4 }
        #expect(isWhole, "\(net.notices.suffix(20))")
        return net
    }

    /// The next term, in which nobody votes any more.
    private func end(_ core: NodeCore) -> [ConsensusMessage] {
        let (term, last) = (core.term + 1, core.stateIndex)
        let lastTerm = core.logTerm(at: last) ?? 0
        let entry = LogEntry(term: term, index: last + 1, kind: .voters, payload: Self.ghost.encoded())
        return [
            .append(
                term: term, previousIndex: last, previousTerm: lastTerm, entries: [entry], committed: last + 1,
                round: 1),
            .snapshot(
                term: term, index: last + 9, lastTerm: term, voters: Self.ghost, offset: 0, bytes: [], isLast: true),
        ]
    }

    private func say(_ sender: NodeID, _ messages: [ConsensusMessage], to name: String, _ net: inout NodeNet) {
        let record = net.nodes[name]!.core.identity!
        let header = MeshHeader(
            cluster: net.nodes[name]!.core.bootstrapConfig!.cluster, sender: sender, generation: 1 << 45,
            target: record.id,
            targetGeneration: record.generation)
        for message in messages { net.give(name, .control(.consensus(message), header)) }
    }

    @Test(arguments: ["a learner", "who was removed", "a stranger"]) func oneKeyEndsNoCluster(of liar: String) throws {
        var net = cluster()
        var id = net.nodes["n4"]!.core.identity!.id
        if liar == "a stranger" { id = NodeID(high: 7, low: 7) }
        if liar == "who was removed" {
            net.kill("n4")
            let leader = try #require(net.up.first { net.nodes[$0]!.core.isLeader })
            func isRemoved(_ net: NodeNet) -> Bool {
                net.up.allSatisfy { net.nodes[$0]!.core.state.members[id]?.isRemoved == true }
            }
            for _ in 0..<100 where !isRemoved(net) {
                net.give(leader, .remove(origin: 1, name: "n4", acceptsLoss: true))
                net.advance(500)
            }
            #expect(isRemoved(net))
        }
        for _ in 0..<3 {
            for name in ["n1", "n2", "n3"] { say(id, end(net.nodes[name]!.core), to: name, &net) }
            net.advance(1_000)
        }
        for name in ["n1", "n2", "n3"] {
            #expect(net.nodes[name]!.core.voters.count == 3 && net.nodes[name]!.core.counters.unheard >= 6)
        }
        #expect(net.until(10_000) { $0.isWhole }, "\(net.notices.suffix(20))")
    }

    /// Docs/Security.md: what is left to a voter's key, and the way back.
    @Test func aRecoveryUndoesWhatAVotersKeyHasDone() throws {
        var net = cluster()
        let liar = net.nodes["n3"]!.core.identity!.id
        for name in Self.names where name != "n3" { say(liar, [end(net.nodes[name]!.core)[0]], to: name, &net) }
        net.kill("n3")
        net.advance(60_000)
        #expect(net.up.allSatisfy { !net.maySend($0) }, "nobody may vote any more")
        for name in net.up { net.kill(name) }
        var recovery = ClusterRecovery()
        for row in net.nodes["n1"]!.disk.values {
            if let value = row.value { recovery.restore(kind: row.kind.rawValue, key: row.key, value: value) }
        }
        for write in try recovery.plan().writes {
            net.nodes["n1"]!.disk[.init(kind: write.kind, key: write.key)] = write.value == nil ? nil : write
        }
        net.wipe("n3")
        for name in Self.names { net.start(name) }
        let isLed = net.until(60_000) { net in Self.names.allSatisfy { net.maySend($0) } }
        #expect(isLed, "\(net.notices.suffix(20))")
        net.advance(8_000)
        net.give("n1", .acceptLoss(origin: 900, of: nil))
        let isWhole = net.until(60_000) { $0.isWhole && $0.nodes["n1"]!.core.voters.count == 3 }
        #expect(isWhole, "\(net.notices.suffix(20))")
    }

    @Test(arguments: [true, false]) func onlyAnEntryOfANewerVersionLeavesANodeBehind(isNewer: Bool) throws {
        var net = cluster()
        net.advance(2_000)
        let leader = try #require(net.up.first { net.nodes[$0]!.core.isLeader })
        let core = net.nodes["n4"]!.core
        let (term, last) = (core.term + 1, core.stateIndex)
        let row = ClusterCommand.encode([.channel(key: [1], value: [2])])
        let form = FeatureLevel.newest.rawValue + (isNewer ? 1 : 0)
        let entries = [
            LogEntry(term: term, index: last + 1, kind: .command, payload: [form, 0xff]),
            LogEntry(term: term, index: last + 2, kind: .command, payload: row),
        ]
        let append = ConsensusMessage.append(
            term: term, previousIndex: last, previousTerm: core.logTerm(at: last) ?? 0, entries: entries,
            committed: last + 2, round: 1)
        say(net.nodes[leader]!.core.identity!.id, [append], to: "n4", &net)
        #expect(core.isLeftBehind == isNewer && core.run!.directory.takesPart != isNewer)
        #expect((core.state.channels[[1]] == nil) == isNewer, "nothing is applied behind what was not understood")
        #expect(net.maySend("n4") != isNewer, "its lease ends at once")
        let seen = net.nodes[leader]!.core.member(core.identity!.id)?.state
        #expect(seen == (isNewer ? .left : .alive), "nobody counts on its copies")
    }

    /// A node that was away while all voters were replaced finds nobody whom it knows.
    @Test func whoIsFarBehindBelievesOthersInTheEnd() {
        let names = ConsensusDriver.names
        var node = ConsensusDriver(voters: 3)
        var peerFilter = RaftPeerFilter(names: ["n1", "n2", "n3"], now: 0)
        func accepts(_ number: Int, _ name: String?, at now: Int64, isRemoved: Bool = false) -> Bool {
            let raftPeer = RaftPeerFilter.RaftPeer(node: names[number - 1], name: name, isRemoved: isRemoved)
            let message = ConsensusMessage.append(
                term: 1, previousIndex: 0, previousTerm: 0, entries: [], committed: 0, round: 1)
            return peerFilter.accepts(
                message, from: raftPeer, consensus: node.consensus, isRecovered: false, now: BootTime(milliseconds: now)
            )
        }
        #expect(accepts(2, nil, at: 1) && !accepts(4, "n4", at: 1))
        #expect(accepts(4, "n3", at: 1), "a voter with a new disk")
        #expect(accepts(4, "n4", at: RaftPeerFilter.newcomerMilliseconds), "nothing can be lost yet")
        node.append(term: 1, entries: [.test(1, 1)])
        #expect(!accepts(4, "n4", at: 1 << 40), "there is a coordinator")
        node.tick(after: 2_000)
        #expect(!accepts(4, "n4", at: RaftPeerFilter.timeoutMilliseconds - 1))
        #expect(accepts(4, "n4", at: RaftPeerFilter.timeoutMilliseconds))
        #expect(!accepts(2, "n2", at: 1 << 40, isRemoved: true))
    }

    /// A learner may have voted in a later term once. It cannot unseat one coordinator after the other with that.
    @Test func aLearnerNamesALaterTermOnceAMinute() {
        let node = ConsensusDriver(voters: 3)
        var peerFilter = RaftPeerFilter(names: [], now: 0)
        func accepts(_ term: UInt64, at now: BootTime) -> Bool {
            let raftPeer = RaftPeerFilter.RaftPeer(node: ConsensusDriver.names[3], name: "n4", isRemoved: false)
            let message = ConsensusMessage.appended(term: term, matched: 0, isRejected: true, hint: 0, round: 0)
            return peerFilter.accepts(message, from: raftPeer, consensus: node.consensus, isRecovered: false, now: now)
        }
        #expect(accepts(0, at: 1) && accepts(5, at: 1) && accepts(0, at: 2) && !accepts(6, at: 2))
        #expect(accepts(6, at: 1 + RaftPeerFilter.laterTermMilliseconds))
    }
}
