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

    let nodes: Int
    var weather = NetworkWeather.calm
    private var directions: [Direction]
    private(set) var sent = 0

    init(nodes: Int) {
        self.nodes = nodes
        directions = [Direction](repeating: Direction(), count: nodes * nodes)
    }

    private func at(_ from: Int, _ to: Int) -> Int { from * nodes + to }

    func isCut(_ from: Int, _ to: Int) -> Bool { directions[at(from, to)].isCut }

    /// Whether the sender's socket knows that it has no data connection, and so refuses frames.
    func isDisconnected(_ from: Int, _ to: Int, now: Int64) -> Bool {
        directions[at(from, to)].isDisconnected(now: now)
    }

    // MARK: Sending

    /// Sends a message and appends its arrival times to `arrivals`: none, one or two.
    mutating func send(_ parcel: inout Parcel, now: Int64, dice: inout Dice, arrivals: inout [Int64]) {
        sent += 1
        let path = at(parcel.from, parcel.to)
        switch parcel.plane {
        case .control: directions[path].sendControl(in: weather, now: now, dice: &dice, arrivals: &arrivals)
        case .data: directions[path].sendData(&parcel, in: weather, now: now, dice: &dice, arrivals: &arrivals)
        }
    }

    /// Whether a message that is due is delivered now. A cut drops or buffers messages in flight. Those of a broken
    /// connection are delivered or dropped at random.
    mutating func arrives(_ parcel: Parcel, dice: inout Dice) -> Bool {
        directions[at(parcel.from, parcel.to)].arrives(parcel, dice: &dice)
    }

    // MARK: Faults

    /// Nothing gets from one node to another from now on.
    mutating func cut(_ from: Int, _ to: Int, now: Int64) {
        if from != to { directions[at(from, to)].cut(now: now) }
    }

    /// No data gets from one node to another from now on; control messages do.
    mutating func cutData(_ from: Int, _ to: Int, now: Int64) {
        if from != to { directions[at(from, to)].cutData(now: now) }
    }

    /// Blocks data messages larger than `bytesMax` in one direction.
    mutating func narrow(_ from: Int, _ to: Int, bytesMax: Int) {
        if from != to { directions[at(from, to)].bytesMax = bytesMax }
    }

    /// Ends a cut. Returns the buffered messages with their arrival times.
    mutating func mend(_ from: Int, _ to: Int, now: Int64, dice: inout Dice) -> [(Int64, Parcel)] {
        directions[at(from, to)].mend(in: weather, now: now, dice: &dice)
    }

    /// The data connection breaks and is made again.
    mutating func reset(_ from: Int, _ to: Int, now: Int64, dice: inout Dice) {
        directions[at(from, to)].reset(now: now, dice: &dice)
    }

    /// Breaks the data connection and reconnects at once. Messages in flight may be lost.
    mutating func sever(_ from: Int, _ to: Int) { directions[at(from, to)].sever() }

    /// Breaks all data connections to and from a crashed node.
    mutating func resetAll(of node: Int, now: Int64, dice: inout Dice) {
        for other in 0..<nodes where other != node {
            for (from, to) in [(node, other), (other, node)] {
                directions[at(from, to)].dropHeld()
                reset(from, to, now: now, dice: &dice)
            }
        }
    }

    /// Makes everything from a node to another slower; 0 ends it.
    mutating func slow(_ from: Int, _ to: Int, by milliseconds: Int64) {
        directions[at(from, to)].extraMilliseconds = milliseconds
    }
}
