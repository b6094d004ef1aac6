internal import CarillonAPNsSimulator
internal import CarillonOverview
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops
internal import Wire

/// Kills the owner of the match in the middle of the second innings, watches the failover, and restarts the
/// killed node.
final class DemoFailover {
    private let cluster: DemoCluster
    private let connections: NodeConnections
    private let control: SimulatorControl
    private let channelID: String
    private let commentary: Commentary
    private let owners: OwnerWatch
    private let output: DemoOutput
    private var acceptedBefore: Int = 0
    /// Nil before the kill.
    private(set) var outage: Outage?

    init(
        _ cluster: DemoCluster, _ control: SimulatorControl, channelID: String, _ commentary: Commentary,
        _ output: DemoOutput
    ) throws(Fault) {
        self.cluster = cluster
        self.control = control
        self.channelID = channelID
        self.commentary = commentary
        self.output = output
        connections = try cluster.connections()
        owners = try OwnerWatch(cluster, commentary)
        owners.start()
    }

    /// The match's last known owner.
    var owner: String? { owners.owner?.name }

    /// Kills the match's current owner; false if that has to wait.
    func strike(isHealthy: Bool, waitedMilliseconds: Int64) throws(Fault) -> Bool {
        let victim: String? = try KillPolicy.victim(
            isHealthy: isHealthy, waitedMilliseconds: waitedMilliseconds, owner: owners.askForOwner)
        guard let victim else { return false }
        outage = Outage(victim: victim, epoch: commentary.state.epoch?.number ?? 0, killedAt: Clock.bootMilliseconds())
        owners.avoid(victim)
        try cluster.kill(victim)
        if !cluster.killsAtOnce { awaitSilence(of: victim) }
        // Read after the kill, so that the victim's last update does not count as its successor's first.
        acceptedBefore = try control.channel(channelID).accepted
        output.log("Killed \(victim), the owner of \(commentary.activity.name), with SIGKILL.")
        return true
    }

    /// Follows the failover and restarts the killed node when that is due. Cheap enough to call often.
    func watch() throws(Fault) {
        guard var seen = outage else { return }
        if !seen.isOver {
            let hasNewUpdate: Bool = try control.channel(channelID).accepted > acceptedBefore
            seen.observe(owner: owners.owner, hasNewUpdate: hasNewUpdate, now: Clock.bootMilliseconds())
            outage = seen
            logIfOver(seen)
        }
        if seen.isRestartDue(now: Clock.bootMilliseconds()) { try restart() }
    }

    /// Brings the killed node back, at the latest when the match is over.
    func restart() throws(Fault) {
        guard let seen = outage, !seen.isRestarted else { return }
        outage?.recordRestart()
        try cluster.start(seen.victim)
        output.log("Restarted \(seen.victim). It will catch up and take back its share of the shards.")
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

    func close() {
        owners.stop()
        connections.close()
    }

    /// Waits until an order to kill has taken effect, so that the victim does not finish the match.
    private func awaitSilence(of victim: String) {
        let deadline: Int64 = Clock.bootMilliseconds() + 20_000
        let others: [String] = cluster.nodes.filter { $0 != victim }
        while Clock.bootMilliseconds() < deadline, connections.ask(.status, except: others).first?.document != nil {
            Waiting.pause(milliseconds: 100)
        }
    }

    private func logIfOver(_ outage: Outage) {
        guard let successor = outage.successor, let gap = outage.gapMilliseconds else { return }
        // A new owner may push before its first ack. That dates the failover, unless the victim may still have run.
        let firstAck: Int64 = successor.since - outage.killedAt
        let time: String = Humanized.duration(milliseconds: cluster.killsAtOnce ? min(firstAck, gap) : firstAck)
        output.log("\(successor.name) took over \(time) after the kill (epoch \(successor.epoch)).")
        output.log("APNs accepted the next update \(Humanized.duration(milliseconds: gap)) after the kill.")
    }
}
