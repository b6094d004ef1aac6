import CarillonClient
import CarillonOverview
import CarillonTerminal
import Codes
import LiveActivity
import Loops
import Wire

/// Sends a placement request, follows the resulting moves and prints the outcome.
struct PlacementSession {
    /// What a command waits for.
    enum Goal {
        case drained([String])
        /// No move is possible now.
        case idle
        /// Every node that should have shards has its share.
        case balanced
    }

    private static let pollMilliseconds: Int32 = 250
    /// The interval between progress lines when standard error is not a terminal.
    private static let logMilliseconds: Int64 = 5000

    private let console: Console
    private let client: CarillonProducer
    private let isDryRun: Bool
    private let withinMilliseconds: Int64

    init(_ program: Program, _ invocation: Invocation) throws(Fault) {
        if invocation.flag("wait"), invocation.flag("no-wait") {
            throw Fault(.badOptionValue, "cannot be combined with --wait", at: "--no-wait")
        }
        console = program.console
        client = try program.client(invocation)
        isDryRun = invocation.flag("dry-run")
        withinMilliseconds = invocation.milliseconds("within") ?? 0
    }

    func status() throws(Fault) -> PlacementView { try send(PlacementRequest(.status)) }

    @discardableResult
    func run(_ action: PlacementRequest.Action, nodes: [String] = [], weight: UInt16? = nil, until goal: Goal?)
        throws(Fault) -> PlacementView
    {
        var view = try send(PlacementRequest(action, nodes: nodes, weight: weight, isDryRun: isDryRun))
        defer {
            if console.format != .json { console.write(view.summary.map { Printable.text($0) + "\n" }.joined() + "\n") }
            console.show(view.table, json: view.json)
        }
        if let goal, !isDryRun { try wait(for: goal, &view) }
        return view
    }

    private func send(_ request: PlacementRequest) throws(Fault) -> PlacementView {
        let bytes: [UInt8] = try Waiting.value { [client] () throws(Refusal) in
            try await client.requestDocument { sequence in
                var request: PlacementRequest = request
                request.sequence = sequence
                return .placement(request)
            }
        }
        return PlacementView(json: try NodeResponse.read(bytes).get())
    }

    private func wait(for goal: Goal, _ view: inout PlacementView) throws(Fault) {
        let start = Clock.bootMilliseconds()
        var bar = ProgressLine("Moving shards", isTerminal: console.diagnosticsAreTerminal, at: start)
        defer { Descriptor.writeAll(2, bar.finish() ?? "") }
        var total = 0
        var loggedAt = start
        while try !isReached(goal, view) {
            let now = Clock.bootMilliseconds()
            guard !view.isPaused else { throw Fault(.movesUnfinished, "rebalancing is paused") }
            guard now - start < withinMilliseconds else {
                let reasons = ["--within has elapsed with \(view.remaining) shards left to move"] + view.obstacles
                throw Fault(.movesUnfinished, reasons.joined(separator: "; "))
            }
            total = max(total, view.remaining)
            Descriptor.writeAll(2, bar.update(done: total - view.remaining, total: total, at: now) ?? "")
            if now - loggedAt >= Self.logMilliseconds, !console.diagnosticsAreTerminal || !view.obstacles.isEmpty {
                loggedAt = now
                console.say((bar.finish() ?? "") + Printable.text(view.summary.joined(separator: " ")))
            }
            Waiting.pause(milliseconds: Self.pollMilliseconds)
            do { view = try status() } catch {
                // The moves outlast an election or a broken connection.
                guard error.code.retryable else { throw error }
                Descriptor.writeAll(2, bar.finish() ?? "")
                console.warn(error)
            }
        }
    }

    private func isReached(_ goal: Goal, _ view: PlacementView) throws(Fault) -> Bool {
        switch goal {
        case .idle: return view.remaining == 0 || view.isPaused
        case .balanced: return view.remaining == 0 && view.obstacles.isEmpty
        case .drained(let names):
            let nodes = view.nodes.filter { names.contains($0.name) }
            if let resumed = nodes.first(where: { !$0.isDrained }) {
                throw Fault(.movesUnfinished, "the drain was canceled by carillon node resume \(resumed.name)")
            }
            return nodes.allSatisfy { $0.state == "drained" }
        }
    }
}
