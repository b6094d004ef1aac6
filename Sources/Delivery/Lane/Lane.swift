internal import LiveActivity

/// The queue of one destination: at most one request in flight and two waiting places. The lane decides which item is
/// sent next; `LaneTable` decides when.
struct Lane: Sendable {
    /// Identifies a lane. Starts of different activities on one push-to-start token are independent: conflating them
    /// would lose one, so each has its own lane.
    struct Key: Hashable, Sendable {
        var destination: Destination
        var startTicket: UInt64

        init(_ destination: Destination, ticket: UInt64) {
            self.destination = destination
            startTicket = destination.kind == .channel || destination.kind == .token ? 0 : ticket
        }
    }

    /// The item of the request under way, kept until its outcome is known for good.
    struct Current: Sendable {
        var item: PushItem
        var unprocessed = 0
        /// Set when APNs refused the item for an unknown reason: the outcome to report if a newer item replaces it.
        var refusal: LaneReport.Outcome?
        /// An attempt's answer was lost: the next attempts are quiet.
        var mayHaveArrived = false
        var sends = 0
        /// This node no longer owns the key: the request is neither reported nor retried.
        var isWithdrawn = false
    }

    /// Where the lane is in its cycle.
    enum Phase: Sendable {
        /// Nothing to do; in the table's idle list.
        case idle
        /// In a ready queue.
        case ready
        /// A request is out.
        case flying
        /// In the heap until its time has come, or until something ends the rest.
        case resting(Rest)
    }

    /// Why a lane waits before it sends again; decides what may end the rest early.
    enum Rest: Sendable {
        /// The answer was lost. A newer item ends the rest.
        case replay
        /// Answers were lost repeatedly. A newer item ends the rest, as does a success of another lane of the outlet.
        case losses
        /// The item was refused for an unknown reason. Ends like `losses`, but trials are less frequent.
        case unclear
        /// Connections fall silent even when they carry only this lane. Never ends early, so other lanes get a turn.
        case silence
        /// APNs asked us to wait, or the request was repeatedly left unprocessed. Never ends early.
        case asked
        /// APNs answered with a server error. A success of another lane of the outlet ends the rest.
        case serverTrouble
        /// APNs refused the credentials or topic. Ends like `serverTrouble`, but trials are less frequent.
        case refusal

        /// Whether another lane of the outlet that gets through ends it.
        var isShared: Bool { self != .replay && self != .asked && self != .silence }
        /// Whether something newer ends it.
        var yieldsToNews: Bool { self == .replay || self == .losses || self == .unclear }
        /// Whether trials must be infrequent, because repeating refused requests looks like an attack to APNs.
        var isRefusal: Bool { self == .refusal || self == .unclear }
    }

    let key: Key
    var phase = Phase.idle
    /// The index of the lane's outlet, chosen each time the lane becomes ready.
    var outlet: Int
    /// `PushItem.registrant` of the item offered last.
    var registrant: UInt32 = 0
    /// Whether APNs has accepted a request of this lane.
    var isProven = false
    var flight: UInt64 = 0
    /// Refusals and lost answers in a row that made the lane wait; reset by anything else.
    var failures = 0
    /// How many connections fell silent with a request of this lane open, since its last answer. After the first, a
    /// silence counts only if APNs accepted another lane's request since the previous one.
    private(set) var silences = 0
    private var silencedAt = Int64.min

    var current: Current?
    /// The oldest unexpired important item that a newer one would have replaced.
    var important: PushItem?
    var newest: PushItem?

    /// The key that `offered`, `sent`, `arrived` and `ended` refer to.
    private(set) var ticket: UInt64
    private(set) var offered: UInt64?
    private(set) var sent: UInt64?
    /// Highest version that the device may have: nothing up to it may ring again.
    private(set) var arrived: UInt64?
    private(set) var ended = false

    // Links of the list that the lane is in, if any: the idle ones, or those of its outlet that share a rest.
    var previous: Int32 = -1
    var next: Int32 = -1
    var idleSince: Int64 = 0

    init(key: Key, ticket: UInt64) {
        self.key = key
        self.ticket = ticket
        outlet = Outlet(key.destination).index
    }

    var destination: Destination { key.destination }
    var hasWaiting: Bool { important != nil || newest != nil }

    /// Ends whatever phase the lane is in; returns whether it has work left.
    mutating func pause() -> Bool {
        phase = .idle
        if case .some = current { return true }
        if case .some = newest { return true }
        if case .some = important { return true }
        return false
    }

    /// Marks the request as gone out; returns how it counts: nil for a first attempt, else whether it is a replay.
    mutating func fly(_ flight: UInt64) -> Bool? {
        phase = .flying
        self.flight = flight
        guard let attempts = current?.sends, attempts > 1 else { return nil }
        return current?.mayHaveArrived
    }

    /// Notes that the request's connection fell silent. `servedAt` is when APNs last accepted a request of any lane:
    /// silences during a general outage are not blamed on this lane.
    mutating func noteSilence(_ now: Moment, servedAt: Int64) {
        if silences == 0 || servedAt >= silencedAt { silences += 1 }
        silencedAt = now.bootMilliseconds
    }

    /// Whether connections fall silent even when they carry only this lane's request.
    var isSilencer: Bool { silences > 2 }

    /// APNs has answered.
    mutating func noteAnswer() { silences = 0 }

    /// Whether this is the request that is out. It is inlined, because a call would copy the lane out of its table.
    @inline(__always) func isFlying(_ flight: UInt64) -> Bool {
        guard self.flight == flight, case .flying = phase else { return false }
        return true
    }

    var isIdle: Bool {
        if case .idle = phase { return true }
        return false
    }

    /// Why it rests; nil when it does not.
    var rest: Rest? { if case .resting(let rest) = phase { rest } else { nil } }

    /// Drops these tickets' items and version history, because the key's next owner may number versions anew. A request
    /// in flight still blocks the lane until it ends. Returns the number of items withdrawn.
    mutating func withdraw(_ tickets: Set<UInt64>) -> Int {
        var count = 0
        if tickets.contains(ticket) {
            offered = nil
            sent = nil
            arrived = nil
            ended = false
        }
        if let waiting = important, tickets.contains(waiting.ticket) {
            important = nil
            count += 1
        }
        if let waiting = newest, tickets.contains(waiting.ticket) {
            newest = nil
            count += 1
        }
        if let held = current, tickets.contains(held.item.ticket) {
            if !held.isWithdrawn { count += 1 }
            if case .flying = phase { current?.isWithdrawn = true } else { current = nil }
        }
        return count
    }

    /// Whether the request in flight belongs to a key that this node no longer owns.
    var isWithdrawn: Bool { current?.isWithdrawn == true }

    /// Whether the current item is a start or an ordinary notification. Neither is resent if it may have arrived.
    var isSentOnce: Bool {
        destination.kind == .startToken || destination.kind == .ordinaryToken || current?.item.event == .start
    }

    var hasWork: Bool { current != nil || hasWaiting }

    /// Whether a waiting item supersedes the current one. The late `end` of another key does not.
    var hasNewer: Bool {
        newest != nil || important != nil && important?.ticket == current?.item.ticket
    }

    // MARK: Offering

    /// What became of an offered item.
    enum Placement: Hashable {
        case placed
        /// The same version is waiting or under way already.
        case repeated
        /// A newer version or an end makes it pointless.
        case outdated
    }

    /// Takes an unexpired item in. Items that lose their place are appended to `reports`.
    mutating func place(_ item: PushItem, now: Moment, into reports: inout [LaneReport]) -> Placement {
        if item.ticket != ticket {
            if item.event == .end, hasWork { return placeForeignEnd(item, &reports) }
            adopt(item.ticket, &reports)
        }
        if holds(item) { return .repeated }
        if ended, item.event != .end { return .outdated }
        if let offered, item.sequence < offered { return placeLate(item, now: now, &reports) }
        offered = item.sequence
        if item.event == .end {
            ended = true
            clearWaiting(ofTicket: item.ticket, .superseded, &reports)
        }
        displaceNewest(now: now, &reports)
        newest = item
        return .placed
    }

    private func holds(_ item: PushItem) -> Bool {
        func same(_ other: PushItem?) -> Bool {
            guard let other else { return false }
            return other.ticket == item.ticket && other.sequence == item.sequence
        }
        return current?.isWithdrawn == false && same(current?.item) || same(important) || same(newest)
    }

    /// Places a version older than the newest. It is kept only if it is important and newer than everything sent.
    private mutating func placeLate(
        _ item: PushItem, now: Moment, _ reports: inout [LaneReport]
    ) -> Placement {
        guard item.important, !ended, newest != nil else { return .outdated }
        if let sent, item.sequence <= sent { return .outdated }
        expireImportant(now: now, &reports)
        guard important == nil else { return .outdated }
        important = item
        return .placed
    }

    /// Places the late `end` of a key that used this destination before. It is sent first and does not end the lane's
    /// present key.
    private mutating func placeForeignEnd(_ item: PushItem, _ reports: inout [LaneReport]) -> Placement {
        if holds(item) { return .repeated }
        if let old = important { reports.append(report(old, .superseded)) }
        important = item
        return .placed
    }

    /// Another key takes the destination over (a name started again on its channel). What waits of the old key
    /// yields to the new one like any older version, except its `end`, which still goes out first.
    private mutating func adopt(_ ticket: UInt64, _ reports: inout [LaneReport]) {
        if let waiting = newest, waiting.event == .end {
            if let old = important { reports.append(report(old, .superseded)) }
            important = waiting
            newest = nil
        }
        self.ticket = ticket
        offered = nil
        sent = nil
        arrived = nil
        ended = false
    }

    private mutating func displaceNewest(now: Moment, _ reports: inout [LaneReport]) {
        guard let old = newest else { return }
        newest = nil
        expireImportant(now: now, &reports)
        if old.important, important == nil {
            important = old
        } else {
            reports.append(report(old, .superseded))
        }
    }

    private mutating func expireImportant(now: Moment, _ reports: inout [LaneReport]) {
        guard let old = important, old.isExpired(now) else { return }
        important = nil
        reports.append(report(old, .expired))
    }

    /// Empties the waiting places, important first; of one key only, or of all.
    mutating func clearWaiting(
        ofTicket only: UInt64? = nil, _ outcome: LaneReport.Outcome, _ reports: inout [LaneReport]
    ) {
        if let old = important, only == nil || old.ticket == only {
            important = nil
            reports.append(report(old, outcome))
        }
        if let old = newest, only == nil || old.ticket == only {
            newest = nil
            reports.append(report(old, outcome))
        }
    }

    // MARK: Sending

    /// Chooses what goes out now and makes it the current item; nil when nothing is left to send.
    mutating func choose(
        now: Moment, stampAgeMaxMilliseconds: Int64, into reports: inout [LaneReport]
    ) -> PushItem? {
        dropExpired(now: now, &reports)
        yieldToNewer(&reports)
        giveBackStale(now: now, stampAgeMaxMilliseconds, &reports)
        if current == nil {
            if let item = important {
                important = nil
                current = Current(item: item)
            } else if let item = newest {
                newest = nil
                current = Current(item: item)
            }
        }
        return depart()
    }

    private mutating func dropExpired(now: Moment, _ reports: inout [LaneReport]) {
        if let held = current, held.item.isExpired(now) {
            // If the item may have arrived, `unknown` is more informative than `expired`.
            finish(held.mayHaveArrived ? .unknown : .expired, &reports)
        }
        expireImportant(now: now, &reports)
        if let old = newest, old.isExpired(now) {
            newest = nil
            reports.append(report(old, .expired))
        }
    }

    /// A retry gives way to what is newer, unless it is important or an `end` and certainly has not arrived.
    private mutating func yieldToNewer(_ reports: inout [LaneReport]) {
        guard let held = current, hasNewer else { return }
        if let refusal = held.refusal, !held.mayHaveArrived { return finish(refusal, &reports) }
        let passed = newest?.event == .end && newest?.ticket == held.item.ticket
        if held.mayHaveArrived {
            // An `end` is retried until it is confirmed, even if another key's item waits.
            guard held.item.event != .end || passed else { return }
            finish(.unknown, &reports)
        } else if passed || !(held.item.important || held.item.event == .end) {
            finish(.superseded, &reports)
        }
    }

    /// If the next item's stamp is stale, returns all items, so that the core can restamp them in order.
    private mutating func giveBackStale(now: Moment, _ ageMax: Int64, _ reports: inout [LaneReport]) {
        // An ordinary notification has no stamp that its device would look at.
        guard destination.kind != .ordinaryToken else { return }
        guard let first = current?.item ?? important ?? newest, first.isStale(now, ageMax) else { return }
        if current != nil { finish(.stale, &reports) }
        clearWaiting(.stale, &reports)
    }

    private mutating func depart() -> PushItem? {
        guard var held = current else { return nil }
        held.sends += 1
        if held.mayHaveArrived { held.item.quiet = true }
        if held.item.ticket == ticket {
            if let arrived, held.item.sequence <= arrived { held.item.quiet = true }
            sent = max(sent ?? 0, held.item.sequence)
        }
        current = held
        return held.item
    }

    // MARK: Outcomes

    /// Notes that the device may have the current item.
    mutating func noteArrival(certain: Bool) {
        guard let item = current?.item, current?.isWithdrawn == false else { return }
        if item.ticket == ticket { arrived = max(arrived ?? 0, item.sequence) }
        if !certain { current?.mayHaveArrived = true }
    }

    /// Ends the current item.
    mutating func finish(_ outcome: LaneReport.Outcome, _ reports: inout [LaneReport]) {
        guard let held = current else { return }
        current = nil
        guard !held.isWithdrawn else { return }
        reports.append(report(held.item, outcome, mayHaveArrived: held.mayHaveArrived))
    }

    /// Says that the current item waits to be tried again.
    func deferCurrent(_ reason: String, _ reports: inout [LaneReport]) {
        guard let held = current else { return }
        reports.append(report(held.item, .deferred(reason: reason), mayHaveArrived: held.mayHaveArrived))
    }

    /// Makes a report. A quiet item that will be offered again must stay quiet: an earlier version may have rung.
    func report(_ item: PushItem, _ outcome: LaneReport.Outcome, mayHaveArrived: Bool = false) -> LaneReport {
        let comesAgain = outcome == .stale || outcome == .overloaded
        return LaneReport(
            destination: destination, ticket: item.ticket, sequence: item.sequence, outcome: outcome,
            mayHaveArrived: mayHaveArrived || comesAgain && item.quiet)
    }
}

extension PushItem {
    func isExpired(_ now: Moment) -> Bool {
        guard let expiresAtMilliseconds else { return false }
        return expiresAtMilliseconds <= now.wallMilliseconds
    }

    func isStale(_ now: Moment, _ ageMaxMilliseconds: Int64) -> Bool {
        let (milliseconds, overflow) = stampSeconds.multipliedReportingOverflow(by: 1000)
        guard !overflow else { return stampSeconds < 0 }
        let (age, ageOverflow) = now.wallMilliseconds.subtractingReportingOverflow(milliseconds)
        return ageOverflow ? milliseconds < 0 : age > ageMaxMilliseconds
    }
}
