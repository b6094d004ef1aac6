import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// The coordinator's history of each member's liveness and leases, used to detect flapping and mass failures.
struct MemberWatch: Sendable {
    /// A member's current liveness and lease, as passed to `observe`.
    struct Sighting: Sendable {
        let node: NodeID
        let isAlive: Bool
        /// Whether the member holds a lease, or will get one with its next request.
        let mayAct: Bool
        /// Whether the member's last lease has certainly expired.
        let hasLapsed: Bool
        var isDrained: Bool = false
        var isStopping: Bool = false
    }

    private static let flapsMax = 16
    /// How many lapses of a member's lease carry no penalty. A single long stall is not flapping.
    private static let lapsesFree = 1

    private struct Row {
        var isAlive: Bool
        /// When `isAlive` last changed; nil if alive since this coordinator first saw it.
        var since: BootTime?
        /// An operator has said that the member is lost, and it has not come back since.
        var isWrittenOff = false
        /// The member is down and was drained, so its absence is no failure and its return no flap.
        var isExcused: Bool = false
        var flaps: [BootTime] = []
        /// The member has announced a stop, and is not back at work yet.
        var isRestarting: Bool = false
        /// The times in `flaps` and `lapses` that followed such a stop. They delay its shards, but are no fault.
        var restarts: Set<BootTime> = []
        /// The member's lease lapsed while it was alive, and has not been renewed yet.
        var isWithoutLease = false
        /// The recent times at which the member regained a lease that had lapsed while it was alive.
        var lapses: [BootTime] = []
    }

    private let settings: CoordinatorSettings
    private var rows: [NodeID: Row] = [:]
    private var brakeUntil = BootTime.distantPast
    /// Until this time, expired leases do not count as flapping, because this node may have been unable to grant any.
    private var excusedUntil = BootTime.distantPast
    /// The members that were penalised for another lapse of their lease since the last `takeFlapping`.
    private var flapping: [NodeID] = []

    init(settings: CoordinatorSettings) { self.settings = settings }

    /// Records the current state of all present members and forgets the rest. `me` is the coordinator's node: if its
    /// own lease has lapsed, the lapses of other members are not held against them.
    mutating func observe(_ members: [Sighting], me: NodeID, now: BootTime) {
        if members.contains(where: { $0.node == me && $0.hasLapsed }) {
            excusedUntil = now + settings.leaseMilliseconds
        }
        var seen: [NodeID: Row] = [:]
        for member in members {
            guard var row = rows[member.node] else {
                seen[member.node] = Row(isAlive: member.isAlive, since: member.isAlive ? nil : now)
                seen[member.node]?.isExcused = !member.isAlive && member.isDrained
                seen[member.node]?.isRestarting = member.isStopping
                continue
            }
            if row.isAlive != member.isAlive {
                if member.isAlive, !row.isExcused { row.flaps = (row.flaps + [now]).suffix(Self.flapsMax) }
                row.isAlive = member.isAlive
                row.since = now
                row.isWrittenOff = false
            }
            row.isExcused = !member.isAlive && (member.isDrained || row.isExcused)
            watchLease(member, row: &row, now: now)
            row.flaps.removeAll { now - $0 > settings.flapMilliseconds }
            row.lapses.removeAll { now - $0 > settings.flapMilliseconds }
            if row.isRestarting { row.restarts.insert(now) }
            row.restarts.formIntersection(row.flaps + row.lapses)
            row.isRestarting = member.isStopping || row.isRestarting && !(member.isAlive && member.mayAct)
            seen[member.node] = row
        }
        rows = seen
        brakeIfManyDied(now: now)
    }

    /// Stops waiting for dead members that an operator has declared lost. That also lets moves resume (see `isBraked`),
    /// because the operator has ruled out a network fault, and recovered shards may have a single replica.
    mutating func writeOff(_ nodes: Set<NodeID>) {
        for node in nodes where rows[node]?.isAlive == false {
            rows[node]?.isWrittenOff = true
            brakeUntil = .distantPast
        }
    }

    /// Records in `row` when a living member loses its lease and regains it. A dead member is skipped, because its
    /// return already counts as a flap.
    private mutating func watchLease(_ member: Sighting, row: inout Row, now: BootTime) {
        if !member.isAlive {
            row.isWithoutLease = false
        } else if member.hasLapsed {
            row.isWithoutLease = row.isWithoutLease || now >= excusedUntil
        } else if member.mayAct, row.isWithoutLease {
            row.isWithoutLease = false
            row.lapses = (row.lapses + [now]).suffix(Self.flapsMax)
            if row.lapses.count > Self.lapsesFree { flapping.append(member.node) }
        }
    }

    private mutating func brakeIfManyDied(now: BootTime) {
        let rows = rows.filter { !$0.value.isExcused }
        let died = rows.values.filter { row in
            !row.isAlive && !row.isWrittenOff && row.since.map { now - $0 <= settings.brakeWindowMilliseconds } ?? false
        }
        if died.count > 1, died.count * 3 > rows.count { brakeUntil = now + settings.brakeMilliseconds }
        // Resume moves once all members are back, so that under-replicated shards need not wait.
        if rows.values.allSatisfy({ $0.isAlive || $0.isWrittenOff }) { brakeUntil = .distantPast }
    }

    /// Whether moves are paused because so many members look dead that this node or the network is the likelier fault.
    func isBraked(now: BootTime) -> Bool { now < brakeUntil }

    /// Whether the member has been dead for so long that its replicas should be rebuilt elsewhere.
    func isGivenUp(_ node: NodeID, now: BootTime) -> Bool {
        guard let row = rows[node], !row.isAlive, let since = row.since else { return false }
        if row.isWrittenOff || settings.mutant.injectsBug(.givenUpAtOnce) { return true }
        return now - since >= doubled(settings.rebalanceAfterMilliseconds, row.flaps.count)
    }

    /// Whether the member has been stable long enough to get shards. A living member has to wait only if it has just
    /// come back or its lease keeps lapsing.
    func isSettled(_ node: NodeID, now: BootTime) -> Bool {
        guard let row = rows[node], row.isAlive else { return false }
        return now >= settles(row)
    }

    /// When a living member's penalty for flapping ends; nil when it has none.
    func settles(_ node: NodeID, now: BootTime) -> BootTime? {
        guard let row = rows[node], row.isAlive else { return nil }
        let time = settles(row)
        return time > now ? time : nil
    }

    /// Whether the member should be reported as flapping. A single return is just a restart.
    func isFlapping(_ node: NodeID) -> Bool {
        guard let row = rows[node] else { return false }
        func unplanned(_ times: [BootTime]) -> Int { times.count { !row.restarts.contains($0) } }
        return unplanned(row.flaps) > 1 || unplanned(row.lapses) > Self.lapsesFree
    }

    private func settles(_ row: Row) -> BootTime {
        var time = BootTime.distantPast
        if let since = row.since, !row.flaps.isEmpty {
            time = since + doubled(settings.promoteAfterMilliseconds, row.flaps.count - 1)
        }
        if row.lapses.count > Self.lapsesFree, let last = row.lapses.last {
            let times = row.lapses.count - Self.lapsesFree - 1
            time = max(time, last + doubled(settings.promoteAfterMilliseconds, times))
        }
        return time
    }

    /// Returns and clears the members that were penalised for another lapse of their lease since the last call.
    mutating func takeFlapping() -> [NodeID] {
        defer { flapping = [] }
        return flapping
    }

    private func doubled(_ milliseconds: Int64, _ times: Int) -> Int64 {
        min(milliseconds << Int64(min(times, flapsShiftMax)), max(milliseconds, settings.flapMilliseconds))
    }

    private var flapsShiftMax: Int { 16 }
}
