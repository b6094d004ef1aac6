internal import Wire

/// Checks I23 from messages alone: computes an upper bound, in world time, for the end of each node's lease.
struct LeaseChecks: Sendable {
    /// Allowance for the drift of two clocks, in thousandths.
    private static let slackPerMille: Int64 = 25
    /// How long a leader may still grant itself leases after its last reply from a majority, in milliseconds.
    private static let quorumMilliseconds: Int64 = 1_500

    private let nodes: Int
    private var asked: [[UInt64: Int64]]
    private var granted: [Int64]
    /// When each node last heard from each follower.
    private var heard: [[Int64]]
    /// When each node was last asked for a lease by each other one.
    private var askedBy: [[Int64]]
    private var longest: Int64 = 3_000

    init(nodes: Int) {
        self.nodes = nodes
        asked = [[UInt64: Int64]](repeating: [:], count: nodes)
        granted = [Int64](repeating: .min / 2, count: nodes)
        heard = [[Int64]](repeating: [Int64](repeating: .min / 2, count: nodes), count: nodes)
        askedBy = heard
    }

    /// A new run has no lease.
    mutating func started(_ node: Int) {
        asked[node] = [:]
        granted[node] = .min / 2
        heard[node] = [Int64](repeating: .min / 2, count: nodes)
    }

    /// A node sends a request for a lease.
    mutating func asks(_ node: Int, _ request: UInt64, at time: Int64) {
        if asked[node].count > 256 { asked[node] = asked[node].filter { $0.value > time - 20_000 } }
        asked[node][request] = max(asked[node][request] ?? time, time)
    }

    /// Whether the node's current run sent this lease request.
    func hasAsked(_ node: Int, _ request: UInt64) -> Bool { asked[node][request] != nil }

    /// Whether the latest lease request from `other` has reached `node` within this time.
    func asked(_ node: Int, by other: Int, from start: Int64, until end: Int64) -> Bool {
        askedBy[node][other] >= start && askedBy[node][other] < end
    }

    /// `node` has read the request of one that was no member yet, and so has not noted its clock.
    mutating func discountRequest(to node: Int, by other: Int) { askedBy[node][other] = .min / 2 }

    mutating func arrived(_ message: ControlMessage, from: Int, to node: Int, at time: Int64) {
        switch message {
        case .coordination(.lease(let request, _, let milliseconds, _, _)):
            guard let sent = asked[node][request] else { return }
            longest = max(longest, Int64(milliseconds))
            granted[node] = max(granted[node], sent + stretched(Int64(milliseconds)))
        case .coordination(.leaseRequest): askedBy[node][from] = time
        case .consensus(.appended(_, _, false, _, _)): heard[node][from] = time
        default: break
        }
    }

    private func stretched(_ milliseconds: Int64) -> Int64 {
        milliseconds + milliseconds * Self.slackPerMille / 1000 + 2
    }

    /// Milliseconds since the latest possible end of a node's lease; nil if it may still hold one. `voters` is the
    /// number of voters known to the node, which falls when a voter leaves for good.
    func excess(_ node: Int, voters: Int, at time: Int64) -> Int64? {
        guard nodes > 1, voters != 1, time > granted[node] else { return nil }
        // A leader grants its own lease, which needs recent replies from enough followers to form a majority.
        let recent = heard[node].sorted(by: >)
        let quorum = recent[max(0, min(nodes, voters) / 2 - 1)]
        let own = quorum + stretched(Self.quorumMilliseconds + longest)
        return time > own ? time - max(own, granted[node]) : nil
    }
}
