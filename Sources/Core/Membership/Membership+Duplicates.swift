import CarillonCoreTypes
import CarillonPrimitives
package import Wire

// Detects duplicates: two processes that run from one data directory or from copies of it. The process that is already
// a member wins, because only its directory has the changes made since the copy. A later run of a recently living
// member is therefore accepted only when the earlier run no longer responds.
extension Membership {
    /// How long a member has to respond to a ping before a newer process with its ID replaces it, in milliseconds.
    private static var responseMilliseconds: Int64 { 500 }
    /// The interval between pings to a member whose name a duplicate claims, in milliseconds. `tellMilliseconds` is the
    /// interval between refusals sent to a proven duplicate.
    private static var askMilliseconds: Int64 { 150 }
    private static var tellMilliseconds: Int64 { 500 }
    /// A duplicate that is silent for this long is forgotten.
    private static var forgetMilliseconds: Int64 { 5_000 }
    /// How long a member is gone before its duplicate may take its place.
    private static var successionMilliseconds: Int64 { 30_000 }
    /// How long messages from a member's earlier run must keep arriving before that run counts as a duplicate.
    private static var earlierMilliseconds: Int64 { 1_500 }
    private static var duplicatesMax: Int { 16 }

    /// Processes proven to be running under the name of a living member.
    package var provenDuplicates: [DuplicateNode] { duplicates.filter(\.isProven) }

    /// Whether to ignore, for now, a join by a later run of the member in row `index`, because the earlier run may
    /// still be alive. The first such join starts pinging the earlier run. A run learnt of through gossip needs no such
    /// check, because the node that it joined through has made it.
    func mustWait(_ member: Member, _ index: Int, now: Moment) -> Bool {
        let known = table[index]
        guard member.incarnation.generation > known.member.incarnation.generation else { return false }
        guard let place = duplicates.firstIndex(where: { $0.member.isSameRun(as: member) }) else {
            guard known.state == .alive, !known.member.isReplacedInPlace(by: member) else { return false }
            return record(duplicate: member, of: index, now: now)
        }
        let time = now.boot
        duplicates[place].heardAt = time
        guard !duplicates[place].isProven else { return isKeptOut(member, index, now: now) }
        return known.state == .alive && time < duplicates[place].since + Self.responseMilliseconds
    }

    /// Whether `member` is a proven duplicate of a member that is present or has only recently gone.
    func isKeptOut(_ member: Member, _ index: Int, now: Moment) -> Bool {
        guard let place = duplicates.firstIndex(where: { $0.isProven && $0.member.isSameRun(as: member) }) else {
            return false
        }
        let time = now.boot
        if table[index].isPresent { duplicates[place].freeAt = time + Self.successionMilliseconds }
        return time < duplicates[place].freeAt
    }

    /// Whether to ignore a join because responding could let a duplicate displace the real member. A freshly started
    /// node would accept whichever process it hears from first. So a duplicate ignores joins from other nodes, and a
    /// fresh node ignores a duplicate's join until it knows the real member or `successionMilliseconds` have passed.
    func mayPassOverMember(_ joining: Member, now: Moment) -> Bool {
        guard joining.isDuplicate else { return isDuplicate }
        guard joining.name != me.name, table.named(joining.name) == nil else { return false }
        return !hasStarted || now.boot - startedAt < Self.successionMilliseconds
    }

    /// Stops tracking a run as a duplicate once it is accepted as the member.
    func forgetDuplicate(_ member: Member) { duplicates.removeAll { $0.member.isSameRun(as: member) } }

    /// Records `member` as a possible duplicate of the member in row `index`, and pings that one to see whether it is
    /// still alive. Returns false if `duplicatesMax` others are tracked already.
    @discardableResult
    func record(duplicate member: Member, of index: Int, now: Moment) -> Bool {
        let time = now.boot
        if let place = duplicates.firstIndex(where: { $0.member.isSameRun(as: member) }) {
            duplicates[place].heardAt = time
            return true
        }
        guard duplicates.count < Self.duplicatesMax else { return false }
        var duplicate = DuplicateNode(member, beside: table[index].member.control, now: time)
        duplicate.due = time + Self.askMilliseconds
        duplicates.append(duplicate)
        sendPing(to: index, now: now)
        return true
    }

    /// Handles a member's ack: any process that claimed its name before the ping was sent is a proven duplicate.
    func proveDuplicates(_ sequence: UInt32, _ header: MeshHeader, now: Moment) {
        guard !duplicates.isEmpty, let index = table.index(of: header.sender),
            table[index].member.incarnation.generation == header.generation,
            let ping = sent.first(where: { $0.sequence == sequence && $0.node == header.sender })
        else { return }
        let known = table[index].member
        for place in duplicates.indices where !duplicates[place].isProven && duplicates[place].member.name == known.name
        {
            let duplicate = duplicates[place]
            guard !duplicate.member.isSameRun(as: known), ping.bootMilliseconds >= duplicate.since else { continue }
            // Messages from an earlier run may arrive in a burst after that run has ended.
            let isEarlier = duplicate.member.id == known.id && duplicate.member.incarnation < known.incarnation
            guard !isEarlier || duplicate.heardAt - duplicate.since >= Self.earlierMilliseconds else { continue }
            prove(place, beside: known.control, now: now)
        }
    }

    /// Marks `duplicates[place]` as proven, logs its address and the real member's (`control`), and schedules a refusal
    /// to the duplicate.
    private func prove(_ place: Int, beside control: String, now: Moment) {
        duplicates[place].isProven = true
        duplicates[place].control = control
        duplicates[place].due = now.boot
        duplicates[place].freeAt = now.boot + Self.successionMilliseconds
        let duplicate = duplicates[place]
        effects.append(
            .notice(.duplicate(name: duplicate.member.name, goesOn: control, waits: duplicate.member.control)))
    }

    /// Records a process that claims this node's own name. No ping is needed to prove it a duplicate.
    func record(duplicateOfMyself member: Member, now: Moment) {
        if let place = duplicates.firstIndex(where: { $0.member.isSameRun(as: member) }) {
            duplicates[place].heardAt = now.boot
        } else if duplicates.count < Self.duplicatesMax {
            duplicates.append(DuplicateNode(member, beside: me.control, now: now.boot))
            prove(duplicates.count - 1, beside: me.control, now: now)
        }
    }

    func runDuplicateTimers(now: Moment) {
        let time = now.boot
        // The duplicate flag must expire, so that this process can claim the name once peers stop refusing it.
        if let called = calledDuplicateAt, time - called >= Self.successionMilliseconds { calledDuplicateAt = nil }
        guard !duplicates.isEmpty else { return }
        duplicates.removeAll { time - $0.heardAt >= Self.forgetMilliseconds }
        for duplicate in duplicates where time >= duplicate.due {
            guard let place = duplicates.firstIndex(of: duplicate) else { continue }
            let index = table.index(of: duplicate.member.id)
            guard !duplicate.isProven else {
                duplicates[place].due = time + Self.tellMilliseconds
                // A duplicate with a different node ID gets `nameTaken` from `refuseName` instead.
                if index != nil { reportDuplicate(duplicate) }
                continue
            }
            duplicates[place].due = time + Self.askMilliseconds
            let bearer = index ?? table.named(duplicate.member.name).flatMap { table.index(of: $0.id) }
            let isLater = index.map { table[$0].member.incarnation < duplicate.member.incarnation } ?? false
            if time < duplicate.since + Self.responseMilliseconds || index != nil && !isLater {
                if let bearer { sendPing(to: bearer, now: now) }
            } else if let index {
                duplicates.remove(at: place)
                takeAlive(duplicate.member, cluster: .none, from: .none, now: now)
                sendExchange(to: index, isReply: true, now: now)
            } else {
                duplicates.remove(at: place)
            }
        }
    }

    private func reportDuplicate(_ duplicate: DuplicateNode) {
        let detail =
            "\(duplicate.member.name) is already running at \(duplicate.control), and that process remains active"
        effects.append(.sendAside(.refused(code: .running, detail: detail), to: duplicate.member))
    }

    /// Handles a join from an earlier generation of a known member. If the later run is gone, the joiner is sent a
    /// frame addressed to that run, which makes it restart with a higher generation.
    func takeEarlierRun(_ member: Member, _ index: Int, now: Moment) {
        guard !table[index].isPresent else {
            record(duplicate: member, of: index, now: now)
            return
        }
        var later = member
        later.incarnation = table[index].member.incarnation
        effects.append(.sendAside(.nack(sequence: 0), to: later))
    }

    /// When `runDuplicateTimers` has something to do.
    var duplicatesDeadline: BootTime {
        duplicates.reduce(.distantFuture) { min($0, $1.due, $1.heardAt + Self.forgetMilliseconds) }
    }

    /// Whether the process of `node` that has this `generation` is a possible or proven duplicate. Its consensus,
    /// coordination and replication messages are then ignored.
    package func isWaiting(_ node: NodeID, generation: UInt64) -> Bool {
        duplicates.contains { $0.member.id == node && $0.member.incarnation.generation == generation }
    }

    /// Postpones the decision whether each unproven duplicate replaces its member, because this node was stalled and
    /// may not have read the real member's response yet.
    func prolongDuplicates(by milliseconds: Int64) {
        for place in duplicates.indices where !duplicates[place].isProven {
            let duplicate = duplicates[place]
            duplicates[place] = DuplicateNode(
                duplicate.member, beside: duplicate.control, now: duplicate.since + milliseconds)
        }
    }
}

extension Member {
    func isSameRun(as other: Member) -> Bool {
        id == other.id && incarnation.generation == other.incarnation.generation
    }

    /// Whether a later run listens at the same numeric address, which proves that this run has ended. A host name
    /// proves nothing, since it may resolve to several machines.
    fileprivate func isReplacedInPlace(by later: Member) -> Bool {
        control == later.control
            && control.dropFirst("tcp://".count).utf8.allSatisfy {
                (UInt8(ascii: "0")...UInt8(ascii: ":")).contains($0) || $0 == UInt8(ascii: ".")
            }
    }
}
