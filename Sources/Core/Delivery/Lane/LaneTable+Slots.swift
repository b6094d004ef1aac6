import CarillonPrimitives

/// Finds, creates and forgets lanes, within the table's limit.
extension LaneTable {
    func key(of destination: Destination, keyHandle: UInt64) -> Lane.Key {
        let isOther: Bool = destination.environment.map { $0 == otherEnvironments[destination.app] } ?? false
        return Lane.Key(destination, keyHandle: keyHandle, isInOtherEnvironment: isOther)
    }

    func lane(_ key: Lane.Key) -> Lane? {
        index.position(hash: key.indexHash) { slots[$0]?.key == key }.flatMap { slots[$0] }
    }

    /// The destination's lane, new if need be; nil if the table has no room for its app.
    func lane(for destination: Destination, keyHandle: UInt64) -> Lane? {
        let key = key(of: destination, keyHandle: keyHandle)
        if let known = self.lane(key) { return known }
        let app = Int(destination.app)
        while countByApp.count <= app { countByApp.append(0) }
        guard makeRoom(for: app) else { return nil }
        countByApp[app] += 1
        let lane = Lane(key: key, slot: free.popLast().map(Int.init) ?? slots.count)
        if lane.slot == slots.count {
            slots.append(nil)
            positions.append(SlotHeap.nowhere)
        }
        slots[lane.slot] = lane
        index.insert(hash: key.indexHash, position: lane.slot)
        return lane
    }

    /// Returns whether the app may have a new lane, and evicts an idle lane if necessary. The last tenth of the table
    /// is kept for apps below an equal share, because an app that cannot send would otherwise shut out all others.
    private func makeRoom(for app: Int) -> Bool {
        let hasShare = countByApp[app] * appCount >= settings.lanesMax
        let limit = settings.lanesMax - (hasShare && appCount > 1 ? settings.lanesMax / 10 : 0)
        guard index.count >= limit else { return true }
        // Above `limit`, an app may evict only its own lanes, or it would take over the reserved tenth lane by lane.
        guard let oldest = idle.first, index.count == limit || oldest.destination.app == app else { return false }
        counters.evicted += 1
        forget(oldest)
        return true
    }

    /// Forgets a lane that has no work. One that remembers a problem is kept for `lingerMilliseconds`.
    func retire(_ lane: Lane, _ now: Moment) {
        lane.phase = .idle
        guard lane.remembersProblem else { return forget(lane) }
        // The list stays sorted by time even if a clock reading goes backwards.
        latest = max(latest, now.bootMilliseconds)
        lane.idleSince = latest
        idle.append(lane)
    }

    func forget(_ lane: Lane) {
        assert(lane.isIdle && !lane.hasWork, "a lane with work is forgotten")
        idle.remove(lane)
        index.remove(hash: lane.key.indexHash, position: lane.slot)
        countByApp[Int(lane.destination.app)] -= 1
        slots[lane.slot] = nil
        free.append(Int32(lane.slot))
        // Free the memory that a large audience needed, once the table is empty.
        if count == 0, slots.count > Self.slotsKept { (index, slots, free, positions) = (HashIndex(), [], [], []) }
    }
}
