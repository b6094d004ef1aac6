import Delivery
import Wire

// Of two processes with one data directory, or copies of it, the one goes on that is a member already: what it has done
// since the copy was made is in its directory alone. So a later run of a member that was alive a moment ago is taken
// when the earlier one does not answer any more, and never while it does.
extension Membership {
    /// How long the member may take for an answer before its later run is believed, in milliseconds.
    private static var answerMilliseconds: Int64 { 500 }
    /// Between two questions, and two words to a twin.
    private static var askMilliseconds: Int64 { 150 }
    private static var tellMilliseconds: Int64 { 500 }
    /// A twin that says nothing for so long is gone.
    private static var forgetMilliseconds: Int64 { 5_000 }
    /// How long a member is gone before its twin may take its place.
    private static var successionMilliseconds: Int64 { 30_000 }
    /// For how long an earlier run goes on speaking before it counts as one that lives.
    private static var earlierMilliseconds: Int64 { 1_500 }
    private static var twinsMax: Int { 16 }

    /// Processes that run under the name of a member that lives, too.
    public var provenTwins: [Twin] { twins.filter(\.isProven) }

    /// Whether a later run that asks to be let in has to wait. One that is a member elsewhere was looked at there.
    mutating func mustWait(
        _ member: Member, _ index: Int, now: Moment, into effects: inout [MembershipEffect]
    ) -> Bool {
        let known = table[index]
        guard member.incarnation.generation > known.member.incarnation.generation else { return false }
        guard let place = twins.firstIndex(where: { $0.member.isSameRun(as: member) }) else {
            guard known.state == .alive, !known.member.isReplacedInPlace(by: member) else { return false }
            return note(twin: member, of: index, now: now, into: &effects)
        }
        let time = now.bootMilliseconds
        twins[place].heardAt = time
        guard !twins[place].isProven else { return isKeptOut(member, index, now: now) }
        return known.state == .alive && time < twins[place].since + Self.answerMilliseconds
    }

    /// Whether it is a twin whose member has not been gone for long.
    mutating func isKeptOut(_ member: Member, _ index: Int, now: Moment) -> Bool {
        guard let place = twins.firstIndex(where: { $0.isProven && $0.member.isSameRun(as: member) }) else {
            return false
        }
        let time = now.bootMilliseconds
        if table[index].isPresent { twins[place].freeAt = time + Self.successionMilliseconds }
        return time < twins[place].freeAt
    }

    /// Whether answering this `join` could make a twin the member. A node that has just started knows nobody, and would
    /// take whichever of two processes it hears first: so a twin does not answer it, and it lets a twin wait until it
    /// has heard of the member or that has had its time.
    func mayPassOverMember(_ joining: Member, now: Moment) -> Bool {
        guard joining.isTwin else { return isTwin }
        guard joining.name != me.name, table.named(joining.name) == nil else { return false }
        return !hasStarted || now.bootMilliseconds - startedAt < Self.successionMilliseconds
    }

    /// It is the member now.
    mutating func forgetTwin(_ member: Member) { twins.removeAll { $0.member.isSameRun(as: member) } }

    /// Somebody has come under the name of a member that is alive: it is asked whether it still is. False when there is
    /// no room to remember him.
    @discardableResult
    mutating func note(
        twin member: Member, of index: Int, now: Moment, into effects: inout [MembershipEffect]
    ) -> Bool {
        let time = now.bootMilliseconds
        if let place = twins.firstIndex(where: { $0.member.isSameRun(as: member) }) {
            twins[place].heardAt = time
            return true
        }
        guard twins.count < Self.twinsMax else { return false }
        var twin = Twin(member, beside: table[index].member.control, now: time)
        twin.due = time + Self.askMilliseconds
        twins.append(twin)
        sendPing(to: index, now: now, into: &effects)
        return true
    }

    /// A member has answered: who came under its name before it was asked is a twin.
    mutating func proveTwins(
        _ sequence: UInt32, _ header: MeshHeader, now: Moment, into effects: inout [MembershipEffect]
    ) {
        guard !twins.isEmpty, let index = table.index(of: header.sender),
            table[index].member.incarnation.generation == header.generation,
            let ping = sent.first(where: { $0.sequence == sequence && $0.node == header.sender })
        else { return }
        let known = table[index].member
        for place in twins.indices where !twins[place].isProven && twins[place].member.name == known.name {
            let twin = twins[place]
            guard !twin.member.isSameRun(as: known), ping.bootMilliseconds >= twin.since else { continue }
            // What an earlier run had sent may arrive when it is over, and then all at once.
            let isEarlier = twin.member.id == known.id && twin.member.incarnation < known.incarnation
            guard !isEarlier || twin.heardAt - twin.since >= Self.earlierMilliseconds else { continue }
            prove(place, beside: known.control, now: now, into: &effects)
        }
    }

    /// Two processes live under one name: both are named, and the later one is told.
    private mutating func prove(
        _ place: Int, beside control: String, now: Moment, into effects: inout [MembershipEffect]
    ) {
        twins[place].isProven = true
        twins[place].control = control
        twins[place].due = now.bootMilliseconds
        twins[place].freeAt = now.bootMilliseconds + Self.successionMilliseconds
        let twin = twins[place]
        effects.append(.notice(.twin(name: twin.member.name, goesOn: control, waits: twin.member.control)))
    }

    /// This node itself is the member whose name somebody bears.
    mutating func note(twinOfMyself member: Member, now: Moment, into effects: inout [MembershipEffect]) {
        if let place = twins.firstIndex(where: { $0.member.isSameRun(as: member) }) {
            twins[place].heardAt = now.bootMilliseconds
        } else if twins.count < Self.twinsMax {
            twins.append(Twin(member, beside: me.control, now: now.bootMilliseconds))
            prove(twins.count - 1, beside: me.control, now: now, into: &effects)
        }
    }

    mutating func runTwins(now: Moment, into effects: inout [MembershipEffect]) {
        let time = now.bootMilliseconds
        // Older programs drop the frames of a twin, so it would never hear that the name is free.
        if let called = calledTwinAt, time - called >= Self.successionMilliseconds { calledTwinAt = nil }
        twins.removeAll { time - $0.heardAt >= Self.forgetMilliseconds }
        for twin in twins where time >= twin.due {
            guard let place = twins.firstIndex(of: twin) else { continue }
            let index = table.index(of: twin.member.id)
            guard !twin.isProven else {
                twins[place].due = time + Self.tellMilliseconds
                // One of another identity is told that the name is taken.
                if index != nil { tell(twin, into: &effects) }
                continue
            }
            twins[place].due = time + Self.askMilliseconds
            let bearer = index ?? table.named(twin.member.name).flatMap { table.index(of: $0.id) }
            let isLater = index.map { table[$0].member.incarnation < twin.member.incarnation } ?? false
            if time < twin.since + Self.answerMilliseconds || index != nil && !isLater {
                if let bearer { sendPing(to: bearer, now: now, into: &effects) }
            } else if let index {
                twins.remove(at: place)
                takeAlive(twin.member, cluster: .none, from: .none, now: now, into: &effects)
                sendExchange(to: index, isReply: true, now: now, into: &effects)
            } else {
                twins.remove(at: place)
            }
        }
    }

    private func tell(_ twin: Twin, into effects: inout [MembershipEffect]) {
        let detail = "\(twin.member.name) runs at \(twin.control) too, and the cluster goes on with that process"
        effects.append(.sendAside(.refused(code: .running, detail: detail), to: twin.member))
    }

    /// An earlier run of a known member asks to be let in. If the later one is gone a frame for it tells the earlier
    /// one, which then begins anew above it.
    mutating func takeEarlierRun(
        _ member: Member, _ index: Int, now: Moment, into effects: inout [MembershipEffect]
    ) {
        guard !table[index].isPresent else {
            note(twin: member, of: index, now: now, into: &effects)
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

    /// Whether it is a process that waits beside a member, of which nothing else is heard.
    func isWaiting(_ node: NodeID, generation: UInt64) -> Bool {
        twins.contains { $0.member.id == node && $0.member.incarnation.generation == generation }
    }

    /// A node that stood still cannot say that somebody has not answered.
    mutating func prolongTwins(by milliseconds: Int64) {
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

    /// Whether a later run listens at the very address of this one: where that is no name, which may mean several
    /// machines, the earlier run cannot be there any more.
    fileprivate func isReplacedInPlace(by later: Member) -> Bool {
        control == later.control
            && control.dropFirst("tcp://".count).utf8.allSatisfy {
                (UInt8(ascii: "0")...UInt8(ascii: ":")).contains($0) || $0 == UInt8(ascii: ".")
            }
    }
}
