internal import CarillonAPI
internal import CarillonClient
internal import CarillonImport
internal import CarillonOverview
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops
internal import Wire

/// `carillon shard recover`: accepts that copies which do not come back are lost.
enum ShardRecoverCommand {
    static let command = Command(
        "shard recover", "Recover stuck shards from their remaining replicas.",
        details: """
            A shard is stuck when too few of its replicas are online. If the others are permanently lost, this command \
            resumes from the most recent remaining replica, or with an empty shard if there is none. Acknowledged \
            events may be lost, and a node that returns later discards its replica. Other shards are not affected. \
            Without --accept-loss, the command only shows what may be lost.

            Scheduled starts, scheduled events and timeline entries that are not due yet are kept. The command names \
            those that fell due in the meantime, which are not sent.

            If the state of some shards is still unknown, as after a restart, it first waits for up to half of \
            --within. Exits with status 5 if any shard is still unavailable at the end.
            """,
        arguments: [CommandArgument("SHARD", "Shard number, 0 to 4096; see carillon shards.", optional: true)],
        options: [
            .flag("all", "Recover all stuck shards."),
            .flag("accept-loss", "Confirm the recovery. Without this flag, only show what may be lost."),
            Confirmation.dryRun,
            .duration("within", "How long to wait for the shards to become available.").fallback("60s"),
        ] + Program.askingOptions,
        examples: [
            CommandExample("carillon shard recover 17", "Shows what may be lost."),
            CommandExample("carillon shard recover 17 --accept-loss", "Recovers shard 17."),
            CommandExample("carillon shard recover --all --accept-loss", "Recovers all stuck shards."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let shard = try shard(invocation)
        let start = Clock.bootMilliseconds()
        let within = invocation.milliseconds("within") ?? 60_000
        let deadline = start + within
        let (unserved, view) = try waitForVerdicts(shard, until: start + within / 2, program, invocation)
        guard invocation.flag("accept-loss"), !invocation.flag("dry-run") else {
            return try explain(shard, unserved, program, invocation)
        }
        var loss = LossAcceptance(of: view?.stuckGroups(of: shard) ?? [], epochs: view?.epochs ?? [:])
        loss.confirm(try accept(shard, program, invocation))
        var lost = PlanList()
        let isJSON: Bool = program.console.format == .json
        defer { if isJSON { program.console.show(Table([]), json: json(loss.confirmed, lost)) } }
        let shards = loss.shards
        if !isJSON { program.console.show(StuckShards.table(loss.confirmed), json: JSONValue.null) }
        guard !shards.isEmpty else { return nothingToDo(shard, unserved, program) }
        program.console.say("Data loss accepted. Waiting until \(Self.count(shards.count)) available.")
        let left = try wait(for: &loss, of: shard, until: deadline, program, invocation)
        guard left.isEmpty else {
            program.console.say(
                "\(left.count) of \(shards.count) shards are still unavailable, including shard \(left.min() ?? 0). "
                    + "Check carillon status for failed disks and nodes, then run carillon shards --stuck. "
                    + "Once they are available, run carillon activity list --status lost.")
            return .unhealthy
        }
        guard !loss.confirmed.isEmpty else { return nothingToDo(shard, unserved.subtracting(shards), program) }
        program.console.say("Recovery complete: \(Self.count(shards.count)) available with the remaining data.")
        lost = reportPlans(program, invocation)
        program.console.say(
            "Next: register the tokens of running activities again, republish their latest states, and replace or "
                + "remove the lost nodes (carillon node remove).")
        return status(undecided: unserved.subtracting(loss.shards), program)
    }

    /// The groups of shards. The first also has the lost plans, because released programs expect an array of groups.
    private static func json(_ accepted: [StuckShards], _ lost: PlanList) -> JSONValue {
        var groups: [JSONValue] = StuckShards.json(accepted).array ?? []
        guard let first = groups.first?.object else { return .array(groups) }
        groups[0] = .object(first + [.init("plans", lost.json), .init("unnamed_plans", .count(lost.unnamedCount))])
        return .array(groups)
    }

    /// Says what has become of the plans, and returns the lost ones. A listing needs every shard to be available.
    private static func reportPlans(_ program: Program, _ invocation: Invocation) -> PlanList {
        program.console.say(
            "Plans that are not due yet were kept, as the remaining replicas had them. Check them with carillon "
                + "activity list --status scheduled, and publish any that are missing again.")
        do throws(Fault) {
            let connections = try NodeConnections(program, invocation, asksAll: true)
            defer { connections.close() }
            let responses = connections.ask(.shards(of: nil))
            guard ShardView(responses, try responses.documents())?.stuck?.isEmpty != false else {
                throw Fault(.shardMoves)
            }
            let apps: [String] = try program.appNames(invocation)
            let lost: PlanList = try program.ask(invocation) { client throws(Refusal) in
                try await PlanList(lostIn: apps, client)
            }
            if lost.isEmpty { program.console.say("No stored plan fell due in the meantime.") }
            lost.show(on: program.console)
            return lost
        } catch {
            program.console.say(
                "The lost plans cannot be listed yet (\(error.code.slug)). Once all shards are available, run carillon "
                    + "activity list --status lost.")
            return PlanList()
        }
    }

    /// Waits until each shard in question is stuck or was seen served, and returns those that were not seen served. A
    /// coordinator that has just begun calls no shard stuck, so its word alone would pass for good news.
    private static func waitForVerdicts(
        _ shard: UInt16?, until deadline: Int64, _ program: Program, _ invocation: Invocation
    ) throws(Fault) -> (unserved: Set<Int64>, view: ShardView?) {
        let connections = try NodeConnections(program, invocation, asksAll: true)
        defer { connections.close() }
        var unserved: Set<Int64> = shard.map { [Int64($0)] } ?? Set(0...Int64(Shard.registry))
        // Nodes that have just been started get the usual time to open their ports.
        let responseDeadline = Clock.bootMilliseconds() + NodeReach(invocation).timeoutMilliseconds
        var hasSaid = false
        var view: ShardView?
        while true {
            let responses = connections.ask(.shards(of: nil))
            do throws(Fault) {
                view = ShardView(responses, try responses.documents())
                unserved.subtract(view?.served ?? [])
                if unserved.isSubset(of: (view?.stuck ?? []).flatMap(\.shards)) { return (unserved, view) }
            } catch {
                guard error.code == .noAnswer, Clock.bootMilliseconds() < responseDeadline else { throw error }
            }
            if Clock.bootMilliseconds() >= deadline { return (unserved, view) }
            if !hasSaid { program.console.say("Waiting for the coordinator to identify stuck shards.") }
            hasSaid = true
            Waiting.pause(milliseconds: 200)
        }
    }

    /// Fails, and says why, if shards were neither served nor stuck.
    private static func status(undecided: Set<Int64>, _ program: Program) -> ExitStatus {
        guard let first = undecided.min() else { return .success }
        let which = undecided.count == 1 ? "Shard \(first) is" : "\(undecided.count) shards are"
        program.console.say(
            "\(which) unavailable but not yet marked as stuck. Check carillon status, then run this command again.")
        return .unhealthy
    }

    private static func count(_ shards: Int) -> String { shards == 1 ? "the shard is" : "\(shards) shards are" }

    /// Tells the coordinator to accept the loss; returns the affected shards.
    private static func accept(
        _ shard: UInt16?, _ program: Program, _ invocation: Invocation
    ) throws(Fault) -> [StuckShards] {
        let bytes = try program.ask(invocation) { client throws(Refusal) in try await client.acceptLoss(ofShard: shard)
        }
        return LossReport(json: try NodeResponse.read(bytes).get()).accepted
    }

    /// Waits until the shards are served; returns those still unserved at the deadline. The acceptance is never
    /// repeated if it would cover a survivor that has died since, whose loss the operator has not accepted.
    private static func wait(
        for loss: inout LossAcceptance, of shard: UInt16?, until deadline: Int64, _ program: Program,
        _ invocation: Invocation
    ) throws(Fault) -> [Int64] {
        // Ask all nodes: the new owner need not be the node that took the request.
        let connections = try NodeConnections(program, invocation, asksAll: true)
        defer { connections.close() }
        let shards: Set<Int64> = loss.shards
        var left = shards.sorted()
        // Each request is audited, so the pause between them doubles.
        var pause: Int64 = 2_000
        var repeatAt: Int64 = Clock.bootMilliseconds() + pause
        while Clock.bootMilliseconds() < deadline {
            let responses = connections.ask(.shards(of: nil))
            if let view = ShardView(responses, responses.compactMap(\.document)) {
                left = view.rows.filter { shards.contains($0.shard) && $0.state != "active" }.map(\.shard)
                guard !left.isEmpty else { return [] }
                let stuck: [StuckShards] = view.stuckGroups(of: shard) ?? []
                if Clock.bootMilliseconds() >= repeatAt, loss.mayRepeat(for: stuck, epochs: view.epochs) {
                    program.console.say("Some shards are still stuck, as after an election. Accepting the loss again.")
                    loss.confirm(try accept(shard, program, invocation))
                    pause *= 2
                    repeatAt = Clock.bootMilliseconds() + pause
                }
            }
            Waiting.pause(milliseconds: 200)
        }
        return left
    }

    /// Shows what would be lost. Unless that was asked for, stuck shards give the usage status.
    private static func explain(
        _ shard: UInt16?, _ unserved: Set<Int64>, _ program: Program, _ invocation: Invocation
    ) throws(Fault) -> ExitStatus {
        let connections = try NodeConnections(program, invocation, asksAll: true)
        defer { connections.close() }
        let responses = connections.ask(.shards(of: nil))
        let documents = try responses.documents()
        guard let stuck = ShardView(responses, documents)?.stuckGroups(of: shard) else {
            throw Fault(.noCoordinator, "listing stuck shards requires a coordinator")
        }
        program.console.show(StuckShards.table(stuck), json: StuckShards.json(stuck))
        guard !stuck.isEmpty else { return nothingToDo(shard, unserved, program) }
        for group in stuck { program.console.say(Printable.text("May be lost: \(group.loss).")) }
        program.console.say("Add --accept-loss to recover without the missing replicas.")
        return invocation.flag("dry-run") ? .success : .usage
    }

    private static func nothingToDo(_ shard: UInt16?, _ unserved: Set<Int64>, _ program: Program) -> ExitStatus {
        guard unserved.isEmpty else { return status(undecided: unserved, program) }
        program.console.say(
            shard.map { "Shard \($0) is not stuck and needs no recovery." } ?? "No shard is stuck.")
        return .success
    }

    private static func shard(_ invocation: Invocation) throws(Fault) -> UInt16? {
        switch (invocation.argument("SHARD"), invocation.flag("all")) {
        case (nil, true): return nil
        case (let text?, false):
            guard let shard = UInt16(text), shard <= Shard.registry else {
                throw Fault(.badOptionValue, "expected a number from 0 to \(Shard.registry)", at: "SHARD")
            }
            return shard
        default: throw Fault(.argumentMissing, "specify either a shard number or --all", at: "SHARD")
        }
    }
}
