/// Limits the requests that one listener reads in a turn, by count and by time.
struct IngestBudget {
    private let limits: TurnLimits
    private let deadline: Int64
    private(set) var spent: Int = 0

    init(_ limits: TurnLimits, nanoseconds: Int64) {
        self.limits = limits
        deadline = nanoseconds + limits.requestNanoseconds
    }

    /// Whether the clocks are due to be checked.
    var isBetweenSteps: Bool { spent % limits.requestsPerStep == 0 }
    var isLargeBatch: Bool { spent >= limits.largeBatch }

    func hasRoom(nanoseconds: @autoclosure () -> Int64) -> Bool {
        spent < limits.requestsMax && (!isBetweenSteps || nanoseconds() < deadline)
    }

    mutating func spend(_ cost: Int) { spent += cost }
}
