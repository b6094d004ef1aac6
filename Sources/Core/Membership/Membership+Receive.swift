package import CarillonPrimitives
package import Wire

/// Validates and responds to incoming membership messages.
extension Membership {
    /// Handles a message whose sender has been authenticated as `header.sender`. No message can cause a trap.
    package func handle(_ message: MembershipMessage, _ header: MeshHeader, now: Moment) {
        noticeStandstill(now.boot)
        followOwnClock(now)
        defer {
            recount()
            announceDeadline(now.boot)
        }
        guard header.sender != me.id, header.sender != .none else {
            counters.misaddressed += 1
            return
        }
        switch message {
        case .join(let name, var member):
            guard header.target == .none || header.target == me.id else { return counters.misaddressed += 1 }
            guard !mayPassOverMember(member, now: now) else { return }
            member.isDuplicate = false
            takeJoin(name, member, header, now: now)
        case .refused(let reason, let detail):
            guard header.target == me.id else { return counters.misaddressed += 1 }
            if reason == .running || reason == .nameTaken { calledDuplicateAt = now.boot }
            noteRefusal(reason, by: header.sender, detail, now: now)
        default:
            guard allows(header) else { return }
            bind(to: header.cluster)
            takeFromMember(message, header, now: now)
        }
    }

    /// Responds to a frame that was addressed to another generation of this node with `wrongGeneration`, which
    /// describes the current run. `refused` and `wrongGeneration` get no response, or two nodes could respond to each
    /// other for ever.
    package func wronglyAddressed(_ message: ControlMessage, _ header: MeshHeader) {
        counters.wrongGenerations += 1
        switch message {
        case .membership(.refused), .membership(.wrongGeneration): return
        default: break
        }
        guard let index = table.index(of: header.sender) else { return counters.unknownSenders += 1 }
        effects.append(.send(.wrongGeneration(me), to: table[index].member))
    }

    /// Whether to process a message other than a join or a refusal. It must be addressed to this node, and not come
    /// from another cluster, a removed node or a superseded run.
    private func allows(_ header: MeshHeader) -> Bool {
        guard header.target == me.id else {
            counters.misaddressed += 1
            return false
        }
        guard header.cluster == .none || knownCluster == .none || header.cluster == knownCluster else {
            counters.otherCluster += 1
            return false
        }
        guard !removed.contains(header.sender) else {
            counters.fromRemoved += 1
            if var member = gone.first(where: { $0.id == header.sender }) {
                // Address the sender's current run, which may be later than the one that was removed.
                member.incarnation.generation = header.generation
                refuse(.removed, "this node was removed from the cluster", member)
            }
            return false
        }
        guard let index = table.index(of: header.sender) else { return true }
        guard header.generation >= table[index].member.incarnation.generation else {
            counters.oldRuns += 1
            return false
        }
        table[index].record(cluster: header.cluster)
        return true
    }

    /// Binds a node without a cluster identity to the first cluster that contacts it.
    private func bind(to identity: NodeID) {
        guard cluster == .none, bound == .none, identity != .none else { return }
        bound = identity
        dropStrangers(to: identity)
    }

    private func takeFromMember(_ message: MembershipMessage, _ header: MeshHeader, now: Moment) {
        let isForThisRun = header.targetGeneration == 0 || header.targetGeneration == me.incarnation.generation
        var hasRefuted = false
        if case .ack(let sequence, _) = message { proveDuplicates(sequence, header, now: now) }
        switch message {
        case .ping(_, let gossip), .ack(_, let gossip), .pingRequest(_, _, let gossip), .gossip(let gossip):
            hasRefuted = absorb(gossip, header, now: now)
        case .exchange(let rows, _, let gossip):
            let hasRefutedRow = absorb(rows: rows, header, now: now)
            hasRefuted = absorb(gossip, header, now: now) || hasRefutedRow
        case .wrongGeneration(let member):
            counters.wrongGenerations += 1
            guard member.id == header.sender else { return counters.malformed += 1 }
            // The new run responded at the earlier run's address, so the earlier run has ended.
            takeAlive(member, cluster: header.cluster, from: .none, now: now)
        case .leave(let incarnation) where incarnation.generation == header.generation:
            let verdict = Accusation(
                state: .left, node: header.sender, incarnation: incarnation, accuser: header.sender)
            _ = applyAccusation(verdict, now: now)
        case .leave, .nack, .join, .refused: break
        }
        guard isForThisRun else { return wronglyAddressed(.membership(message), header) }
        guard let index = table.index(of: header.sender) else { return counters.unknownSenders += 1 }
        table[index].knowsUs = true
        respond(message, index, hasRefuted: hasRefuted, now: now)
    }

    private func respond(_ message: MembershipMessage, _ index: Int, hasRefuted: Bool, now: Moment) {
        let sender = table[index].member
        switch message {
        case .ping(let sequence, _):
            let gossip = gossip(for: sender.id, now: now, ownFirst: hasRefuted)
            effects.append(.send(.ack(sequence: sequence, gossip), to: sender))
            return
        case .exchange(_, isReply: false, _):
            sendExchange(to: index, isReply: true, now: now)
            return
        case .ack(let sequence, let gossip):
            takeAck(sequence, gossip, from: sender.id, now: now)
        case .pingRequest(let sequence, let node, _):
            relay(sequence, to: node, for: sender, now: now)
        case .nack(let sequence):
            takeNack(sequence, from: sender.id)
        case .exchange, .gossip, .leave, .wrongGeneration, .join, .refused: break
        }
        // Send the refutation straight back to the node that passed on the wrong verdict.
        guard hasRefuted else { return }
        let gossip = gossip(for: sender.id, now: now, ownFirst: true)
        effects.append(.send(.gossip(gossip), to: sender))
    }

    private func takeJoin(_ name: String, _ member: Member, _ header: MeshHeader, now: Moment) {
        guard member.id == header.sender, member.incarnation.generation == header.generation, isWellFormed(member)
        else { return counters.malformed += 1 }
        // Members of this cluster may use another cluster name, so that it can be renamed one node at a time.
        guard name == clusterName || cluster != .none && header.cluster == cluster else {
            return refuse(.otherName, "cluster name mismatch: the peer belongs to \(clusterName)", member)
        }
        guard header.cluster == .none || knownCluster == .none || header.cluster == knownCluster else {
            let detail = "cluster ID mismatch: the peer belongs to a different cluster also named \(clusterName)"
            return refuse(.otherCluster, detail, member)
        }
        guard !removed.contains(member.id) else {
            return refuse(.removed, "this node was removed from the cluster", member)
        }
        let known = table.index(of: member.id).map { table[$0].member.incarnation.generation }
        if let index = table.index(of: member.id), known ?? 0 > member.incarnation.generation {
            counters.oldRuns += 1
            return takeEarlierRun(member, index, now: now)
        }
        bind(to: header.cluster)
        if let index = table.index(of: member.id), mustWait(member, index, now: now) { return }
        takeAlive(member, cluster: header.cluster, from: header.sender, now: now)
        // The joiner has no row if its name was taken or the table is full.
        guard let index = table.index(of: member.id) else { return }
        // Ask for the joiner's table only if its run was already known: a new run has nothing to add.
        let isNewRun = known != member.incarnation.generation
        sendExchange(to: index, isReply: isNewRun, now: now)
    }
}
