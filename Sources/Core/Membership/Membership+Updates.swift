import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// A statement that an incarnation of a node is suspect, dead or has left.
struct Accusation: Hashable, Sendable {
    var state: MemberState
    var node: NodeID
    var incarnation: Incarnation
    var accuser: NodeID
}

// Applies statements about nodes to the table. They are ordered by (incarnation, rank of the state) and the highest
// wins, so all members converge whatever the order of arrival. Descriptions are ordered by their own incarnation.
extension Membership {
    /// Applies a statement, received from `teller`, that a node is alive with this description.
    func takeAlive(_ member: Member, cluster: NodeID, from teller: NodeID, now: Moment) {
        guard member.id != me.id else { return receiveOwnEntry(member, now: now) }
        guard let place = place(for: member, cluster: cluster, from: teller, now: now) else { return }
        guard case .known(let index) = place else { return }
        let known = table[index].incarnation
        let described = table[index].member.incarnation
        guard member.incarnation > described, !isKeptOut(member, index, now: now) else { return }
        forgetDuplicate(member)
        let before = table[index].state
        let isNewRun = member.incarnation.generation > described.generation
        if settings.mutant.injectsBug(.newRunIgnored), isNewRun, before.rank < MemberState.dead.rank { return }
        table[index].member = member
        table[index].record(cluster: cluster)
        if isNewRun { table[index].forgetRun() }
        guard member.incarnation > known else {
            effects.append(.changed(table[index].row, before: before))
            return
        }
        table[index].counter = member.incarnation.counter
        if before == .suspect { counters.refuted += 1 }
        if before == .dead, !isNewRun { reunite(with: member.id, now: now) }
        setState(.alive, at: index, by: member.id, now: now)
    }

    /// Applies a claim that a node is suspect, dead or has left. Returns true when it was about this node and has to be
    /// refuted.
    func applyAccusation(_ verdict: Accusation, now: Moment) -> Bool {
        guard verdict.state != .alive, verdict.incarnation.counter != .max else {
            counters.malformed += 1
            return false
        }
        guard verdict.node != me.id else { return refute(verdict) }
        guard let index = table.index(of: verdict.node) else { return false }
        let peer = table[index]
        guard verdict.incarnation.generation == peer.incarnation.generation else { return false }
        let statement = (verdict.incarnation.counter, verdict.state.rank)
        if statement > (peer.counter, peer.state.rank) {
            table[index].counter = verdict.incarnation.counter
            setState(verdict.state, at: index, by: verdict.accuser, now: now)
        } else if statement == (peer.counter, peer.state.rank), peer.state == .suspect, isMember(verdict.accuser) {
            table[index].confirmSuspicion(by: verdict.accuser)
        }
        return false
    }

    /// Applies a row of another node's table. Returns true if it is a verdict about this node that must be refuted.
    ///
    /// For a known run, dead is downgraded to suspect so that the member can refute it. That is how the halves of a
    /// partitioned cluster reunite.
    func applyRow(_ row: MemberRow, _ header: MeshHeader, now: Moment) -> Bool {
        let member = row.member
        if row.state == .alive {
            takeAlive(member, cluster: header.cluster, from: header.sender, now: now)
            return false
        }
        var state = row.state
        if member.id != me.id {
            guard isWellFormed(member), !removed.contains(member.id),
                !isWaiting(member.id, generation: member.incarnation.generation)
            else { return false }
            guard let index = table.index(of: member.id),
                member.incarnation.generation <= table[index].incarnation.generation
            else {
                add(member, state: row.state, header, now: now)
                return false
            }
            if member.incarnation > table[index].member.incarnation {
                table[index].member = member
                effects.append(.changed(table[index].row, before: table[index].state))
            }
            if state == .dead { state = .suspect }
        }
        // A row does not name the accuser, so it can start a suspicion but not confirm one.
        let verdict = Accusation(state: state, node: member.id, incarnation: member.incarnation, accuser: .none)
        return applyAccusation(verdict, now: now)
    }

    /// Changes a peer's state, emits the change and queues it for gossip.
    func setState(_ state: MemberState, at index: Int, by accuser: NodeID, now: Moment) {
        let before = table[index].state
        table[index].enter(state, by: accuser)
        if state == .suspect {
            table[index].suspicion = Suspicion(
                settings: settings, members: membersPresent, accuser: accuser, now: now.boot)
            if before != .suspect { counters.suspicions += 1 }
        }
        if state == .dead, before != .dead { counters.deaths += 1 }
        effects.append(.changed(table[index].row, before: before))
        if state != before { effects.append(.notice(.member(name: table[index].member.name, state))) }
        recount()
    }

    var membersPresent: Int { 1 + table.peers.count { $0.isPresent } }

    private func isMember(_ id: NodeID) -> Bool { id == me.id || table.index(of: id) != nil }

    /// Refutes a verdict about this node by raising its incarnation counter. Returns true if the sender must be told,
    /// and false if the verdict is about another run or this node is leaving.
    private func refute(_ verdict: Accusation) -> Bool {
        guard verdict.incarnation.generation == me.incarnation.generation else {
            counters.wrongGenerations += 1
            return false
        }
        guard !isLeaving else { return false }
        guard verdict.incarnation.counter >= me.incarnation.counter else {
            // This verdict was already refuted, but the sender does not know that yet.
            return true
        }
        counters.refutations += 1
        raiseCounter(above: verdict.incarnation.counter)
        changeHealth(by: 1)
        return true
    }

    private func receiveOwnEntry(_ member: Member, now: Moment) {
        if member.incarnation.generation > me.incarnation.generation {
            counters.wrongGenerations += 1
            noteRefusal(.nameTaken, by: me.id, "a newer process is running as this node", now: now)
        } else if member.incarnation > me.incarnation {
            raiseCounter(above: member.incarnation.counter)
        }
    }
}
