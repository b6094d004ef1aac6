/// Limits the data frames that a turn reads from other nodes.
struct MeshBudget {
    private let deadline: Int64
    private let forwardsMax: UInt64
    private var bytesLeft: Int

    /// Starts one turn's budget. `forwardsTaken` is the gateway's running count of requests forwarded to this node.
    init(_ limits: TurnLimits, forwardsTaken: UInt64, nanoseconds: Int64) {
        deadline = nanoseconds + limits.dataNanoseconds
        bytesLeft = limits.dataBytesMax
        forwardsMax = forwardsTaken &+ limits.forwardsMax
    }

    func hasRoom(forwardsTaken: UInt64, nanoseconds: Int64) -> Bool {
        bytesLeft > 0 && forwardsTaken < forwardsMax && nanoseconds < deadline
    }

    mutating func spend(bytes count: Int) { bytesLeft -= count }
}
