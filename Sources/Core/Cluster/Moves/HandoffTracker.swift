import CarillonPrimitives
import Wire

/// Tracks shards that are being handed off. The owner stops new versions and sends, waits for requests in flight and
/// releases the shard; the coordinator then gives it to an in-sync replica. A draining node hands off all its shards.
///
/// The number of shards and keys in transit is limited, and they count until their new owner serves them or
/// `unservedMilliseconds` pass. A key is therefore unavailable only while that small group is loaded.
///
/// A shard moves from `wanted` (which a drain skips) to `shards` when it is paused, and to `unserved` when it has a new
/// owner. It is never in both `shards` and `unserved`.
struct HandoffTracker: Sendable {
    private static let everyMilliseconds: Int64 = 10
    /// How long to wait for a new owner to confirm that it serves a shard, in milliseconds.
    private static let unservedMilliseconds: Int64 = 500

    /// A shard that is paused for its handoff, or whose new owner does not serve it yet.
    struct Item {
        /// The deadline. In `shards`, the shard is then released despite requests in flight; in `unserved`, it is then
        /// assumed to be served.
        let until: BootTime
        let keyCount: Int
        /// When to stop waiting for the shard's unsent alerts to be stored for the next owner. Nil until they are
        /// recalled from the lanes, and `.distantPast` if there is nothing to wait for.
        var passesOnUntil: BootTime?
    }

    /// The coordinator's request to release a shard.
    struct Request {
        let epoch: UInt64
        /// When the coordinator first asked for the shard.
        let since: BootTime
    }

    /// The shards that the coordinator asked this node to release.
    private(set) var wanted: [UInt16: Request] = [:]
    /// The shards that are paused for their handoff. They stay here until the placement names another owner.
    private(set) var shards: [UInt16: Item] = [:]
    /// The handed-off shards whose new owner has not yet confirmed that it serves them.
    private var unserved: [UInt16: Item] = [:]
    /// Whether the node is handing off all its shards.
    private(set) var isDraining = false
    private(set) var isDone = false
    private var pollAt: BootTime = .distantPast
    /// When the drain began; `.distantFuture` if there is none.
    private(set) var drainsSince: BootTime = .distantFuture
    /// When the drain times out; `.distantFuture` if there is none.
    private(set) var giveUpAt: BootTime = .distantFuture

    var nextDeadline: BootTime? {
        let isIdle = wanted.isEmpty && count == 0 && (!isDraining || isDone)
        return isIdle ? nil : pollAt
    }

    func contains(_ shard: UInt16) -> Bool { !shards.isEmpty && shards[shard] != nil }

    /// The number of shards in transit: paused here, or not yet served by their new owner.
    var count: Int { shards.count + unserved.count }

    /// The number of keys in the shards in transit.
    var keyCount: Int {
        shards.values.reduce(0) { $0 + $1.keyCount } + unserved.values.reduce(0) { $0 + $1.keyCount }
    }

    /// Queues the coordinator's request to release a shard, replacing any earlier request for it.
    mutating func want(_ shard: UInt16, epoch: UInt64, now: BootTime) {
        if !contains(shard) { wanted[shard] = Request(epoch: epoch, since: wanted[shard]?.since ?? now) }
    }

    /// Removes the coordinator's request for a shard from `wanted`, once its handoff starts or the request is obsolete.
    mutating func removeRequest(_ shard: UInt16) { wanted[shard] = nil }

    mutating func add(_ shard: UInt16, keyCount: Int, until: BootTime) {
        guard shards[shard] == nil else { return }
        noteServed(shard)
        shards[shard] = Item(until: until, keyCount: keyCount)
    }

    mutating func notePassingOn(_ shard: UInt16, until: BootTime) { shards[shard]?.passesOnUntil = until }

    /// Records that the shard has a new owner, and waits for that owner to confirm that it serves the shard.
    mutating func moveOn(_ shard: UInt16, now: BootTime) {
        guard let item = shards.removeValue(forKey: shard) else { return }
        unserved[shard] = Item(until: now + Self.unservedMilliseconds, keyCount: item.keyCount)
    }

    /// Cancels the handoff of a paused shard.
    mutating func forget(_ shard: UInt16) { shards[shard] = nil }

    /// Records that the new owner serves the shard, which may make room for the next handoff.
    mutating func noteServed(_ shard: UInt16) {
        if unserved.removeValue(forKey: shard) != nil { pollAt = .distantPast }
    }

    private mutating func waitNoLonger(now: BootTime) {
        for (shard, item) in unserved where now >= item.until { noteServed(shard) }
    }

    mutating func drain(giveUpAt: BootTime, now: BootTime) {
        guard !isDraining else { return }
        wanted = [:]
        isDraining = true
        drainsSince = now
        self.giveUpAt = giveUpAt
    }

    /// Returns true if it is time to start and check handoffs again, and then schedules the next such check.
    mutating func beginPoll(now: BootTime) -> Bool {
        guard nextDeadline != nil, now >= pollAt else { return false }
        waitNoLonger(now: now)
        pollAt = now + Self.everyMilliseconds
        return true
    }

    mutating func finish() { isDone = true }

}
