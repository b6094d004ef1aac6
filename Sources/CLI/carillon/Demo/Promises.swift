internal import CarillonAPNsSimulator
internal import CarillonClient
internal import CarillonSimulatedAPNs
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// Checks the promises at the end of the demo against what the simulated devices saw.
struct Promises {
    private let control: SimulatorControl
    private let crowd: Crowd
    private let commentary: Commentary
    private let board: Scoreboard
    private let wickets: Int

    init(_ control: SimulatorControl, _ crowd: Crowd, _ commentary: Commentary, _ board: Scoreboard, wickets: Int) {
        (self.control, self.crowd, self.commentary) = (control, crowd, commentary)
        (self.board, self.wickets) = (board, wickets)
    }

    /// Judges every promise and says so, a line each.
    func check(_ screen: Screen, _ failover: DemoFailover) throws(Fault) -> Bool {
        let final = try reached(.field(name: "ball", value: .integer(Int64(board.ball))))
        let ended = try reached(.ended)
        let androidProblem: String? = try crowd.android?.problem(finalBall: board.ball)
        let state = try control.state()
        let ledger = commentary.state
        let lost = try lostEvent(ledger)
        let startProblem: String? = try crowd.startProblem()
        let devices = "\(state.devicesOnline) of \(state.devices) devices are online"
        screen.printLine("")
        screen.printLine("\(board.line). \(board.result).")
        screen.printLine(
            "\(ledger.published) events published, \(ledger.acknowledged) acknowledged, "
                + "\(state.counter("accepted")) requests accepted by APNs, \(state.counter("delivered")) deliveries, "
                + "\(state.counter("rings")) alerts for the start, \(wickets) wickets and the result.")
        let verdicts =
            [
                verdict(
                    screen, startProblem == nil, "there was one start per device, including late followers",
                    startProblem ?? ""),
                verdict(
                    screen, final == nil && ended == nil,
                    "every online device shows the final score and has ended (\(devices))",
                    [final.map { "the score on " + $0 }, ended.map { "ended on " + $0 }].compactMap { $0 }
                        .joined(separator: ", ")),
                verdict(
                    screen, state.counter("went_back") == 0, "no device reverted to an older state",
                    state.counter("went_back")),
                verdict(screen, lost == nil, "no acknowledged event was lost", lost ?? ""),
                verdict(
                    screen, state.counter("rang_twice") == 0, "no alert was duplicated", state.counter("rang_twice")),
                verdict(
                    screen, ledger.refused.isEmpty,
                    "no event was rejected" + (ledger.overtaken > 0 ? ", \(ledger.overtaken) were superseded" : ""),
                    ledger.refused.first ?? ""),
                verdict(
                    screen, state.counter("decode_failures") == 0, "every device decoded every state",
                    state.counter("decode_failures")),
            ] + android(screen, problem: androidProblem) + losses(screen, failover)
        return !verdicts.contains(false)
    }

    private func android(_ screen: Screen, problem: String?) -> [Bool] {
        guard let count = crowd.android?.count else { return [] }
        let promise: String = "all \(count) Android phones show the final score, have ended and had no alert twice"
        return [verdict(screen, problem == nil, promise, problem ?? "")]
    }

    /// What must be true when a node was killed on the way.
    private func losses(_ screen: Screen, _ failover: DemoFailover) -> [Bool] {
        guard failover.hasKilled else { return [] }
        let gap = failover.gapMilliseconds.map { Humanised.duration(milliseconds: $0) } ?? "never"
        let reasons = failover.waitForHealth(withinMilliseconds: 60_000)
        return [
            verdict(
                screen, failover.didFailOver,
                "the match failed over to \(failover.successor) (time to the next update: \(gap))"),
            verdict(
                screen, reasons.isEmpty, "the killed node rejoined and the cluster is healthy",
                reasons.joined(separator: "; ")),
        ]
    }

    /// Nil when all devices meet the demand in time; otherwise a text that says how many do.
    private func reached(_ demand: Condition.Demand) throws(Fault) -> String? {
        do throws(Fault) {
            try control.wait(Condition(.everything, demand), timeoutMilliseconds: 5000)
            return nil
        } catch {
            guard error.code == .simulatorWait else { throw error }
            return error.detail
        }
    }

    /// Describes the loss if the last event was not acknowledged or did not reach APNs.
    private func lostEvent(_ ledger: Commentary.Ledger) throws(Fault) -> String? {
        let (commentary, last) = (commentary, ledger.lastAcknowledged)
        let outcome = try Waiting.value { () async throws(Refusal) in try await commentary.finalOutcome(ball: last) }
        guard last != board.ball || outcome != .apnsAccepted else { return nil }
        return "ball \(last) of \(board.ball), \(outcome.rawValue)"
    }

    private func verdict(_ screen: Screen, _ holds: Bool, _ promise: String, _ count: Int) -> Bool {
        verdict(screen, holds, promise, "\(count)")
    }

    private func verdict(_ screen: Screen, _ holds: Bool, _ promise: String, _ condition: String = "") -> Bool {
        screen.printLine(
            holds ? "  PASS  \(promise)" : "  FAIL  \(promise)\(condition.isEmpty ? "" : ": " + condition)")
        return holds
    }
}
