import CarillonDelivery
import CarillonPrimitives
import Wire

/// Tracks forwarded requests until they get a response, time out or their node is gone. When the table is full, further
/// requests are refused.
///
/// ### Invariants
/// - Every entry is also in `line`, at or after `head`. All requests have the same timeout, so `line` is sorted by
///   deadline. It may still list requests that have ended, which are skipped.
/// - `counts`, `countsByUser` and `detours` count the current entries, and hold no zero counts.
/// - The relayed requests of a shard all use the same relay, provided that callers check `keepsOrder` before `add`.
struct ForwardTable {
    /// The most forwarded requests that may wait for a response.
    static let capacity = 65_536
    /// The most forwarded requests of one caller over all its sessions, so that its requests to a hanging node cannot
    /// fill the table.
    static let nameMax = capacity / 4

    private struct Destination: Hashable {
        let node: NodeID
        let generation: UInt64
    }

    private struct Entry {
        let destination: Destination
        let shard: UInt16?
        let secondShard: UInt16?
        let isDetour: Bool
        let user: [UInt8]
    }

    private var entries = NumberMap<Entry>()
    private var line: [(deadline: BootTime, origin: UInt64)] = []
    private var head = 0
    private var counts: [Destination: Int] = [:]
    private var countsByUser: [[UInt8]: Int] = [:]
    /// For each shard with requests that go through a third node (a *detour*), that node and the number of requests.
    private var detours: [UInt16: (node: NodeID, count: Int)] = [:]

    var count: Int { entries.count }
    var hasDetours: Bool { !detours.isEmpty }
    /// When the oldest request times out.
    var nextDeadline: BootTime? { entries.isEmpty || head >= line.count ? nil : line[head].deadline }
    private var isFull: Bool { entries.count >= Self.capacity || line.count - head >= 2 * Self.capacity }

    /// Whether another request of the caller named `user` may be forwarded.
    func hasRoom(for user: [UInt8]) -> Bool {
        !isFull && (count < Self.nameMax || countsByUser[user, default: 0] < Self.nameMax)
    }

    /// Records a request sent to the owner of `shard`, or to another member such as the coordinator if `shard` is nil.
    /// On a detour, `member` is the relaying node.
    mutating func add(
        _ origin: UInt64, of user: [UInt8] = [], to member: Member, shard: UInt16? = nil, secondShard: UInt16? = nil,
        isDetour: Bool = false, now: BootTime
    ) {
        let destination = Destination(node: member.id, generation: member.incarnation.generation)
        let entry = Entry(
            destination: destination, shard: shard, secondShard: secondShard, isDetour: isDetour, user: user)
        entries.set(entry, for: origin)
        countsByUser[user, default: 0] += 1
        if isDetour {
            for case let shard? in [shard, secondShard] { detours[shard, default: (member.id, 0)].count += 1 }
        }
        counts[destination, default: 0] += 1
        line.append((now + RequestTable.timeoutMilliseconds, origin))
    }

    /// Whether a request for `owner` can go via `neighbor` without overtaking earlier requests on another route.
    func keepsOrder(of shard: UInt16?, for owner: NodeID, by neighbor: NodeID) -> Bool {
        guard let shard else { return true }
        if let detour = detours[shard] { return detour.node == neighbor }
        return owner == neighbor || !counts.keys.contains { $0.node == owner }
    }

    /// Whether a request for `owner` can go via `neighbor` without overtaking earlier requests for its `shard` or its
    /// `secondShard`.
    func keepsOrder(of request: OutgoingRequest, for owner: NodeID, by neighbor: NodeID) -> Bool {
        keepsOrder(of: request.shard, for: owner, by: neighbor)
            && keepsOrder(of: request.secondShard, for: owner, by: neighbor)
    }

    /// Whether requests for this shard were sent through a relaying node and still wait for a response.
    func isOnDetour(_ shard: UInt16) -> Bool { detours[shard] != nil }

    /// Removes an answered request. Returns false if it was not sent to `node` or has already been given up.
    mutating func answered(_ origin: UInt64, by node: NodeID) -> Bool {
        guard let entry = entries[origin], entry.destination.node == node else { return false }
        remove(origin, entry)
        return true
    }

    private mutating func remove(_ origin: UInt64, _ entry: Entry) {
        entries.remove(origin)
        counts.countDown(entry.destination)
        countsByUser.countDown(entry.user)
        guard entry.isDetour else { return }
        for case let shard? in [entry.shard, entry.secondShard] {
            guard let detour = detours[shard] else { continue }
            detours[shard] = detour.count > 1 ? (detour.node, detour.count - 1) : nil
        }
    }

    /// Removes and returns the requests that have timed out.
    mutating func expire(now: BootTime) -> [UInt64] {
        var over: [UInt64] = []
        while head < line.count, line[head].deadline <= now || entries[line[head].origin] == nil {
            let origin = line[head].origin
            if let entry = entries[origin] {
                remove(origin, entry)
                over.append(origin)
            }
            head += 1
        }
        // Answered requests pile up behind one that takes long, and must not fill the table.
        if line.count - head - entries.count >= Self.capacity / 2 {
            line = line[head...].filter { entries[$0.origin] != nil }
            head = 0
        } else if head == line.count || head >= 4096 {
            line.removeFirst(head)
            head = 0
        }
        return over
    }

    /// Removes and returns the requests to nodes that have stopped or restarted, oldest first. Those that were
    /// sent after `time` stay.
    mutating func abandon(
        sentUpTo time: BootTime = .distantFuture, where isGone: (NodeID, _ generation: UInt64) -> Bool
    ) -> [UInt64] {
        let gone = Set(counts.keys.filter { isGone($0.node, $0.generation) })
        guard !gone.isEmpty else { return [] }
        var over: [UInt64] = []
        for (deadline, origin) in line[head...] where deadline - RequestTable.timeoutMilliseconds <= time {
            guard let entry = entries[origin], gone.contains(entry.destination) else { continue }
            remove(origin, entry)
            over.append(origin)
        }
        return over
    }

    /// Removes and returns the requests that were sent directly to a node that no longer owns their shard.
    mutating func abandonMoved(_ owner: (UInt16) -> NodeID?) -> [UInt64] {
        var over: [UInt64] = []
        for (_, origin) in line[head...] {
            guard let entry = entries[origin], let shard = entry.shard, !entry.isDetour,
                owner(shard) != entry.destination.node
            else { continue }
            remove(origin, entry)
            over.append(origin)
        }
        return over
    }

    /// Removes a request that could not be sent; false if it is not in the table.
    mutating func takeBack(_ origin: UInt64) -> Bool {
        guard let entry = entries[origin] else { return false }
        remove(origin, entry)
        return true
    }
}

extension Dictionary where Value == Int {
    /// Decrements a key's count, and removes the key at zero.
    fileprivate mutating func countDown(_ key: Key) {
        guard let index = index(forKey: key) else { return }
        if values[index] > 1 { values[index] -= 1 } else { remove(at: index) }
    }
}
