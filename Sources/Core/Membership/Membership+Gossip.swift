package import CarillonPrimitives
import Wire

/// Builds outgoing gossip and applies incoming gossip.
extension Membership {
    /// Whether this node may gossip about `peer`. Until it has a cluster identity, it gossips only about other nodes
    /// without one, so that it cannot leak the members of one cluster into another.
    func mayTell(of peer: Peer) -> Bool { cluster != .none || peer.cluster == .none }

    /// The gossip to attach to a message: first any claim that `receiver` itself is not alive (Lifeguard's buddy
    /// system), then the updates that were sent least often. `ownFirst` puts this node's own update ahead of those.
    func gossip(for receiver: NodeID, now: Moment, ownFirst: Bool = false) -> Gossip {
        var updates: [MemberUpdate] = []
        if let index = table.index(of: receiver) {
            let peer = table[index]
            if peer.state != .alive { updates.append(peer.update) }
            if ownFirst || !peer.knowsUs { updates.append(ownUpdate) }
        }
        if hasNews { addNews(to: &updates, receiver: receiver) }
        return Gossip(
            updates: updates, stateIndex: stateIndex, wallMilliseconds: now.wall.milliseconds, health: UInt8(health))
    }

    private func addNews(to updates: inout [MemberUpdate], receiver: NodeID) {
        let most = tellMost
        for id in news(except: receiver) {
            guard updates.count < Gossip.updatesMax else { return }
            guard let index = table.index(of: id) else {
                if !updates.contains(where: { $0.node == me.id }) { updates.append(ownUpdate) }
                ownTold = Self.told(ownTold, most: most)
                continue
            }
            let peer = table[index]
            // The receiver accepts a new node only if it knows that the name's previous holder is gone.
            if peer.state == .alive, let former = table.named(peer.member.name, except: id), !former.isPresent,
                !updates.contains(where: { $0.node == former.id })
            {
                guard updates.count + 2 <= Gossip.updatesMax else { continue }
                updates.append(former.update)
            }
            if !updates.contains(where: { $0.node == id }) { updates.append(peer.update) }
            table[index].told = Self.told(peer.told, most: most)
        }
        recount()
    }

    /// The nodes with pending updates, ordered by how often the update was sent, then by ID.
    private func news(except receiver: NodeID) -> [NodeID] {
        var news: [(told: Int, id: NodeID)] = []
        if let ownTold { news.append((ownTold, me.id)) }
        for peer in table.peers where peer.id != receiver && mayTell(of: peer) {
            if let told = peer.told { news.append((told, peer.id)) }
        }
        return news.sorted { ($0.told, $0.id) < ($1.told, $1.id) }.prefix(2 * Gossip.updatesMax).map(\.id)
    }

    private static func told(_ told: Int?, most: Int) -> Int? {
        guard let told, told + 1 < most else { return nil }
        return told + 1
    }

    /// How many times one update is gossiped: enough to reach every member, with a margin.
    private var tellMost: Int { 4 * max(1, Logarithm.decimalCeiling(presentCount + 2)) }

    private var ownUpdate: MemberUpdate {
        isLeaving ? .verdict(.left, node: me.id, incarnation: me.incarnation, by: me.id) : .alive(me)
    }

    /// The rows to send in a full table exchange: this node's own, and those that `mayTell` allows.
    var exchangeRows: [MemberRow] {
        rows.filter { row in
            guard row.member.id != me.id, let index = table.index(of: row.member.id) else { return true }
            return mayTell(of: table[index])
        }
    }

    func sendExchange(to index: Int, isReply: Bool, now: Moment) {
        let member = table[index].member
        let gossip = gossip(for: member.id, now: now)
        effects.append(.send(.exchange(rows: exchangeRows, isReply: isReply, gossip), to: member))
    }

    /// Applies a message's gossip. Returns true if it calls this node suspect, dead or left, which must be refuted.
    func absorb(_ gossip: Gossip, _ header: MeshHeader, now: Moment) -> Bool {
        var hasRefuted = false
        for update in gossip.updates.prefix(Gossip.updatesMax) {
            guard mayTake(newsOf: update.node, from: header),
                isPlausible(update.incarnation, of: update.node, from: header, now: now)
            else { continue }
            switch update {
            case .alive(let member):
                takeAlive(member, cluster: header.cluster, from: header.sender, now: now)
            case .verdict(let state, let node, let incarnation, let by):
                let verdict = Accusation(state: state, node: node, incarnation: incarnation, accuser: by)
                if applyAccusation(verdict, now: now) { hasRefuted = true }
            }
        }
        return hasRefuted
    }

    /// Applies another node's full membership table. Returns true if it calls this node suspect, dead or left, which
    /// must be refuted.
    func absorb(rows: [MemberRow], _ header: MeshHeader, now: Moment) -> Bool {
        var hasRefuted = false
        if rows.count > settings.membersMax { counters.overflow += UInt64(rows.count - settings.membersMax) }
        for row in rows.prefix(settings.membersMax) where mayTake(newsOf: row.member.id, from: header) {
            guard isPlausible(row.member.incarnation, of: row.member.id, from: header, now: now) else { continue }
            if applyRow(row, header, now: now) { hasRefuted = true }
        }
        return hasRefuted
    }

    /// Whether an incarnation that the sender reports for `node` is plausible. One frame with a future generation or a
    /// huge counter would otherwise shut the real node out. A node's report about itself is always accepted.
    private func isPlausible(_ incarnation: Incarnation, of node: NodeID, from header: MeshHeader, now: Moment) -> Bool
    {
        guard node != header.sender else { return true }
        let known = node == me.id ? me.incarnation : table.index(of: node).map { table[$0].incarnation }
        let isKnown = known.map { incarnation <= $0 } ?? false
        if isKnown || incarnation.counter < Self.counterToldMax && canHaveBegun(incarnation.generation, now: now) {
            return true
        }
        counters.malformed += 1
        return false
    }

    /// Whether a generation, which is the time at which a run began, is plausible: at most a day ahead of this node's
    /// clock or of its own generation.
    package func canHaveBegun(_ generation: UInt64, now: Moment) -> Bool {
        let latest = max(UInt64(max(.zero, now.wall).milliseconds), me.incarnation.generation)
        return generation <= latest + Self.clockLeadMax
    }

    /// How far another node's clock may be ahead, in milliseconds. It covers a clock set to the wrong time zone.
    private static var clockLeadMax: UInt64 { 24 * 3_600_000 }
    /// The limit for incarnation counters reported by third parties: half the range, so that the node can always refute
    /// with a higher one.
    private static var counterToldMax: UInt32 { 1 << 31 }

    /// Whether to accept the sender's gossip about `node`. If this node belongs to a cluster and the sender to none,
    /// only gossip about these two nodes is accepted.
    private func mayTake(newsOf node: NodeID, from header: MeshHeader) -> Bool {
        header.cluster != .none || knownCluster == .none || node == header.sender || node == me.id
    }
}
