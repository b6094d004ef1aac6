import CarillonActivityTypes
internal import CarillonCluster
internal import LiveActivity
internal import Wire

/// Runs the current `NemesisPlan`, and provides the helpers that all plans share.
extension World {
    /// The interval between two steps of a plan, in milliseconds.
    private static var planMilliseconds: Int64 { 200 }

    var hasPlan: Bool { scheme.plan != .none && !isHealed }

    mutating func beginPlan() {
        guard scheme.plan != .none else { return }
        agenda.plan(.scheme, at: 5_000)
    }

    /// Runs one step of the plan and schedules the next.
    mutating func plot() {
        guard hasPlan else { return }
        plan(.scheme, after: Self.planMilliseconds)
        switch scheme.plan {
        case .votes: plotVotes()
        case .tails: plotTails()
        case .voters: plotVoters()
        case .fence: plotFence()
        case .moves: plotMoves()
        case .gaps: plotGaps()
        case .drains: plotDrains()
        case .losses: plotLosses()
        case .clocks: plotClocks()
        case .disks: plotDisks()
        case .volumes: plotVolumes()
        case .links: plotLinks()
        case .strain: plotStrain()
        case .echoes: plotEchoes()
        case .tokens:
            plotTokens()
            plotMovedTokens()
        case .fallbacks: plotFallbacks()
        case .audiences: plotAudiences()
        case .limits: plotShortage()
        case .none, .budgets, .times, .expiry, .pairs, .memory, .followers, .renewal, .lifecycle, .erasure, .transfer,
            .futures, .polling, .channels:
            break
        }
    }

    /// Shows the plan a control message that is about to be sent.
    mutating func overhear(_ message: ControlMessage, from node: Int, to target: Int) {
        guard hasPlan, case .consensus(let message) = message else { return }
        switch scheme.plan {
        case .votes: overhearVotes(message, from: node, to: target)
        case .voters: overhearVoters(message, from: node)
        case .moves: overhearMoves(message, from: node)
        default: break
        }
    }

    /// Shows the plan a replication message that is about to be sent. Returns false if the plan drops it.
    mutating func overhear(_ message: ReplicationMessage, from node: Int, to target: Int) -> Bool {
        guard hasPlan else { return true }
        switch scheme.plan {
        case .fence: overhearFence(message, from: node, to: target)
        case .gaps: return overhearGaps(message, from: node, to: target)
        default: break
        }
        return true
    }

    /// Tells the plan that a node has become the leader.
    mutating func overhearElection(of node: Int) {
        if hasPlan, scheme.plan == .tails { chainElections(node) }
    }

    // MARK: Helpers

    /// The node that leads the newest term.
    var leader: SimulatedNode? { nodes.filter { $0.isUp && $0.core.isLeader }.max { $0.core.term < $1.core.term } }

    func node(withID id: NodeID) -> SimulatedNode? { nodes.first { $0.id == id } }

    func nodeIndex(of id: NodeID) -> Int? { node(withID: id)?.index }

    /// Both directions between a node and some others.
    func links(_ node: Int, _ others: [Int]) -> [(Int, Int)] {
        others.filter { $0 != node }.flatMap { [(node, $0), ($0, node)] }
    }

    /// Whether the plan may start a new fault. If so, further ones are blocked for `restMilliseconds`.
    mutating func claimTurn(restMilliseconds: Int64) -> Bool {
        guard time >= scheme.restsUntil, nodes.allSatisfy(\.isUp), leader != nil else { return false }
        scheme.restsUntil = time + restMilliseconds
        return true
    }

    /// Sends `count` requests to create or delete channels to a node, to grow the log.
    mutating func churnChannels(_ node: Int, _ count: Int) {
        for _ in 0..<count {
            scheme.channels += 1
            let isNew = !scheme.dice.chance(perMille: 300)
            let number = isNew ? scheme.channels : scheme.dice.below(scheme.channels)
            guard let key = Key(app: Seat.apps[0], kind: .channel, name: "churn\(number)") else { continue }
            let origin = UInt64.max - UInt64(scheme.channels)
            post(
                .input(
                    .channel(
                        isNew
                            ? .create(origin: origin, app: 0, key: key, policy: .none)
                            : .delete(origin: origin, app: 0, key: key))), to: nodes[node])
        }
    }
}
