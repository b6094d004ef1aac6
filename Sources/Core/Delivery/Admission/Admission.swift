public import CarillonPrimitives

/// Decides when each key may send. Runs on the core thread.
///
/// A key asks with `request` and is released at most once per *key interval* (by default a second), when the budgets of
/// its channel and its app allow it. Within an app the producers (*payers*) take turns, and each payer's keys go in the
/// order in which they became due, so none starves. An urgent key may use the reserve to go early, which does not cost
/// its payer a turn. This only orders the keys and lets them conflate: `SendBudget` enforces the rate of an app, and
/// paces large audiences. Each operation is O(log n).
///
/// ### Invariants
/// - A key whose `request` succeeded waits until it is released or withdrawn. It is never dropped, however late.
/// - A waiting key is either in `due` or in its app's queue, as its `stage` says. `waitingCount` counts these keys.
/// - A key that does not wait is in `resting` or `cooling`. It is forgotten only after its interval has passed and its
///   bucket is full again, so it cannot bypass its limits by asking as a new key.
/// - `index` has the slot of every known key, and at most `keyHandlesMax` of them. All other slots are in `free`.
/// - `clock` never goes backwards.
public struct Admission: Sendable {
    /// When the last key is forgotten, `entries` is freed if it has more slots than this.
    private static let slotsKept = 16_384

    /// The budgets and limits.
    public let settings: AdmissionSettings
    /// The releases and deferrals that were counted since this `Admission` was created.
    public private(set) var counters = AdmissionCounters()
    /// How many keys have something to send.
    public private(set) var waitingCount = 0

    private var entries: [Entry] = []
    private var free: [Int32] = []
    private var index = NumberMap<Int32>()
    private var positions: [Int32] = []
    /// Waiting keys whose interval, channel budget or `notBefore` still delays them, ordered by when that ends.
    private var due = SlotHeap<BootTime>()
    /// Idle keys, which are kept until their rate limit has reset. They set no deadline, and a later call removes them:
    /// waking the thread for each would add a third to the turns of a lightly loaded node.
    private var resting = SlotHeap<BootTime>()
    /// Released keys without a channel budget, kept until their key interval has passed. They expire in release order,
    /// so a FIFO replaces the `resting` heap for them. The entry of a key that has asked again is skipped.
    private var cooling = FIFO<(until: BootTime, slot: Int)>()
    private var apps: [App] = []
    /// The app that the next `release` starts with: the first that the previous call skipped because of `atMost`.
    private var firstApp = 0
    private var serial: UInt64 = 0
    private var clock = BootTime.distantPast
    /// The wall clock minus the boot clock at the last input.
    private var wallOffset: Int64?

    /// Creates an instance with full budgets and no keys.
    public init(settings: AdmissionSettings = AdmissionSettings()) {
        self.settings = settings
    }

    /// The number of keys in memory, including idle ones whose limits have not reset yet.
    public var count: Int { index.count }

    /// How many keys of an app are due and not yet released.
    package func queuedCount(app: UInt16) -> Int { Int(app) < apps.count ? apps[Int(app)].queue.count : 0 }

    /// Whether a key waits to be released.
    public func isWaiting(_ keyHandle: UInt64) -> Bool {
        index[keyHandle].map { entries[Int($0)].waiting } ?? false
    }

    /// Whether a key is due, and has a place in its app's queue.
    package func isQueued(_ keyHandle: UInt64) -> Bool {
        guard let slot = index[keyHandle], case .queued = entries[Int(slot)].stage else { return false }
        return true
    }

    /// What a waiting key was last held up by; nil when it does not wait or was not held up yet.
    public func deferral(of keyHandle: UInt64) -> Deferral? {
        index[keyHandle].flatMap { entries[Int($0)].waiting ? entries[Int($0)].cause : nil }
    }

    /// What held up a key that has just been released; nil when nothing did.
    public func lastDeferral(of keyHandle: UInt64) -> Deferral? { index[keyHandle].flatMap { entries[Int($0)].cause } }

    /// What is left of a channel's own broadcast budget; nil for an activity, which has no budget of its own.
    public func allowance(of keyHandle: UInt64, _ account: Account, now: Moment) -> BudgetLeft? {
        guard let budget = settings.key(account.scope) else { return nil }
        var left = Int64(budget.capacity)
        if let slot = index[keyHandle], var bucket = entries[Int(slot)].bucket {
            bucket.refill(bootMilliseconds: now.boot)
            left = (bucket.shared.level + bucket.reserve.level) / TokenBucket.unit
        }
        return BudgetLeft(left: max(0, left), budget: budget)
    }

    /// When to call `release` next; nil if no key waits.
    @inline(__always) public var nextDeadline: BootTime? {
        var next = due.first?.key ?? .distantFuture
        for app in apps.indices { next = min(next, apps[app].deadline(entries)) }
        return next == .distantFuture ? nil : next
    }

    // MARK: Inputs

    /// Notes that a key has something new or changed to send. Idempotent; the key keeps its turn.
    /// - Parameters:
    ///   - payer: identifies the producer that the key is charged to. Payers get equal shares of the app's budget.
    ///   - cost: how many requests its release causes: one per token of its audience, or one for a channel.
    ///   - urgent: whether it may use the reserve (an `end` or an important event waits).
    ///   - notBeforeMilliseconds: the producer's `not_before`.
    /// - Returns: false when too many keys are held; ask again later.
    @discardableResult
    public mutating func request(
        keyHandle: UInt64, account: Account, payer: UInt32 = 0, cost: Int, urgent: Bool,
        notBeforeMilliseconds: WallTime? = nil, charge: ChannelCharge = .broadcast, now: Moment
    ) -> Bool {
        advance(now)
        // Queue the keys that are already due first, so that this key goes behind them.
        takeDue(now)
        guard let slot = slot(for: keyHandle, account) else {
            counters.overloaded += 1
            return false
        }
        if entries[slot].account != account { move(slot, to: account) }
        let wasWaiting = entries[slot].waiting
        addApps(upTo: account.app)
        let keepsPlace =
            entries[slot].isQueued(urgent: urgent, notBefore: notBeforeMilliseconds) && entries[slot].charge == charge
        entries[slot].charge = charge
        entries[slot].destinations = Int32(clamping: max(cost, 0))
        let cost = settings.cost(ofAudience: cost, app: account.app)
        entries[slot].ask(payer: payer, cost: cost, urgent: urgent, notBefore: notBeforeMilliseconds)
        if keepsPlace { return true }
        if !wasWaiting { begin(slot) }
        let kept = wasWaiting && entries[slot].readyAt <= clock ? entries[slot].readyAt : nil
        detach(slot)
        schedule(slot, keeping: kept, now: now)
        return true
    }

    /// Notes that a key has nothing to send any more. The state of its rate limit is kept.
    public mutating func withdraw(keyHandle: UInt64) {
        guard let found = index[keyHandle] else { return }
        let slot = Int(found)
        guard entries[slot].waiting else { return }
        detach(slot)
        entries[slot].waiting = false
        waitingCount -= 1
        remember(slot)
    }

    /// Appends the handles of the keys that may send now to `released`, and debits their budgets.
    /// - Parameters:
    ///   - atMost: the most keys to release. The rest keep waiting, and the next call starts with the next app.
    ///   - destinations: releasing also stops once the released keys have this many destinations in total.
    public mutating func release(
        now: Moment, atMost: Int = .max, destinations: Int = .max, into released: inout [UInt64]
    ) {
        advance(now)
        takeDue(now)
        var left: Int = atMost
        var destinationsLeft: Int = destinations
        let first = firstApp
        firstApp = 0
        for offset in apps.indices {
            let app = (first + offset) % apps.count
            guard !apps[app].isIdle else { continue }
            guard left > 0 else {
                firstApp = app
                return
            }
            apps[app].refill(bootMilliseconds: clock)
            while left > 0, let slot = next(app) {
                destinationsLeft -= Int(entries[slot].destinations)
                left = destinationsLeft > 0 ? left - 1 : 0
                released.append(entries[slot].keyHandle)
                settle(slot)
            }
        }
    }

    // MARK: Waiting for the key's own time

    private mutating func advance(_ now: Moment) {
        clock = max(clock, now.boot)
        if let wallOffset, now.clockMilliseconds &- wallOffset > 1_000 { rescheduleAfterStep(now) }
        wallOffset = now.clockMilliseconds
    }

    /// Reschedules the keys that wait for their `notBefore`, after the wall clock was set forward. They wait by the
    /// boot clock, and would otherwise be late.
    private mutating func rescheduleAfterStep(_ now: Moment) {
        for slot in entries.indices where entries[slot].stage == .due && entries[slot].cause == .notBefore {
            detach(slot)
            schedule(slot, keeping: nil, now: now)
        }
    }

    private mutating func begin(_ slot: Int) {
        serial += 1
        entries[slot].beginWaiting(order: serial)
        waitingCount += 1
    }

    /// Puts a waiting key that is in no heap or queue into `due`, or into its app's queue if its own limits allow a
    /// release now. `kept` is the `readyAt` to keep for a key that was ready before.
    private mutating func schedule(_ slot: Int, keeping kept: BootTime?, now: Moment) {
        let (time, cause) = entries[slot].ownTime(clock: clock, interval: settings.keyIntervalMilliseconds, now)
        guard time <= clock else {
            recordDeferral(cause, slot)
            entries[slot].readyAt = time
            entries[slot].stage = .due
            due.insert(slot, key: time, order: entries[slot].order, positions: &positions)
            return
        }
        entries[slot].readyAt = kept ?? clock
        enqueue(slot)
    }

    private mutating func takeDue(_ now: Moment) {
        while let node = due.first, node.key <= clock {
            let slot = Int(node.slot)
            detach(slot)
            schedule(slot, keeping: entries[slot].readyAt, now: now)
        }
        while let node = resting.first, node.key <= clock {
            detach(Int(node.slot))
            remember(Int(node.slot))
        }
        while let (until, slot) = cooling.first, until <= clock {
            cooling.removeFirst()
            guard entries[slot].stage == .cooling else { continue }
            detach(slot)
            remember(slot)
        }
    }

    // MARK: The queue of the app

    private mutating func enqueue(_ slot: Int) {
        let app = Int(entries[slot].account.app)
        apps[app].queue.insert(slot, &entries[slot], positions: &positions)
    }

    /// Returns the slot of the app's next key to release, and debits the app's budget. If the budget allows none, it
    /// returns nil and records `Deferral.app` for the first queued key and the first urgent one.
    private mutating func next(_ app: Int) -> Int? {
        if let (slot, isOutOfTurn) = apps[app].debitNext(entries) {
            if isOutOfTurn { counters.releasedFromReserve += 1 }
            return slot
        }
        guard !apps[app].isIdle else { return nil }
        for case let slot? in [apps[app].queue.head, apps[app].queue.firstUrgent] { recordDeferral(.app, slot) }
        return nil
    }

    private mutating func settle(_ slot: Int) {
        detach(slot)
        counters.released += 1
        if entries[slot].urgent { counters.releasedUrgent += 1 }
        entries[slot].release(clock: clock)
        waitingCount -= 1
        guard entries[slot].bucket == nil, settings.keyIntervalMilliseconds > 0 else { return remember(slot) }
        entries[slot].stage = .cooling
        cooling.append((clock + settings.keyIntervalMilliseconds, slot))
    }

    private mutating func recordDeferral(_ cause: Deferral, _ slot: Int) {
        if entries[slot].recordDeferral(cause) { counters.count(cause) }
    }

    // MARK: The table

    private mutating func slot(for keyHandle: UInt64, _ account: Account) -> Int? {
        if let slot = index[keyHandle] { return Int(slot) }
        guard index.count < settings.keyHandlesMax else { return nil }
        let entry = Entry(keyHandle: keyHandle, account: account, bucket: bucket(for: account))
        let slot: Int
        if let reused = free.popLast() {
            slot = Int(reused)
            entries[slot] = entry
        } else {
            slot = entries.count
            entries.append(entry)
            positions.append(HeapPosition.nowhere)
        }
        index.set(Int32(slot), for: keyHandle)
        return slot
    }

    private func bucket(for account: Account) -> ReservedBucket? {
        settings.key(account.scope).map {
            ReservedBucket($0, reservePermille: settings.reservePermille, at: clock)
        }
    }

    private mutating func move(_ slot: Int, to account: Account) {
        detach(slot)
        if entries[slot].account.scope != account.scope { entries[slot].bucket = bucket(for: account) }
        entries[slot].account = account
        entries[slot].turn = nil
    }

    private mutating func detach(_ slot: Int) {
        let app = Int(entries[slot].account.app)
        switch entries[slot].stage {
        case .nowhere, .cooling: break
        case .due: due.remove(slot, positions: &positions)
        case .resting: resting.remove(slot, positions: &positions)
        case .queued(let urgent): apps[app].queue.remove(slot, urgent: urgent, positions: &positions)
        }
        entries[slot].stage = .nowhere
    }

    /// Keeps an idle key in `resting` until its interval has passed and its bucket is full, so that it cannot bypass
    /// either limit. If both have happened, it forgets the key.
    private mutating func remember(_ slot: Int) {
        let until = entries[slot].limitsResetAt(clock: clock, interval: settings.keyIntervalMilliseconds)
        guard until > clock else {
            index.remove(entries[slot].keyHandle)
            free.append(Int32(slot))
            if index.isEmpty, entries.count > Self.slotsKept { giveBackMemory() }
            return
        }
        entries[slot].stage = .resting
        resting.insert(slot, key: until, order: entries[slot].order, positions: &positions)
    }

    /// Replaces the empty table and heaps, which would otherwise keep the size of their peak for ever.
    private mutating func giveBackMemory() {
        entries = []
        free = []
        index = NumberMap()
        positions = []
        due = SlotHeap<BootTime>()
        resting = SlotHeap<BootTime>()
        cooling = FIFO()
        for app in apps.indices { apps[app].queue = Queue() }
    }

    private mutating func addApps(upTo app: UInt16) {
        while apps.count <= Int(app) {
            let budget = settings.app(UInt16(apps.count))
            apps.append(App(budget, reservePermille: settings.reservePermille, at: clock))
        }
    }
}
