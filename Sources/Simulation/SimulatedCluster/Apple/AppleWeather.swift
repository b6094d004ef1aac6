/// The delays and faults of APNs and of the network path to it.
struct AppleWeather: Sendable {
    /// Usual time of a request and of an answer.
    var latencyMilliseconds: ClosedRange<Int64> = 3...40
    /// Requests and answers that take up to `lateMilliseconds`, so that they overtake each other.
    var latePerMille: Int64 = 0
    var lateMilliseconds: Int64 = 0
    /// Answers that do not come back.
    var lostResponsesPerMille: Int64 = 0
    /// Requests after which the connection is lost.
    var cutsPerMille: Int64 = 0
    /// Until this time APNs resets every stream, whether or not it has processed the request.
    var resetsUntil: Int64 = 0
    /// Until this time no node can reach APNs.
    var outageUntil: Int64 = 0
    /// Until when each single node cannot reach APNs, by node index.
    var outageOfNodeUntil: [Int: Int64] = [:]

    func isReached(by node: Int, at time: Int64) -> Bool {
        outageUntil <= time && outageOfNodeUntil[node] ?? 0 <= time
    }

    mutating func latency(_ dice: inout Dice) -> Int64 {
        dice.within(latencyMilliseconds) + (dice.chance(perMille: latePerMille) ? dice.below(lateMilliseconds) : 0)
    }
}
