import CarillonPrimitives
import Wire

@testable import CarillonConsensus

/// The state of consensus as one comparable value.
struct ConsensusDump: Hashable, Sendable {
    struct Peer: Hashable, Sendable {
        var node: NodeID
        var matched: UInt64
        var next: UInt64
        var isStreaming: Bool
        var snapshot: Snapshot?
        var silentMilliseconds: Int64?
    }

    struct Snapshot: Hashable, Sendable {
        var taken: Int
        var bytes: Int
    }

    var role: ConsensusRole
    var term: UInt64
    var leader: NodeID?
    var hasQuorum: Bool
    var committed: UInt64
    var lastIndex: UInt64
    var snapshotIndex: UInt64
    var logBytes: Int
    var voters: VoterSet
    var votersAreCommitted: Bool
    var isDamaged: Bool
    var peers: [Peer]
    var counters: ConsensusCounters
}

extension Consensus {
    func dump(now: BootTime) -> ConsensusDump {
        ConsensusDump(
            role: role, term: hardState.term, leader: leader, hasQuorum: hasQuorum(now: now), committed: commitIndex,
            lastIndex: log.lastIndex, snapshotIndex: snapshot?.index ?? 0, logBytes: logBytes, voters: configuration,
            votersAreCommitted: votersAreCommitted, isDamaged: isDamaged,
            peers: peers.sorted { $0.key < $1.key }.map { Self.describe($0.key, peer: $0.value, now: now) },
            counters: counters)
    }

    private static func describe(_ node: NodeID, peer: ConsensusPeer, now: BootTime) -> ConsensusDump.Peer {
        ConsensusDump.Peer(
            node: node, matched: peer.matchIndex, next: peer.nextIndex, isStreaming: peer.mode == .streaming,
            snapshot: peer.snapshot.map { .init(taken: peer.snapshotOffset, bytes: $0.state.count) },
            silentMilliseconds: peer.heardAt.map { now - $0 })
    }
}
