/// The control plane and the data plane between the nodes of one cluster.
///
/// Control messages are lost, duplicated or delayed independently of each other. Data messages keep their order within
/// a connection, as on a ZeroMQ socket. A cut direction drops control messages and buffers data messages, as TCP does.
/// A cut longer than the sockets' heartbeat breaks the connection and drops the buffer. Messages in flight when a cut
/// begins may arrive after later ones, as when one connection replaces another. Nothing is queued for a peer without a
/// connection (`ZMQ_IMMEDIATE`).
///
/// The data plane can also fail alone: it is cut, or a message too large for the path blocks its connection until the
/// connection breaks.
struct SimulatedNetwork: Sendable {
    /// A cut of this length breaks the data connection, in milliseconds.
    static let breaksAfterMilliseconds: Int64 = 6_000

    private struct Direction: Sendable {
        var cutSince: Int64?
        /// The data plane alone is cut.
        var dataCutSince: Int64?
        /// Data messages larger than this do not get through.
        var bytesMax: Int?
        /// When a message larger than `bytesMax` blocked the current connection.
        var stuckSince: Int64?
        var connection = 0
        /// When reconnecting completes. Data messages sent earlier are dropped.
        var connectsAt: Int64 = 0
        /// When the last data message arrives: the next one does not overtake it.
        var lastArrival: Int64 = 0
        /// The data messages buffered during a cut, in order.
        var held: [Parcel] = []
        /// Extra delay on both planes, to simulate a slow peer.
        var extraMilliseconds: Int64 = 0

        var isDataCut: Bool { cutSince != nil || dataCutSince != nil }
        /// Since when no data gets through.
        var heldSince: Int64? { [cutSince, dataCutSince, stuckSince].compactMap(\.self).min() }
    }

    let nodes: Int
    var weather = NetworkWeather.calm
    private var directions: [Direction]
    private(set) var lost = 0
    private(set) var sent = 0

    init(nodes: Int) {
        self.nodes = nodes
        directions = [Direction](repeating: Direction(), count: nodes * nodes)
    }

    private func at(_ from: Int, _ to: Int) -> Int { from * nodes + to }

    func isCut(_ from: Int, _ to: Int) -> Bool {
        let direction = directions[at(from, to)]
        return direction.isDataCut || direction.bytesMax != nil
    }

    /// Whether the sender's socket knows that it has no data connection, and so refuses frames.
    func isDisconnected(_ from: Int, _ to: Int, now: Int64) -> Bool {
        let direction = directions[at(from, to)]
        let cutSince = min(direction.cutSince ?? .max, direction.dataCutSince ?? .max)
        return now < direction.connectsAt || cutSince <= now - Self.breaksAfterMilliseconds
    }

    // MARK: Sending

    /// Sends a message and appends its arrival times to `arrivals`: none, one or two.
    mutating func send(
        _ parcel: inout Parcel, now: Int64, dice: inout Dice, arrivals: inout [Int64]
    ) {
        sent += 1
        switch parcel.plane {
        case .control: sendControl(parcel, now, &dice, &arrivals)
        case .data: sendData(&parcel, now, &dice, &arrivals)
        }
    }

    private mutating func delay(_ direction: Int, _ dice: inout Dice) -> Int64 {
        var delay = dice.within(weather.delayMilliseconds) + directions[direction].extraMilliseconds
        if dice.chance(perMille: weather.latePerMille) { delay += dice.below(weather.lateMilliseconds) }
        return delay
    }

    private mutating func sendControl(
        _ parcel: Parcel, _ now: Int64, _ dice: inout Dice, _ arrivals: inout [Int64]
    ) {
        let direction = at(parcel.from, parcel.to)
        guard directions[direction].cutSince == nil, !dice.chance(perMille: weather.lostPerMille) else {
            lost += 1
            return
        }
        arrivals.append(now + delay(direction, &dice))
        if dice.chance(perMille: weather.twicePerMille) { arrivals.append(now + delay(direction, &dice)) }
    }

    private mutating func sendData(
        _ parcel: inout Parcel, _ now: Int64, _ dice: inout Dice, _ arrivals: inout [Int64]
    ) {
        let direction = at(parcel.from, parcel.to)
        guard now >= directions[direction].connectsAt else {
            lost += 1
            return
        }
        parcel.connection = directions[direction].connection
        if let bytesMax = directions[direction].bytesMax, directions[direction].stuckSince == nil,
            parcel.frame.count > bytesMax
        {
            directions[direction].stuckSince = now
        }
        if let since = directions[direction].heldSince {
            guard now - since < Self.breaksAfterMilliseconds else {
                lost += 1
                if !directions[direction].isDataCut { reset(parcel.from, parcel.to, now: now, dice: &dice) }
                return
            }
            directions[direction].held.append(parcel)
            return
        }
        let arrival = max(directions[direction].lastArrival, now + delay(direction, &dice))
        directions[direction].lastArrival = arrival
        arrivals.append(arrival)
        if dice.chance(perMille: weather.resetPerMille) { reset(parcel.from, parcel.to, now: now, dice: &dice) }
    }

    /// Whether a message that is due is delivered now. A cut drops or buffers messages in flight. Those of a broken
    /// connection are delivered or dropped at random.
    mutating func arrives(_ parcel: Parcel, dice: inout Dice) -> Bool {
        let direction = at(parcel.from, parcel.to)
        switch parcel.plane {
        case .control:
            if directions[direction].cutSince == nil { return true }
        case .data:
            guard parcel.connection == directions[direction].connection else {
                if dice.chance(perMille: 500), !directions[direction].isDataCut { return true }
                break
            }
            if !directions[direction].isDataCut { return true }
            directions[direction].held.append(parcel)
            return false
        }
        lost += 1
        return false
    }

    // MARK: Faults

    /// Nothing gets from one node to another from now on.
    mutating func cut(_ from: Int, _ to: Int, now: Int64) {
        guard from != to, directions[at(from, to)].cutSince == nil else { return }
        directions[at(from, to)].cutSince = now
    }

    /// No data gets from one node to another from now on; control messages do.
    mutating func cutData(_ from: Int, _ to: Int, now: Int64) {
        guard from != to, directions[at(from, to)].dataCutSince == nil else { return }
        directions[at(from, to)].dataCutSince = now
    }

    /// Blocks data messages larger than `bytesMax` in one direction.
    mutating func narrow(_ from: Int, _ to: Int, bytesMax: Int) {
        if from != to { directions[at(from, to)].bytesMax = bytesMax }
    }

    /// Ends a cut. Returns the buffered messages with their arrival times.
    mutating func mend(_ from: Int, _ to: Int, now: Int64, dice: inout Dice) -> [(Int64, Parcel)] {
        let direction = at(from, to)
        directions[direction].bytesMax = nil
        guard let since = directions[direction].heldSince else { return [] }
        directions[direction].cutSince = nil
        directions[direction].dataCutSince = nil
        directions[direction].stuckSince = nil
        let held = directions[direction].held
        directions[direction].held = []
        guard now - since < Self.breaksAfterMilliseconds else {
            lost += held.count
            reset(from, to, now: now, dice: &dice)
            return []
        }
        return held.map {
            let arrival = max(directions[direction].lastArrival, now + delay(direction, &dice))
            directions[direction].lastArrival = arrival
            return (arrival, $0)
        }
    }

    /// The data connection breaks and is made again.
    mutating func reset(_ from: Int, _ to: Int, now: Int64, dice: inout Dice) {
        let direction = at(from, to)
        directions[direction].connection += 1
        directions[direction].connectsAt = now + dice.between(50, 400)
        directions[direction].lastArrival = 0
        guard directions[direction].stuckSince != nil else { return }
        directions[direction].stuckSince = nil
        lost += directions[direction].held.count
        directions[direction].held = []
    }

    /// Breaks the data connection and reconnects at once. Messages in flight may be lost.
    mutating func sever(_ from: Int, _ to: Int) { directions[at(from, to)].connection += 1 }

    /// Breaks all data connections to and from a crashed node.
    mutating func resetAll(of node: Int, now: Int64, dice: inout Dice) {
        for other in 0..<nodes where other != node {
            for (from, to) in [(node, other), (other, node)] {
                lost += directions[at(from, to)].held.count
                directions[at(from, to)].held = []
                reset(from, to, now: now, dice: &dice)
            }
        }
    }

    /// Makes everything from a node to another slower; 0 ends it.
    mutating func slow(_ from: Int, _ to: Int, by milliseconds: Int64) {
        directions[at(from, to)].extraMilliseconds = milliseconds
    }
}
