internal import Cluster
internal import Coordination
internal import CoreTypes
internal import Delivery
internal import Gateway
internal import Loops
internal import Replication
internal import Wire

/// The documents that admins may ask for.
extension CoreLoop {
    /// The document for a query from connection `asker`; nil if queries have used up their share of the core's time.
    func document(
        _ subject: DocumentQuery.Subject, asker: UInt64, showsPayloads: Bool = false, now: Moment
    ) -> [UInt8]? {
        let start = Clock.monotonicNanoseconds()
        if let recent = shelf.recent(subject, now: start) { return recent }
        guard shelf.claimTurn(subject, now: start) else { return nil }
        let document = write(subject, asker: asker, showsPayloads: showsPayloads, now: now)
        shelf.wrote(subject, document, from: start, to: Clock.monotonicNanoseconds())
        return document
    }

    private func write(_ subject: DocumentQuery.Subject, asker: UInt64, showsPayloads: Bool, now: Moment) -> [UInt8] {
        switch subject {
        case .status: statusDocument(now: now)
        case .shards(let target): shardsDocument(of: target, now: now)
        case .trace(let id): traceDocument(of: id)
        case .keys(let name): keysDocument(of: name, asker: asker)
        case .waiting: waitingDocument(now: now)
        case .names(let text, let after): namesDocument(holding: text, after: after, now: now)
        case .name(let target, let time, let text, let after):
            nameDocument(of: target.name, at: time, holding: text, after: after, showsPayloads: showsPayloads, now: now)
        case .phone(let text): phoneDocument(of: text, now: now)
        }
    }

    private func shardsDocument(of target: Target?, now: Moment) -> [UInt8] {
        let rows = (0...Shard.registry).map { shard in
            let entry = core.state.placement[shard]
            return ShardsDocument.Row(
                shard: shard, epoch: entry.epoch, owner: entry.owner.map(name) ?? "",
                replicas: entry.replicas.map(name), state: ShardsDocument.State(core, shard))
        }
        let stuck = StuckGroup.groups(core.stuckShards(now: now), describe)
        let document = ShardsDocument(
            node: nodeName, seedIsKnown: core.charter != nil, rows: rows,
            stuck: core.coordinatorID == core.identity?.id ? stuck : nil)
        return document.bytes(keyShard: target.flatMap { core.shard(of: $0.name) })
    }

    /// A node's name, marked if the node was removed.
    func describe(_ id: NodeID) -> String {
        core.state.members[id]?.isRemoved ?? true ? NodeLabel.removed(name(of: id)) : name(of: id)
    }

    /// A node's name, or its ID if the name is unknown.
    func name(of id: NodeID) -> String {
        core.state.members[id]?.member.name ?? core.member(id)?.member.name ?? "\(id)"
    }
}

extension ShardsDocument.State {
    init(_ core: NodeCore, _ shard: UInt16) {
        switch core.role(of: shard) {
        case .none: self = .elsewhere
        case .learner, .replica: self = core.isValid(shard) ? .copy : .behind
        case .owner(.active) where !core.state.placement[shard].isAfterLoss: self = .active
        case .owner(.closed): self = .closed
        case .owner(.asking): self = .waiting
        case .owner: self = .opening
        }
    }
}
