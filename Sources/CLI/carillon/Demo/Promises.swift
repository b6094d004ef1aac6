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
        self.control = control
        self.crowd = crowd
        self.commentary = commentary
        self.board = board
        self.wickets = wickets
    }

    /// Judges every promise and says so, a line each.
    func check(_ output: DemoOutput, _ failover: DemoFailover) throws(Fault) -> Bool {
        let final = try reached(.field(name: "ball", value: .integer(Int64(board.ball))))
        let ended = try reached(.ended)
        let androidProblem: String? = try crowd.android?.problem(finalBall: board.ball)
        let state = try control.state()
        let ledger = commentary.state
        let lost = try lostEvent(ledger)
        let startProblem: String? = try crowd.startProblem()
        let devices = "\(state.devicesOnline) of \(state.devices) devices are online"
        output.printLine("")
        output.printLine("\(board.line). \(board.result).")
        output.printLine(
            "\(ledger.published) events published, \(ledger.acknowledged) acknowledged, "
                + "\(state.counter("accepted")) requests accepted by APNs, \(state.counter("delivered")) deliveries, "
                + "\(state.counter("rings")) alerts for the start and \(wickets) wickets.")
        let verdicts =
            [
                verdict(
                    output, startProblem == nil, "there was one start per device, including late followers",
                    startProblem ?? ""),
                verdict(
                    output, final == nil && ended == nil,
                    "every online device shows the final score and has ended (\(devices))",
                    [final.map { "the score on " + $0 }, ended.map { "ended on " + $0 }].compactMap { $0 }
                        .joined(separator: ", ")),
                verdict(
                    output, state.counter("went_back") == 0, "no device reverted to an older state",
                    state.counter("went_back")),
                verdict(output, lost == nil, "no acknowledged event was lost", lost ?? ""),
                verdict(
                    output, state.counter("rang_twice") == 0, "no alert was duplicated", state.counter("rang_twice")),
                verdict(
                    output, ledger.refused.isEmpty,
                    "no event was rejected" + (ledger.overtaken > 0 ? ", \(ledger.overtaken) were superseded" : ""),
                    ledger.refused.first ?? ""),
                verdict(
                    output, state.counter("decode_failures") == 0, "every device decoded every state",
                    state.counter("decode_failures")),
            ] + android(output, problem: androidProblem) + losses(output, failover)
        return !verdicts.contains(false)
    }

    private func android(_ output: DemoOutput, problem: String?) -> [Bool] {
        guard let count = crowd.android?.count else { return [] }
        let promise: String = "all \(count) Android phones show the final score, have ended and had no alert twice"
        return [verdict(output, problem == nil, promise, problem ?? "")]
    }

    /// What must be true when a node was killed on the way.
    private func losses(_ output: DemoOutput, _ failover: DemoFailover) -> [Bool] {
        guard let outage = failover.outage else { return [] }
        let gap = outage.gapMilliseconds.map { Humanized.duration(milliseconds: $0) } ?? "never"
        let reasons = failover.waitForHealth(withinMilliseconds: 60_000)
        return [
            verdict(
                output, outage.isOver,
                "the match failed over to \(outage.successor?.name ?? "") (time to the next update: \(gap))"),
            verdict(
                output, reasons.isEmpty, "the killed node rejoined and the cluster is healthy",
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
        let commentary = commentary
        let last = ledger.lastAcknowledged
        let outcome = try Waiting.value { () async throws(Refusal) in try await commentary.finalOutcome(ball: last) }
        guard last != board.ball || outcome != .apnsAccepted else { return nil }
        return "ball \(last) of \(board.ball), \(outcome.rawValue)"
    }

    private func verdict(_ output: DemoOutput, _ holds: Bool, _ promise: String, _ count: Int) -> Bool {
        verdict(output, holds, promise, "\(count)")
    }

    private func verdict(_ output: DemoOutput, _ holds: Bool, _ promise: String, _ condition: String = "") -> Bool {
        output.printCheck(holds || condition.isEmpty ? promise : "\(promise): \(condition)", holds: holds)
        return holds
    }
}
