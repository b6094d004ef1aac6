import CoreTypes
import Primitives
package import Wire

// Detects twins: two processes that run from one data directory or from copies of it. The process that is already a
// member wins, because only its directory has the changes made since the copy. A later run of a recently living member
// is therefore accepted only when the earlier run no longer answers.
extension Membership {
    /// How long the member has to answer before its later run is accepted, in milliseconds.
    private static var responseMilliseconds: Int64 { 500 }
    /// The intervals between pings to the member, and between refusals sent to a twin.
    private static var askMilliseconds: Int64 { 150 }
    private static var tellMilliseconds: Int64 { 500 }
    /// A twin that is silent for this long is forgotten.
    private static var forgetMilliseconds: Int64 { 5_000 }
    /// How long a member is gone before its twin may take its place.
    private static var successionMilliseconds: Int64 { 30_000 }
    /// How long messages from an earlier run must keep arriving before that run counts as alive.
    private static var earlierMilliseconds: Int64 { 1_500 }
    private static var twinsMax: Int { 16 }

    /// Processes proven to be running under the name of a living member.
    package var provenTwins: [Twin] { twins.filter(\.isProven) }

    /// Whether a later run that asks to join has to wait. A run learnt of through gossip was checked where it joined.
    func mustWait(_ member: Member, _ index: Int, now: Moment) -> Bool {
        let known = table[index]
        guard member.incarnation.generation > known.member.incarnation.generation else { return false }
        guard let place = twins.firstIndex(where: { $0.member.isSameRun(as: member) }) else {
            guard known.state == .alive, !known.member.isReplacedInPlace(by: member) else { return false }
            return note(twin: member, of: index, now: now)
        }
        let time = now.bootMilliseconds
        twins[place].heardAt = time
        guard !twins[place].isProven else { return isKeptOut(member, index, now: now) }
        return known.state == .alive && time < twins[place].since + Self.responseMilliseconds
    }

    /// Whether `member` is a proven twin of a member that is present or has only recently gone.
    func isKeptOut(_ member: Member, _ index: Int, now: Moment) -> Bool {
        guard let place = twins.firstIndex(where: { $0.isProven && $0.member.isSameRun(as: member) }) else {
            return false
        }
        let time = now.bootMilliseconds
        if table[index].isPresent { twins[place].freeAt = time + Self.successionMilliseconds }
        return time < twins[place].freeAt
    }

    /// Whether answering this `join` could let a twin displace the real member. A freshly started node would accept
    /// whichever process it hears from first. So a twin ignores joins from other nodes, and a fresh node ignores a
    /// twin's join until it knows the real member or `successionMilliseconds` have passed.
    func mayPassOverMember(_ joining: Member, now: Moment) -> Bool {
        guard joining.isTwin else { return isTwin }
        guard joining.name != me.name, table.named(joining.name) == nil else { return false }
        return !hasStarted || now.bootMilliseconds - startedAt < Self.successionMilliseconds
    }

    /// Stops tracking a run as a twin once it is accepted as the member.
    func forgetTwin(_ member: Member) { twins.removeAll { $0.member.isSameRun(as: member) } }

    /// Records a possible twin and pings the member to see whether it is still alive. False when the list is full.
    @discardableResult
    func note(twin member: Member, of index: Int, now: Moment) -> Bool {
        let time = now.bootMilliseconds
        if let place = twins.firstIndex(where: { $0.member.isSameRun(as: member) }) {
            twins[place].heardAt = time
            return true
        }
        guard twins.count < Self.twinsMax else { return false }
        var twin = Twin(member, beside: table[index].member.control, now: time)
        twin.due = time + Self.askMilliseconds
        twins.append(twin)
        sendPing(to: index, now: now)
        return true
    }

    /// Handles a member's ack: any process that claimed its name before the ping was sent is a proven twin.
    func proveTwins(_ sequence: UInt32, _ header: MeshHeader, now: Moment) {
        guard !twins.isEmpty, let index = table.index(of: header.sender),
            table[index].member.incarnation.generation == header.generation,
            let ping = sent.first(where: { $0.sequence == sequence && $0.node == header.sender })
        else { return }
        let known = table[index].member
        for place in twins.indices where !twins[place].isProven && twins[place].member.name == known.name {
            let twin = twins[place]
            guard !twin.member.isSameRun(as: known), ping.bootMilliseconds >= twin.since else { continue }
            // Messages from an earlier run may arrive in a burst after that run has ended.
            let isEarlier = twin.member.id == known.id && twin.member.incarnation < known.incarnation
            guard !isEarlier || twin.heardAt - twin.since >= Self.earlierMilliseconds else { continue }
            prove(place, beside: known.control, now: now)
        }
    }

    /// Marks a twin as proven, logs both addresses and schedules the refusal to the twin.
    private func prove(_ place: Int, beside control: String, now: Moment) {
        twins[place].isProven = true
        twins[place].control = control
        twins[place].due = now.bootMilliseconds
        twins[place].freeAt = now.bootMilliseconds + Self.successionMilliseconds
        let twin = twins[place]
        effects.append(.notice(.twin(name: twin.member.name, goesOn: control, waits: twin.member.control)))
    }

    /// Records a process that claims this node's own name. No ping is needed to prove it a twin.
    func note(twinOfMyself member: Member, now: Moment) {
        if let place = twins.firstIndex(where: { $0.member.isSameRun(as: member) }) {
            twins[place].heardAt = now.bootMilliseconds
        } else if twins.count < Self.twinsMax {
            twins.append(Twin(member, beside: me.control, now: now.bootMilliseconds))
            prove(twins.count - 1, beside: me.control, now: now)
        }
    }

    func runTwins(now: Moment) {
        let time = now.bootMilliseconds
        // The twin flag must expire: a process that nobody calls a twin any more may have the name.
        if let called = calledTwinAt, time - called >= Self.successionMilliseconds { calledTwinAt = nil }
        guard !twins.isEmpty else { return }
        twins.removeAll { time - $0.heardAt >= Self.forgetMilliseconds }
        for twin in twins where time >= twin.due {
            guard let place = twins.firstIndex(of: twin) else { continue }
            let index = table.index(of: twin.member.id)
            guard !twin.isProven else {
                twins[place].due = time + Self.tellMilliseconds
                // A twin with a different node ID gets `nameTaken` from `refuseName` instead.
                if index != nil { tell(twin) }
                continue
            }
            twins[place].due = time + Self.askMilliseconds
            let bearer = index ?? table.named(twin.member.name).flatMap { table.index(of: $0.id) }
            let isLater = index.map { table[$0].member.incarnation < twin.member.incarnation } ?? false
            if time < twin.since + Self.responseMilliseconds || index != nil && !isLater {
                if let bearer { sendPing(to: bearer, now: now) }
            } else if let index {
                twins.remove(at: place)
                takeAlive(twin.member, cluster: .none, from: .none, now: now)
                sendExchange(to: index, isReply: true, now: now)
            } else {
                twins.remove(at: place)
            }
        }
    }

    private func tell(_ twin: Twin) {
        let detail = "\(twin.member.name) is already running at \(twin.control), and that process remains active"
        effects.append(.sendAside(.refused(code: .running, detail: detail), to: twin.member))
    }

    /// Handles a join from an earlier generation of a known member. If the later run is gone, the joiner is sent a
    /// frame addressed to that run, which makes it restart with a higher generation.
    func takeEarlierRun(_ member: Member, _ index: Int, now: Moment) {
        guard !table[index].isPresent else {
            note(twin: member, of: index, now: now)
            return
        }
        var later = member
        later.incarnation = table[index].member.incarnation
        effects.append(.sendAside(.nack(sequence: 0), to: later))
    }

    /// When `runTwins` has something to do, in milliseconds since boot.
    var twinsDeadline: Int64 {
        twins.reduce(.max) { min($0, $1.due, $1.heardAt + Self.forgetMilliseconds) }
    }

    /// Whether this run is a possible or proven twin, whose other traffic is ignored.
    package func isWaiting(_ node: NodeID, generation: UInt64) -> Bool {
        twins.contains { $0.member.id == node && $0.member.incarnation.generation == generation }
    }

    /// Gives members more time to answer after this node was stalled.
    func prolongTwins(by milliseconds: Int64) {
        for place in twins.indices where !twins[place].isProven {
            let twin = twins[place]
            twins[place] = Twin(twin.member, beside: twin.control, now: twin.since + milliseconds)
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
