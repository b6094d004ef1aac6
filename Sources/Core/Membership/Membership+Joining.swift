import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// A member's index in the membership table, and whether its row was just added.
enum Place: Hashable, Sendable {
    case known(Int)
    case added(Int)
}

/// Decides which nodes get a row in the membership table.
extension Membership {
    /// Finds or adds the table row of a member that `teller` reports as alive. Returns nil if the member is malformed
    /// or removed, its name is taken, `mayCome` refuses it, or the table is full.
    func place(for member: Member, cluster: NodeID, from teller: NodeID, now: Moment) -> Place? {
        guard isWellFormed(member) else {
            counters.malformed += 1
            return nil
        }
        guard !removed.contains(member.id) else { return nil }
        let known = table.index(of: member.id)
        let isSameName = known.map { table[$0].member.name == member.name } ?? false
        if !isSameName, let bearer = bearer(of: member) {
            if known.map({ table[$0].member.incarnation < member.incarnation }) ?? true {
                refuseName(of: member, bearer: bearer, from: teller, now: now)
            }
            return nil
        }
        if let known { return .known(known) }
        guard mayCome(member.id, by: teller) else {
            counters.hearsay += 1
            return nil
        }
        guard makeRoom(forOwnWord: teller == member.id) else {
            counters.overflow += 1
            return nil
        }
        var peer = Peer(member, state: .alive, cluster: cluster, accuser: member.id)
        peer.isHearsay = teller != member.id
        let index = table.insert(peer)
        gossipDue = min(gossipDue, now.boot)
        effects.append(.changed(table[index].row, before: nil))
        effects.append(.notice(.member(name: member.name, .alive)))
        recount()
        return .added(index)
    }

    /// Adds a member that another node reports as suspect, dead or left, or records a later run of a known one.
    func add(_ member: Member, state: MemberState, _ header: MeshHeader, now: Moment) {
        if let index = table.index(of: member.id) {
            table[index].replaceRun(with: member)
            setState(state, at: index, by: .none, now: now)
            return
        }
        guard mayCome(member.id, by: header.sender) else { return counters.hearsay += 1 }
        guard makeRoom(forOwnWord: false) else {
            counters.overflow += 1
            return
        }
        var peer = Peer(member, state: state, cluster: header.cluster, accuser: .none)
        peer.told = nil
        peer.isHearsay = true
        if state == .suspect {
            peer.suspicion = Suspicion(
                settings: settings, members: membersPresent + 1, accuser: .none, now: now.boot)
        }
        let index = table.insert(peer)
        effects.append(.changed(table[index].row, before: nil))
        recount()
    }

    /// Whether the description has an ID, a name and a control address, and all its fields are within their limits.
    func isWellFormed(_ member: Member) -> Bool {
        member.id != .none && !member.name.isEmpty && !member.control.isEmpty
            && member.incarnation.counter != .max && member.incarnation.generation <= Incarnation.generationMax
            && member.name.utf8.count <= Member.nameBytesMax && member.zone.utf8.count <= Member.nameBytesMax
            && member.control.utf8.count <= Member.endpointBytesMax
            && member.data.utf8.count <= Member.endpointBytesMax
            && member.producers.utf8.count <= Member.endpointBytesMax
    }

    /// Another alive or suspect node that bears the name of `member`, possibly this node; nil if there is none.
    func bearer(of member: Member) -> Member? {
        if member.name == me.name, member.id != me.id { return me }
        guard let other = table.named(member.name, except: member.id), other.isPresent else { return nil }
        return other.member
    }

    private func refuseName(of member: Member, bearer: Member, from teller: NodeID, now: Moment) {
        counters.nameConflicts += 1
        guard teller == member.id else { return }
        if bearer.id == me.id {
            record(duplicateOfMyself: member, now: now)
        } else if let index = table.index(of: bearer.id) {
            record(duplicate: member, of: index, now: now)
        }
        // Refuse only a proven duplicate. Usually the name's holder has just died and lost its disk, which has not been
        // detected yet; the newcomer will ask again.
        guard duplicates.contains(where: { $0.isProven && $0.member.isSameRun(as: member) }) else { return }
        refuse(.nameTaken, "the name \(member.name) is in use by the running node \(bearer.id)", member)
    }

    func refuse(_ reason: RefusalReason, _ detail: String, _ member: Member) {
        counters.refusedJoins += 1
        let refusal = MembershipMessage.refused(code: reason, detail: detail)
        // Connections go by name, so the usual one would lead to the other node that has this name.
        let sharesName: Bool = member.name == me.name || table.named(member.name, except: member.id) != nil
        effects.append(sharesName ? .sendAside(refusal, to: member) : .send(refusal, to: member))
    }

    /// Returns whether the table has room for another row. A full table evicts a dead member whose name has a new
    /// holder. If the newcomer announced itself (`isOwnWord`), an unenrolled node known only from gossip may go too.
    private func makeRoom(forOwnWord isOwnWord: Bool) -> Bool {
        guard table.count + 1 >= settings.membersMax else { return true }
        let replaced = table.peers.firstIndex { peer in
            if isOwnWord, peer.isOnlyTalkedAbout, enrolled?.contains(peer.id) != true { return true }
            guard !peer.isPresent else { return false }
            return peer.member.name == me.name || table.named(peer.member.name, except: peer.id)?.isPresent == true
        }
        guard let replaced else { return false }
        table.remove(at: replaced)
        return true
    }

    /// Logs that this node was refused, at most once a minute per sender and reason.
    func noteRefusal(_ reason: RefusalReason, by sender: NodeID, _ detail: String, now: Moment) {
        let time = now.boot
        toldRefusals.removeAll { time - $0.bootMilliseconds >= 60_000 }
        guard toldRefusals.count < 16,
            !toldRefusals.contains(where: { $0.sender == sender && $0.reason == reason })
        else { return }
        toldRefusals.append(ToldRefusal(sender: sender, reason: reason, bootMilliseconds: time))
        effects.append(.notice(.refused(reason, detail: detail)))
    }
}
