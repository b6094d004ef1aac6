import CarillonActivityTypes
import CarillonCluster
import CarillonOwner
import CarillonPrimitives
import Codes
import Wire

/// Routes each `DocumentQuery`, such as that of `carillon status`, to the node it is about or to the owner of its key.
extension Gateway {
    mutating func inspect(_ query: DocumentQuery, _ call: Call, _ core: NodeCore, now: Moment) {
        var query = query
        var role: Role?
        if case .session(let serial) = call.caller { role = sessions[serial]?.role }
        let apps: Set<String> = payloadApps(query, call, role: role)
        switch way(of: query, core, now: now) {
        case .here:
            if let app = unreadApp(in: query, core, now: now) {
                return refuse(pending(query.sequence, .document, call), Fault(missingApp: app, on: settings.node))
            }
            let origin = remember(query.sequence, kind: .document, call: call)
            effects.append(.inspect(query, origin: origin, payloadApps: apps))
        case .node(let member):
            // The role is not forwarded, so an admin must not gain the rights of a reader that has the same name.
            query.wantsPayloads = !apps.isEmpty && apps == payloadApps(query, call, role: nil)
            let shard = query.name.map { core.shard(of: $0) } ?? nil
            let request = OutgoingRequest(.nodeStatus(query), .document, shard: shard)
            handOn(request, call, to: member, core, now: now)
        case .nowhere(let fault): refuse(pending(query.sequence, .document, call), fault)
        }
    }

    /// The apps whose payloads the response may include. This is checked on the caller's own node, which knows the
    /// role, and again on the node that responds.
    private func payloadApps(_ query: DocumentQuery, _ call: Call, role: Role?) -> Set<String> {
        guard query.wantsPayloads, query.name != nil || query.wantsCardContents else { return [] }
        let user = String(decoding: call.user, as: UTF8.self)
        return Set(query.name.map { [$0.app] } ?? settings.apps).filter {
            settings.access.showsPayloads(user: user, role: role, app: $0, name: query.name?.ownNameBytes ?? [])
        }
    }

    private func way(of query: DocumentQuery, _ core: NodeCore, now: Moment) -> Routing {
        if let name = query.name { return core.routeQuery(name, now: now) }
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

    /// An app that other members have, and whose activities this node's document would omit although it owns them.
    private func unreadApp(in query: DocumentQuery, _ core: NodeCore, now: Moment) -> String? {
        let missing: [String] = core.missingApps
        guard !missing.isEmpty else { return nil }
        guard case .names = query.subject else { return missing.first { $0 == query.name?.app } }
        return core.owner.loader.appsWithoutSettings(now: now).first { $0.keyCount > 0 && missing.contains($0.name) }?
            .name
    }
}

extension DocumentQuery {
    /// Whether this is a search for a phone that asks what its cards should show.
    var wantsCardContents: Bool {
        guard case .phone = subject else { return false }
        return wantsPayloads
    }
}
