import CarillonPrimitives

/// Finds, creates and forgets the lanes of a `LaneTable` within its limit, and keeps the times at which they are due.
///
/// It cannot be copied, so that no access retains its arrays.
struct LaneStore: ~Copyable {
    /// An empty store frees its arrays if they have more slots than this.
    private static let slotsKept: Int = 16_384

    private let lanesMax: Int
    private let lingerMilliseconds: Int64
    /// The lanes by `Lane.slot`.
    private(set) var slots: [Lane?] = []
    private var free: [Int32] = []
    private var index = HashIndex()
    /// How many lanes each app has, by its index.
    private var countByApp: [Int] = []
    /// How many apps share the table.
    private var appCount: Int = 1
    private var otherEnvironments: [UInt16: Destination.Environment] = [:]
    /// The lanes that back off, by the time at which they go on.
    private var resting = SlotHeap<BootTime>()
    private var positions: [Int32] = []
    /// Lanes without work that remember a problem, longest idle first.
    private var idle = LaneList()
    private var latest = BootTime.distantPast

    init(settings: LaneSettings) {
        lanesMax = settings.lanesMax
        lingerMilliseconds = settings.lingerMilliseconds
    }

    var count: Int { index.count }

    /// When the next backoff ends or the next idle lane is forgotten.
    var nextDeadline: BootTime {
        let next: BootTime = resting.first?.key ?? .distantFuture
        return idle.first.map { min(next, $0.idleSince + lingerMilliseconds) } ?? next
    }

    // MARK: Finding and creating

    mutating func addApp(_ app: UInt16) { appCount = max(appCount, Int(app) + 1) }

    mutating func addOtherEnvironment(_ environment: Destination.Environment, app: UInt16) {
        otherEnvironments[app] = environment
    }

    /// The destination's lane; nil if it has none.
    func find(_ destination: Destination, keyHandle: UInt64) -> Lane? {
        lane(key(of: destination, keyHandle: keyHandle))
    }

    /// The destination's lane, new if need be; nil if the table has no room for its app.
    mutating func lane(for destination: Destination, keyHandle: UInt64, evicted: inout Int) -> Lane? {
        let key: Lane.Key = key(of: destination, keyHandle: keyHandle)
        if let known = self.lane(key) { return known }
        let app = Int(destination.app)
        while countByApp.count <= app { countByApp.append(0) }
        guard makeRoom(for: app, evicted: &evicted) else { return nil }
        countByApp[app] += 1
        let lane = Lane(key: key, slot: free.popLast().map(Int.init) ?? slots.count)
        if lane.slot == slots.count {
            slots.append(nil)
            positions.append(HeapPosition.nowhere)
        }
        slots[lane.slot] = lane
        index.insert(hash: key.indexHash, position: lane.slot)
        return lane
    }

    private func key(of destination: Destination, keyHandle: UInt64) -> Lane.Key {
        let isOther: Bool = destination.environment.map { $0 == otherEnvironments[destination.app] } ?? false
        return Lane.Key(destination, keyHandle: keyHandle, isInOtherEnvironment: isOther)
    }

    private func lane(_ key: Lane.Key) -> Lane? {
        index.position(hash: key.indexHash) { slots[$0]?.key == key }.flatMap { slots[$0] }
    }

    /// Returns whether the app may have a new lane, and evicts an idle lane if necessary. The last tenth of the table
    /// is kept for apps below an equal share, because an app that cannot send would otherwise shut out all others.
    private mutating func makeRoom(for app: Int, evicted: inout Int) -> Bool {
        let hasShare: Bool = countByApp[app] * appCount >= lanesMax
        let limit: Int = lanesMax - (hasShare && appCount > 1 ? lanesMax / 10 : 0)
        guard index.count >= limit else { return true }
        // Above `limit`, an app may evict only its own lanes, or it would take over the reserved tenth lane by lane.
        guard let oldest = idle.first, index.count == limit || oldest.destination.app == app else { return false }
        evicted += 1
        forget(oldest)
        return true
    }

    // MARK: Resting lanes

    /// Notes when a lane's backoff ends. Of two lanes with the same time, the one with the lower `order` goes first.
    mutating func beginRest(_ lane: Lane, until: BootTime, order: UInt64) {
        resting.insert(lane.slot, key: until, order: order, positions: &positions)
    }

    mutating func endRest(_ lane: Lane) { resting.remove(lane.slot, positions: &positions) }

    /// When the lane's backoff ends; nil if it has none.
    func endOfRest(_ lane: Lane) -> BootTime? { resting.key(of: lane.slot, positions: positions) }

    /// The first lane whose backoff is over.
    func firstRested(now: Moment) -> Lane? {
        guard let node = resting.first, node.key <= now.boot else { return nil }
        return slots[Int(node.slot)]
    }

    // MARK: Idle lanes

    /// Forgets a lane that has no work. One that remembers a problem is kept for `lingerMilliseconds`.
    mutating func retire(_ lane: Lane, now: Moment) {
        lane.phase = .idle
        guard lane.remembersProblem else { return forget(lane) }
        // The list stays sorted by time even if a clock reading goes backwards.
        latest = max(latest, now.boot)
        lane.idleSince = latest
        idle.append(lane)
    }

    /// Keeps an idle lane that has work again. The caller sets its next phase.
    mutating func revive(_ lane: Lane) { idle.remove(lane) }

    /// Forgets the lanes that have been idle for `lingerMilliseconds`.
    mutating func forgetIdle(now: Moment) {
        let idleUntil: BootTime = now.boot - lingerMilliseconds
        while let lane = idle.first, lane.idleSince <= idleUntil { forget(lane) }
    }

    private mutating func forget(_ lane: Lane) {
        assert(lane.isIdle && !lane.hasWork, "a lane with work is forgotten")
        idle.remove(lane)
        index.remove(hash: lane.key.indexHash, position: lane.slot)
        countByApp[Int(lane.destination.app)] -= 1
        slots[lane.slot] = nil
        free.append(Int32(lane.slot))
        // Free the memory that a large audience needed, once the table is empty.
        if count == 0, slots.count > Self.slotsKept {
            index = HashIndex()
            slots = []
            free = []
            positions = []
        }
    }

    // MARK: Assertions

    /// Asserts that the heap and the idle list hold the lanes whose phase says so. `lanes` are all lanes in `slots`.
    func assertPlaces(of lanes: [Lane]) {
        assert(lanes.count == count && count <= lanesMax, "the table has too many lanes")
        for lane in lanes {
            let isInHeap: Bool = positions[lane.slot] != HeapPosition.nowhere
            assert(isInHeap == (lane.rest != nil), "the heap differs from the resting lanes")
        }
        let listed: [Lane] = idle.all
        assert(listed.count == lanes.count(where: \.isIdle), "the idle list differs from the idle lanes")
        assert(listed.allSatisfy { $0.remembersProblem && !$0.hasWork }, "an idle lane has work, or no reason to stay")
        assert(zip(listed, listed.dropFirst()).allSatisfy { $0.idleSince <= $1.idleSince }, "idle lanes are unsorted")
    }
}
