import CarillonCluster
import CarillonPrimitives
import Codes
import Wire

/// Routes each `DocumentQuery`, such as that of `carillon status`, to the node it is about or to the owner of its key.
extension Gateway {
    mutating func look(_ query: DocumentQuery, _ call: Call, _ core: NodeCore, now: Moment) {
        var query = query
        query.wantsPayloads = query.wantsPayloads && maySeePayloads(query, call)
        switch way(of: query, core, now: now) {
        case .here:
            let origin = remember(query.sequence, .document, call)
            effects.append(.look(query, origin: origin, showsPayloads: query.wantsPayloads))
        case .node(let member):
            let shard = query.name.map { core.shard(of: $0) } ?? nil
            let request = OutgoingRequest(.nodeStatus(query), .document, shard: shard)
            handOn(request, call, to: member, core, now: now)
        case .nowhere(let fault): refuse(pending(query.sequence, .document, call), fault)
        }
    }

    /// Whether the caller may see the key's payloads. This is checked on the caller's own node, which knows the role,
    /// and again on the key's owner.
    private func maySeePayloads(_ query: DocumentQuery, _ call: Call) -> Bool {
        guard let name = query.name else { return false }
        var role: Role?
        if case .session(let serial) = call.caller { role = sessions[serial]?.role }
        return settings.access.showsPayloads(
            user: String(decoding: call.user, as: UTF8.self), role: role, app: name.app, name: name.ownNameBytes)
    }

    private func way(of query: DocumentQuery, _ core: NodeCore, now: Moment) -> Routing {
        if let name = query.name { return core.routeLook(name, now: now) }
        return way(toNode: query.node, core)
    }

    /// The route to a member by its name; nil means this node.
    func way(toNode node: String?, _ core: NodeCore) -> Routing {
        guard let node, node != settings.node else { return .here }
        guard let member = core.member(named: node), core.member(member.id)?.state == .alive else {
            return .nowhere(Fault(.noAnswer, "\(node) is not responding"))
        }
        return .node(member)
    }
}
