package import Delivery
package import Wire

/// Names of one app whose devices have lacked the newest state for too long.
package struct LateStates: Hashable, Sendable {
    /// Index of the app.
    package var app: UInt16
    /// How many names are late.
    package var names = 0
    /// How many of the late names are channels, whose followers all lack the state.
    package var channels = 0
    /// How many destinations wait for these names, at least one for each.
    package var destinations = 0
    /// How many of the late names still wait for their turn under the budgets.
    package var waiting = 0
    /// How long the longest-waiting name has been late, in milliseconds.
    package var milliseconds: Int64 = 0
    /// The name that has waited longest.
    package var example: Key
    /// The latest reason why a state of `example` was deferred or refused; empty if there is none.
    package var reason = ""
    /// What `example` waits for now.
    package var delay = Delay.answer
}

extension OwnerCore {
    /// Most names that are looked at: an operator needs to know that it is many, not how many.
    static let lateMax = 10_000

    /// Notes that a name's devices lack its newest state.
    func noteUnsent(_ name: Name, since milliseconds: Int64) {
        guard name.markUnsent(since: milliseconds) else { return }
        if unsent.hasDoubled { unsent.keep { $0.name.unsentSinceMilliseconds == $0.milliseconds } }
        unsent.append(TimeLine.Entry(name: name, milliseconds: milliseconds))
    }

    /// Counts a settled name as unsent from now on if new tokens still lack its state. Each answer begins the wait
    /// anew, so that a stream of registrations does not look like one long delay.
    func noteTokensBehind(_ name: Name) {
        guard name.newest?.isSettled == true, name.followers.hasTokensBehind(name.instance) else { return }
        noteUnsent(name, since: now.bootMilliseconds)
    }

    /// Counts an adopted name as unsent if APNs did not know its channel. Its event is settled, but the devices lack
    /// the state until the channel is back or replaced, which sends it again.
    func noteChannelBehind(_ name: Name) {
        guard name.isChannel, let newest = name.newest, !newest.isExpired(now: now),
            name.recent.outcome(ofSequence: newest.sequence) == .failed(reason: "ChannelNotRegistered"),
            !name.lacksChannel || channels.isAwaited(by: name)
        else { return }
        noteUnsent(name, since: now.bootMilliseconds(ofStored: newest.record.acceptedAtMilliseconds))
    }

    /// The names that have lacked their newest state for longer than this, by app. Withheld events are left out,
    /// because neither budgets nor devices are to blame; `withheldEvents` has them.
    package func lateStates(longerThan milliseconds: Int64, now: Moment) -> [LateStates] {
        var found: [UInt16: LateStates] = [:]
        let limit = now.bootMilliseconds &- milliseconds
        for entry in lacking(before: limit, atMost: Self.lateMax, now: now) where !isWithheld(entry.name) {
            let app = entry.name.account.app
            var late = found[app] ?? LateStates(app: app, example: entry.name.key)
            let age = now.bootMilliseconds &- entry.milliseconds
            if age > late.milliseconds {
                (late.milliseconds, late.example) = (age, entry.name.key)
                late.reason = obstacle(entry.name)
                late.delay = delay(entry.name)
            }
            late.names += 1
            late.destinations += max(1, unservedCount(entry.name))
            if entry.name.isChannel { late.channels += 1 }
            // A name that was released recently is just waiting for its next regular turn, and is not counted.
            if entry.name.waiting != nil, entry.name.releasedAtMilliseconds < now.wallMilliseconds - milliseconds {
                late.waiting += 1
            }
            found[app] = late
        }
        return found.values.sorted { $0.app < $1.app }
    }

    /// How many destinations have no outcome for the last offered event; all followers if no event is in flight.
    private func unservedCount(_ name: Name) -> Int {
        if let found = stragglers[name], found.areOvertaken { return found.since.count }
        return name.unservedCount
    }

    /// The latest reason why a state of the name was deferred or refused; empty if APNs has accepted one since.
    private func obstacle(_ name: Name) -> String {
        name.deferral ?? stragglers[name]?.reason ?? name.recent.lastFailure
    }

    /// How long the devices of the worst key have lacked its newest state, in milliseconds; 0 when all have it.
    package func ageOfNewestUnsent(now: Moment) -> Int64 {
        guard let first = lacking(before: now.bootMilliseconds, atMost: 1, now: now).first else { return 0 }
        return now.bootMilliseconds - first.milliseconds
    }

    /// Up to `count` names whose newest state has been unsent since before `limit`, oldest first. Obsolete entries are
    /// dropped on the way: under load nearly all are obsolete, and they must not hide the rest.
    private func lacking(before limit: Int64, atMost count: Int, now: Moment) -> [TimeLine<Name>.Entry] {
        var found: [TimeLine<Name>.Entry] = []
        var known: Set<Name> = []
        while found.count < count, let first = unsent.first, first.milliseconds < limit {
            unsent.removeFirst()
            if confirmUnsent(first, now), known.insert(first.name).inserted { found.append(first) }
        }
        for entry in found { unsent.append(entry) }
        return found
    }

    private func confirmUnsent(_ entry: TimeLine<Name>.Entry, _ now: Moment) -> Bool {
        let name = entry.name
        guard name.unsentSinceMilliseconds == entry.milliseconds else { return false }
        guard name.newest?.isExpired(now: now) != true else {
            self.now = now
            if let sequence = name.newest?.record.version.sequence { noteOutcome(name, sequence, .expired) }
            name.unsentSinceMilliseconds = nil
            return false
        }
        // An event with `not_before_ms` is late only from that time on.
        guard let wanted = name.newest?.record.notBeforeMilliseconds else { return true }
        let due = now.bootMilliseconds - (now.wallMilliseconds - Moment.bounded(milliseconds: wanted))
        guard due > entry.milliseconds else { return true }
        name.unsentSinceMilliseconds = due
        unsent.append(TimeLine.Entry(name: name, milliseconds: due))
        return false
    }
}
