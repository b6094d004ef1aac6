import CarillonCoordination
import CarillonCoreTypes
import CarillonPrimitives
import CarillonReplication
import Wire

/// Validates messages on the data plane and passes them to `ShardSet`.
///
/// An *epoch* numbers a shard's placements, and is checked against the Raft log, which alone assigns them. A replica
/// refuses epochs below the highest that it has seen, so one far in the future would be stored on every replica and
/// lock out all later owners for good.
final class ReplicationReceiver {
    private let me: NodeID
    private let generation: UInt64
    private let shards: ShardSet
    private let log: ClusterLog
    private let outbox: Outbox
    private let trust: PeerTrust
    private let directory: DataDirectory
    private let links: LinkProber
    private let transport: PartitionTransport

    /// How far an epoch in a peer's message may exceed the local placement's, since this node's log may lag. A higher
    /// one is dropped, and the sender retries.
    private static let epochsAhead: UInt64 = 1
    /// The highest epoch that this node had accepted for each shard at startup (`HeldShard.promised`), by shard number.
    /// Peers' epochs are checked against these while the Raft log is still being replayed.
    private let promisedBefore: [UInt64]

    init(
        _ me: NodeID, _ generation: UInt64, _ shards: ShardSet, _ log: ClusterLog, _ outbox: Outbox, _ trust: PeerTrust,
        _ directory: DataDirectory, _ links: LinkProber, _ transport: PartitionTransport
    ) {
        self.transport = transport
        self.me = me
        self.generation = generation
        self.shards = shards
        self.log = log
        self.outbox = outbox
        self.trust = trust
        self.directory = directory
        self.links = links
        promisedBefore = (0...Shard.registry).map(shards.promised)
    }

    func receive(_ message: ReplicationMessage, _ header: MeshHeader, now: Moment) {
        guard let bootstrapConfig = log.bootstrapConfig, header.cluster == bootstrapConfig.cluster, header.target == me,
            header.targetGeneration == generation || header.targetGeneration == 0, !trust.isOutdated(header)
        else { return outbox.counters.misaddressed += 1 }
        guard header.generation <= Incarnation.generationMax, let message = credible(message) else {
            return outbox.counters.leaps += 1
        }
        if links.receiveLink(message, header, now: now) { return }
        // Dropping is safe: peers repeat unanswered requests, and gaps are detected once the disk takes writes again.
        guard directory.takesPart, !(outbox.disk.isCongested && message.isToBeWritten) else {
            return outbox.counters.notTaken += 1
        }
        if case .partition(let shard, let wantsRelay, let body) = message {
            return transport.receive(body, for: shard, wantsRelay: wantsRelay, now: now)
        }
        shards.handle(
            message, from: header.sender, generation: header.generation, batch: outbox.disk.openBatch,
            now: now.boot)
    }

    /// The message without the parts whose epochs or versions are implausibly high; nil if nothing is left.
    func credible(_ message: ReplicationMessage) -> ReplicationMessage? {
        switch message {
        case .promise(let requests):
            let known = requests.filter { isPlausible($0.epoch, of: $0.shard) }
            return known.isEmpty ? nil : .promise(known)
        case .promised(let responses):
            let known = responses.filter { isPlausible($0.epoch, of: $0.shard) }
            return known.isEmpty ? nil : .promised(known)
        case .rows(let piece):
            let isPossible = piece.to.epoch <= piece.epoch && piece.rows.allSatisfy { $0.version <= piece.to }
            return isPossible ? message : nil
        case .copies, .copied, .rowsTaken, .rowsWanted, .digests, .linkAsked, .linkHeard, .partition: return message
        }
    }

    private func isPlausible(_ epoch: UInt64, of shard: UInt16) -> Bool {
        let before = Int(shard) < promisedBefore.count ? promisedBefore[Int(shard)] : 0
        let known = max(log.state.placement[shard].epoch, before)
        return epoch <= known || epoch - known <= Self.epochsAhead
    }
}

extension ReplicationMessage {
    /// Whether handling the message writes rows.
    fileprivate var isToBeWritten: Bool {
        switch self {
        case .copies, .promise, .rows: true
        case .copied, .promised, .rowsTaken, .rowsWanted, .digests, .linkAsked, .linkHeard, .partition: false
        }
    }
}
