import CarillonOverview
import CarillonTerminal
import Codes
import LiveActivity
import Loops
import Wire

/// Asks again and again, shows what changed, and ends when the cluster is healthy or the time is over.
final class StatusWatch {
    private static let pauseMilliseconds: Int32 = 200
    /// How long a node may take to answer while it is watched.
    static let patienceMilliseconds: Int64 = 700

    private let console: Console
    private let connections: NodeConnections
    private let watches: Bool
    private let endsWhenHealthy: Bool
    private let toStop: String?
    private let zone: String?
    /// The nodes that the configuration has in `zone`. The operator will stop these, whatever zone they run with.
    private let inZone: [String]
    private let withinMilliseconds: Int64
    private let screen: Screen
    private var shown = ""
    /// Consecutive healthy polls without a switching shard that are required, since rebalancing has brief gaps.
    private static let pollsMin = 5
    private var looks = 0
    /// How long a wait stays silent, and the least time between two lines about it.
    private static let quietMilliseconds: Int64 = 3_000
    private var lastSaid: (obstacle: String, at: Int64) = ("", Clock.bootMilliseconds())

    init(_ program: Program, _ invocation: Invocation, _ connections: NodeConnections, inZone: [String]) {
        self.inZone = inZone
        console = program.console
        self.connections = connections
        watches = invocation.flag("watch")
        toStop = invocation.text("may-stop")
        zone = invocation.text("may-stop-zone")
        endsWhenHealthy = invocation.flag("exit-when-healthy") || toStop ?? zone != nil
        withinMilliseconds = invocation.milliseconds("within") ?? 60_000
        screen = Screen(plain: console.format == .json, environment: program.environment)
    }

    func run() throws(Fault) -> ExitStatus {
        defer { screen.close() }
        let deadline = Clock.bootMilliseconds() + withinMilliseconds
        while true {
            // The first sign of trouble is shown without waiting for a second opinion.
            let responses = looks > 0 ? connections.ask(.status) : connections.askStatus()
            let text = ClusterText(responses)
            let isWell: Bool = isAwaited(text)
            looks = isWell && !text.health.rebalance.isSwitching ? looks + 1 : 0
            // No waiting makes the only node safe to stop.
            let givesUp = toStop ?? zone != nil && text.isSingle || Clock.bootMilliseconds() >= deadline
            let isOver = endsWhenHealthy && (looks >= Self.pollsMin || givesUp)
            if watches || isOver { show(text) }
            if isOver {
                _ = try responses.documents()
                if let toStop, !isWell { console.say(Printable.text(text.refusal(toStop: toStop))) }
                if let zone, !isWell { console.say(Printable.text(text.refusal(toStopZone: zone, of: inZone))) }
                if zone != nil, isWell { console.say("Safe to stop together: \(inZone.joined(separator: ", ")).") }
                return isWell ? .success : .unhealthy
            }
            if !watches, !isWell { sayWhatIsAwaited(text) }
            Waiting.pause(milliseconds: Self.pauseMilliseconds)
        }
    }

    private func sayWhatIsAwaited(_ text: ClusterText) {
        let now: Int64 = Clock.bootMilliseconds()
        let problem: String? = text.health.conditions.first(where: \.code.isUnhealthy)?.text
        let obstacle: String =
            toStop.map(text.refusal(toStop:)) ?? zone.map { text.refusal(toStopZone: $0, of: inZone) }
            ?? problem ?? "the cluster is not healthy"
        guard now - lastSaid.at >= Self.quietMilliseconds, obstacle != lastSaid.obstacle else { return }
        lastSaid = (obstacle, now)
        console.say("Waiting: " + Printable.text(obstacle))
    }

    private func isAwaited(_ text: ClusterText) -> Bool {
        if let toStop { return text.mayStop(toStop) }
        if let zone { return text.mayStop(zone: zone, of: inZone) }
        return text.health.isHealthy
    }

    /// On a terminal the picture is drawn anew, elsewhere only changes are printed.
    private func show(_ text: ClusterText) {
        if console.format == .json {
            console.write(text.json.line + "\n")
        } else if screen.isLive && watches {
            let width: Int = screen.terminalSize.columns - 1
            screen.draw(text.lines(fitting: width, wide: console.format == .wide, painter: console.painter))
        } else {
            let picture = text.summary(toStop: toStop.map { [$0] } ?? inZone).joined(separator: "\n")
            guard picture != shown else { return }
            shown = picture
            console.write(Printable.lines(picture) + "\n")
        }
    }
}

extension Printable {
    /// Several lines, each safe for a terminal.
    fileprivate static func lines(_ text: String) -> String {
        text.split(separator: "\n").map { Self.text(String($0)) }.joined(separator: "\n")
    }
}
