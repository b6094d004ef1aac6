internal import CarillonAPI
internal import CarillonAPNsSimulator
internal import CarillonOverview
internal import CarillonSimulatedAPNs
internal import CarillonTelemetry
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops
internal import Wire

/// Reads the state of the running match for the screen. On a pipe, it prints a line every few seconds.
final class DemoView {
    private let output: DemoOutput
    private let control: SimulatorControl
    private let channelID: String
    private let commentary: Commentary
    private let watch: NodeWatch
    private let failover: DemoFailover
    private var scene: DemoScene
    private var drawnAt: Int64 = 0
    private var loggedAt: Int64 = -10_000

    init(
        _ output: DemoOutput, _ scene: DemoScene, _ control: SimulatorControl, channelID: String,
        _ commentary: Commentary, _ watch: NodeWatch, _ failover: DemoFailover
    ) {
        self.output = output
        self.scene = scene
        self.control = control
        self.channelID = channelID
        self.commentary = commentary
        self.watch = watch
        self.failover = failover
    }

    /// Moves the match's clock, and prints the plain line when it is time again.
    func advance(to elapsed: Int64, isOnBreak: Bool) throws(Fault) {
        if isOnBreak != scene.isOnBreak {
            scene.isOnBreak = isOnBreak
            drawnAt = 0
        }
        scene.progress = Double(elapsed) / Double(scene.seconds * 1000)
        guard !output.isLive, elapsed - loggedAt >= 5000 else { return }
        loggedAt = elapsed
        output.log(line(try control.channel(channelID), elapsed))
    }

    /// The newest ball that a phone on the channel shows.
    func ballOnChannel() throws(Fault) -> Int {
        try control.channel(channelID).shown.newestState.map { DemoScene.Card(state: $0).ball } ?? 0
    }

    /// Draws when it is time again.
    func refresh(_ board: Scoreboard) throws(Fault) {
        if Clock.bootMilliseconds() - drawnAt >= 250 { try draw(board) }
    }

    /// Waits until the devices that are online show the end, or time is over: the checks judge it.
    func settle(_ board: Scoreboard) throws(Fault) {
        let wanted = Condition(.everything, .field(name: "ball", value: .integer(Int64(board.ball))))
        do throws(Fault) {
            try control.wait(wanted, timeoutMilliseconds: 10_000)
        } catch {
            guard error.code == .simulatorWait else { throw error }
        }
        // The console ends with the demo.
        scene.progress = 1
        scene.console = nil
        try draw(board)
    }

    private func draw(_ board: Scoreboard) throws(Fault) {
        guard output.isLive else { return }
        let shown: SimulatorState.Shown = try control.channel(channelID).shown
        let card: DemoScene.Card = shown.newestState.map { DemoScene.Card(state: $0) } ?? DemoScene.Card()
        scene.fans = DemoScene.Fans(
            card: card, online: shown.online, withCard: shown.currentOnline,
            behindMilliseconds: commentary.ageMilliseconds(ofBall: card.ball + 1))
        scene.board = board
        scene.owner = failover.owner
        scene.outage = failover.outage
        scene.responding = watch.responding
        scene.isHealthy = watch.health.isHealthy
        output.draw(scene)
        drawnAt = Clock.bootMilliseconds()
    }

    private func line(_ channel: SimulatorState.Channel, _ elapsed: Int64) -> String {
        let ledger = commentary.state
        let node = watch.state
        let score: String = channel.shown.newestState.map { DemoScene.Card(state: $0).score } ?? "—"
        return "\(TextWidth.padded("\(elapsed / 1000) s", to: 5, right: true))  "
            + TextWidth.padded(score, to: 20)
            + "published \(ledger.published), acknowledged \(ledger.acknowledged), "
            + "conflated \(node.sum(\.admit[.conflated])), sent \(node.sum(\.settle.metrics[.reports])), "
            + "devices up to date \(channel.shown.currentOnline) of \(channel.shown.online), "
            + "ack p50 \(Humanized.duration(nanoseconds: ledger.ackNanoseconds.percentile(0.5)))"
    }
}
