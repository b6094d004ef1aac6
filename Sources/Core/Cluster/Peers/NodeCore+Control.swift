import Activities
import Codes
import Consensus
import Coordination
import CoreTypes
import Delivery
import Membership
import Replication
import Wire

/// Validates messages from other nodes, dispatches them to the parts of the core, and sends messages.
extension NodeCore {
    func control(_ message: ControlMessage, _ header: MeshHeader, now: Moment) {
        guard let identity, header.sender != identity.id else { return }
        guard header.target == .none || header.target == identity.id else { return counters.misaddressed += 1 }
        guard header.generation <= Incarnation.generationMax else { return counters.leaps += 1 }
        if header.target == identity.id, header.targetGeneration != 0, header.targetGeneration != identity.generation {
            counters.misaddressed += 1
            noteLaterRun(header.targetGeneration, now: now)
            membership?.wronglyAddressed(message, header)
            return
        }
        noteCluster(of: header)
        if case .membership(let message) = message {
            guard isBelieved(message, header, now: now) else { return counters.unheard += 1 }
            membership?.handle(message, header, now: clock.uncorrected(now))
            greet(header, now: now)
            return
        }
        if case .coordination(.charter(let charter)) = message, self.charter == nil {
            guard charter.name == settings.clusterName, charter.cluster == header.cluster else { return }
            adopt(charter, now: now)
            return effects.append(.clusterNotice(.joined(cluster: charter.cluster)))
        }
        guard let charter, header.cluster == charter.cluster, !isOutdated(header) else {
            return counters.misaddressed += 1
        }
        switch message {
        case .membership: break
        case .consensus where !takesPart: break
        case .consensus(let message):
            guard consensus?.canBe(message, wallMilliseconds: now.wallMilliseconds) != false else {
                return counters.leaps += 1
            }
            guard hears(message, from: header.sender, now: now.bootMilliseconds) else { return counters.unheard += 1 }
            consensus?.handle(message, from: header.sender, now: now.bootMilliseconds)
        case .coordination(let message): hear(message, header, now: now)
        }
    }

    /// Whether the message is from a superseded run of the sender, or from a twin process that is kept waiting.
    func isOutdated(_ header: MeshHeader) -> Bool {
        guard let membership, let known = membership.row(header.sender)?.member.incarnation.generation else {
            return false
        }
        return header.generation < known || membership.isWaiting(header.sender, generation: header.generation)
    }

    /// Two refusals take a node out of service or cost it its data directory, so not every node's key may send them.
    private func isBelieved(_ message: MembershipMessage, _ header: MeshHeader, now: Moment) -> Bool {
        guard case .refused(let reason, _) = message, let charter else { return true }
        guard reason == .removed || reason == .running && !directory.isDone else { return true }
        return header.cluster == charter.cluster && knowsDirectories(header.sender, now: now.bootMilliseconds)
    }

    private func noteCluster(of header: MeshHeader) {
        guard clusterOf[header.sender] != nil || clusterOf.count < settings.membership.membersMax else { return }
        clusterOf[header.sender] = header.cluster
    }

    /// Sends the charter to a node that is configured with this cluster's name but has not joined yet.
    private func greet(_ header: MeshHeader, now: Moment) {
        guard let charter, header.cluster == .none, membership?.row(header.sender) != nil else { return }
        // The cluster may have been given another name since it was made.
        let known = Charter(
            cluster: charter.cluster, name: settings.clusterName, shardSeed: charter.shardSeed, voters: charter.voters)
        send(.coordination(.charter(known)), to: header.sender)
    }

    func hear(_ message: CoordinationMessage, _ header: MeshHeader, now: Moment) {
        switch message {
        case .charter: break
        case .leaseRequest(_, _, let wall, let isProven) where isDeaf(header):
            // The sender gets no lease, but its clock may outvote a wrong one.
            guard isPresent(header.sender) else { return }
            coordinator?.noteClock(of: header.sender, wallMilliseconds: wall, isProven: isProven, now: now)
        case .leaseRequest, .progress, .waiting:
            meet(message, header, now: now)
            coordinator?.handle(
                message, header, state: state, lastIndex: consensus?.lastIndex ?? 0,
                voters: consensus?.voters.voters ?? [],
                hasQuorum: hasQuorum(now: now), now: now)
        case .lease(_, let term, _, _) where !canBe(term: term, now): counters.leaps += 1
        case .leaseRefused(_, let term, _) where !canBe(term: term, now): counters.leaps += 1
        case .lease, .leaseRefused, .notCoordinator:
            let term = lease?.term
            lease?.handle(message, from: header.sender, now: now.bootMilliseconds)
            carryOutLease()
            // The report sent at the election may have arrived before the new leader began to coordinate.
            if lease?.term != term { shards?.reportAll() }
        case .handOver(let term, let shards):
            guard term == consensus?.term, mayCoordinate(header.sender, now) else { return }
            hand(shards, now: now)
        case .acceptLoss(let term, let items):
            guard term == consensus?.term, mayCoordinate(header.sender, now) else { return }
            beginWithLoss(items)
        case .served(let shards): hearServed(shards, now: now)
        case .directoryAsked: answerDirectory(header.sender, now: now)
        case .directoryKnown(let mark, let standing):
            hearOfDirectory(mark, standing, from: header.sender, now: now)
        case .channelLost(let name):
            guard let key = Key(nameBytes: name) else { return }
            channel(.lost(key), now: now)
        case .channelOver(let name):
            // A name that had ended in a backup may have begun again since.
            guard !settings.isRestored, let key = Key(nameBytes: name) else { return }
            channel(.over(key), now: now)
        case .tokenRefused(let kind, let app, let address, let fault):
            guard let kind = Destination.Kind(rawValue: kind), let app = owner.appIndex[app],
                owner.owns(Shard.registry)
            else { return }
            let destination = Destination(kind: kind, app: app, address: address)
            tellOwner(.deviceTokenRefused(destination, TokenFault(rawValue: fault)), now: now)
        case .tokenUsed(let kind, let app, let address):
            guard let kind = Destination.Kind(rawValue: kind), let app = owner.appIndex[app],
                owner.owns(Shard.registry)
            else { return }
            tellOwner(
                .deviceTokenUsed(Destination(kind: kind, app: app, address: address)), now: now)
        }
    }

    /// Introduces the sender of a lease request to membership. Gossip does not introduce newcomers, and an unknown node
    /// cannot be answered.
    private func meet(_ message: CoordinationMessage, _ header: MeshHeader, now: Moment) {
        guard case .leaseRequest(_, let member, _, _) = message, member.id == header.sender,
            membership?.row(member.id) == nil
        else { return }
        membership?.meet(member, cluster: header.cluster, now: clock.uncorrected(now))
    }

    /// Whether to accept a node as the coordinator: it is the known leader or, if there is none, it could lead.
    private func mayCoordinate(_ node: NodeID, _ now: Moment) -> Bool {
        consensus?.leader.map { $0 == node } ?? speaksForLog(node, now: now.bootMilliseconds)
    }

    private func canBe(term: UInt64, _ now: Moment) -> Bool {
        consensus?.canBe(term: term, wallMilliseconds: now.wallMilliseconds) ?? true
    }

    /// Whether membership considers the sender dead although its messages arrive. A node that gets no pings would not
    /// get its lease either, so its shards are better served by others.
    private func isDeaf(_ header: MeshHeader) -> Bool {
        guard let row = membership?.row(header.sender), row.state == .dead else { return false }
        return row.member.incarnation.generation == header.generation
    }

    func replication(_ message: ReplicationMessage, _ header: MeshHeader, now: Moment) {
        guard let identity, let charter, header.cluster == charter.cluster, header.target == identity.id,
            header.targetGeneration == identity.generation || header.targetGeneration == 0, !isOutdated(header)
        else { return counters.misaddressed += 1 }
        guard header.generation <= Incarnation.generationMax, let message = credible(message) else {
            return counters.leaps += 1
        }
        if hearLink(message, header, now: now) { return }
        // Dropping is safe: peers repeat unanswered requests, and gaps are detected once the disk takes writes again.
        guard takesPart, !(disk.isCongested && message.isToBeWritten) else { return counters.notTaken += 1 }
        shards?.handle(
            message, from: header.sender, generation: header.generation, batch: disk.openBatch,
            now: now.bootMilliseconds)
    }

    // MARK: Sending

    /// Sends on the control plane, or through `loopback` to this node itself. Nothing leaves the node before its
    /// generation is durable.
    func send(_ message: ControlMessage, to node: NodeID) {
        if let effect = outgoing(message, to: node) { effects.append(effect) }
    }

    func sendAfterStored(_ message: ControlMessage, to node: NodeID) {
        if let effect = outgoing(message, to: node) { disk.after(effect, into: &effects) }
    }

    private func outgoing(_ message: ControlMessage, to node: NodeID) -> NodeEffect? {
        if node == identity?.id {
            loopback.append(message)
            return nil
        }
        guard disk.durableBatch > 0 else { return nil }
        guard let member = membership?.row(node)?.member else {
            counters.unaddressable += 1
            return nil
        }
        return .sendControl(message, to: .member(member))
    }

    func replicate(_ message: ReplicationMessage, to node: NodeID, isAfterStored: Bool) {
        guard disk.durableBatch > 0 else { return }
        guard let member = membership?.row(node)?.member else { return counters.unaddressable += 1 }
        let effect = NodeEffect.sendReplication(message, to: member)
        if isAfterStored { disk.after(effect, into: &effects) } else { effects.append(effect) }
    }
}

extension ReplicationMessage {
    /// Whether taking it means writing rows.
    fileprivate var isToBeWritten: Bool {
        switch self {
        case .copies, .promise, .rows: true
        case .copied, .promised, .rowsTaken, .rowsWanted, .digests, .linkAsked, .linkHeard: false
        }
    }
}
