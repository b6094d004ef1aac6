internal import Loops

/// Limits the data frames that a turn reads from other nodes.
struct MeshBudget {
    /// The most bytes of data frames that one turn reads from other nodes.
    private static let dataBytesPerTurn = 2 << 20
    /// The most time that one turn spends on data frames from other nodes, because size alone does not show their cost.
    private static let dataNanoseconds: Int64 = 20_000_000
    /// After this many forwarded requests a turn reads no more frames, so that commits and responses are not delayed.
    private static let forwardsPerTurn = 1024

    private let deadline: Int64 = Clock.monotonicNanoseconds() + Self.dataNanoseconds
    private let forwardsMax: UInt64
    private var bytes: Int = 0

    /// Starts one turn's budget. `forwardsTaken` is the gateway's running count of requests forwarded to this node.
    init(forwardsTaken: UInt64) { forwardsMax = forwardsTaken &+ UInt64(Self.forwardsPerTurn) }

    func hasRoom(forwardsTaken: UInt64) -> Bool {
        bytes < Self.dataBytesPerTurn && forwardsTaken < forwardsMax && Clock.monotonicNanoseconds() < deadline
    }

    mutating func spend(bytes count: Int) { bytes += count }
}
