internal import CarillonAPI
internal import CarillonAPNsSimulator
internal import CarillonClient
internal import CarillonOverview
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops
internal import Wire

/// Kills the owner of the match in the middle of the second innings, watches the failover, and restarts the
/// killed node.
final class DemoFailover {
    private enum State {
        case waiting
        /// Killed, and nobody serves the channel yet.
        case orphaned
        /// Somebody else serves it.
        case served
        /// The killed node was started again.
        case restarted
    }

    /// For how long the killed node stays away after the failover.
    private static let restMilliseconds: Int64 = 3000
    /// Between two questions to the nodes.
    private static let askMilliseconds: Int64 = 50

    private let cluster: DemoCluster
    private let connections: NodeConnections
    private let control: SimulatorControl
    private let channelID: String
    private let target: Target
    private let screen: Screen
    private var state = State.waiting
    private var victim = ""
    private var killedAt: Int64 = 0
    private var askedAt: Int64 = 0
    private var servedAt: Int64?
    private var acceptedBefore = 0
    /// Milliseconds from the kill to the next update that APNs took for the channel.
    private(set) var gapMilliseconds: Int64?
    /// The name of the node that took over.
    private(set) var successor = ""

    init(
        _ cluster: DemoCluster, _ control: SimulatorControl, channelID: String, target: Target, _ screen: Screen
    ) throws(Fault) {
        (self.cluster, self.control, self.channelID) = (cluster, control, channelID)
        (self.target, self.screen) = (target, screen)
        connections = try cluster.connections()
    }

    /// Whether a node was killed and somebody else went on with its channel.
    var didFailOver: Bool { !successor.isEmpty && gapMilliseconds != nil }
    /// Whether there was a kill.
    var hasKilled: Bool { !victim.isEmpty }

    /// Kills the match's current owner.
    func strike() throws(Fault) {
        guard case .waiting = state else { return }
        guard let owner = owner()?.name else {
            screen.printLine("Skipping the failover: no node reported the match's owner.")
            return
        }
        acceptedBefore = try control.channel(channelID).accepted
        victim = owner
        killedAt = Clock.bootMilliseconds()
        try cluster.kill(owner)
        state = .orphaned
        screen.printLine("Killed \(owner), the owner of \(target.name), with SIGKILL.")
    }

    /// Follows the failover and restarts the killed node when that is due. Cheap enough to call often.
    func watch() throws(Fault) {
        guard hasKilled else { return }
        let now = Clock.bootMilliseconds()
        if gapMilliseconds == nil, try control.channel(channelID).accepted > acceptedBefore {
            gapMilliseconds = now - killedAt
            screen.printLine("APNs accepted the next update \(seconds(now - killedAt)) after the kill.")
        }
        switch state {
        case .waiting, .restarted: break
        case .orphaned:
            guard now - askedAt >= Self.askMilliseconds else { return }
            askedAt = now
            guard let owner = owner(), owner.name != victim, owner.isActive else { return }
            (state, successor, servedAt) = (.served, owner.name, Clock.bootMilliseconds())
            screen.printLine(
                "\(owner.name) took over \(seconds(Clock.bootMilliseconds() - killedAt)) after the kill "
                    + "(epoch \(owner.epoch)).")
        case .served:
            guard let servedAt, gapMilliseconds != nil, now - servedAt >= Self.restMilliseconds else { return }
            try restart()
        }
    }

    /// Brings the killed node back, at the latest when the match is over.
    func restart() throws(Fault) {
        guard hasKilled, state != .restarted else { return }
        state = .restarted
        try cluster.start(victim)
        screen.printLine("Restarted \(victim). It will catch up and take back its share of the shards.")
    }

    /// Waits for a healthy cluster; returns the reasons why it is not healthy if time runs out.
    func waitForHealth(withinMilliseconds limit: Int64) -> [String] {
        let deadline = Clock.bootMilliseconds() + limit
        while true {
            let health = ClusterHealth(connections.ask(.status))
            if health.isHealthy || Clock.bootMilliseconds() >= deadline { return health.reasons }
            Waiting.pause(milliseconds: 200)
        }
    }

    func close() { connections.close() }

    private func owner() -> (name: String, epoch: Int64, isActive: Bool)? {
        let responses = connections.ask(.shards(of: target), except: hasKilled && state != .restarted ? [victim] : [])
        guard let view = ShardView(responses, responses.compactMap(\.document)), let key = view.key else { return nil }
        return (key.owner, key.epoch, key.state == "active")
    }

    private func seconds(_ milliseconds: Int64) -> String { Humanised.duration(milliseconds: milliseconds) }
}
