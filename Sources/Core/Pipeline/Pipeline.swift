import CarillonActivityTypes
package import CarillonCluster
package import CarillonDelivery
package import CarillonGateway
import CarillonOwner
package import CarillonPrimitives
package import Wire

/// The turns of the core thread, which take events through the pipeline. The node, the simulation and the card stories
/// all run this code, and differ only in their `PipelineIO`. The comments name the stages, which are the cases of
/// `Stage`.
///
/// The thread waits for input or until `nextTurn`, calls `turn`, and rests for as long as that says.
///
/// Invariants:
/// - The effects of the core, and those of the gateway, are each performed in their order.
/// - Whatever a turn leaves undone, apart from waiting offers, makes the next turn due at once.
package final class Pipeline {
    package let core: NodeCore
    /// Keeps the callers' sessions, checks their requests and routes them to the owner.
    package var gateway: Gateway

    private let limits: TurnLimits
    private var offers: OfferFeed
    private var reports: ReportBacklog
    private var pacer: TurnPacer
    /// Whether a budget has ended the last turn's reading.
    private var hasUnreadInput: Bool = false
    /// Whether the core or the gateway has had an input that came too late for the last turn.
    private var hasLateInput: Bool = false
    /// Whether the last turn handled reports, whose outcomes may still have to be stored.
    package private(set) var hadReports: Bool = false
    /// Reused buffers for the effects of the core and the gateway.
    private var coreEffects: [NodeEffect] = []
    private var gatewayEffects: [GatewayEffect] = []

    /// `gatherMilliseconds` is about the delay that spaced turns may add to a request.
    package init(core: NodeCore, gateway: Gateway, gatherMilliseconds: Int64, limits: TurnLimits = TurnLimits()) {
        self.core = core
        self.gateway = gateway
        self.limits = limits
        offers = OfferFeed(limits)
        reports = ReportBacklog(perTurnMin: limits.reportsMin)
        pacer = TurnPacer(TurnSpacing(gatherMilliseconds: gatherMilliseconds, turnsMin: limits.spacedTurnsMin))
    }

    /// Passes what has arrived to the gateway and the core, and performs their effects. Returns the time until which
    /// the thread should rest even if input arrives; nil if it should not.
    package func turn(_ io: inout some PipelineIO, now: Moment) -> BootTime? {
        detectPause(now: now)
        hasUnreadInput = false

        // Peers' pings, votes and leases come first.
        if io.receiveControl(isRepeat: false, now: now) { performEffects(&io, now: now) }
        ingest(from: .zeroMQ, &io, now: now)  // Ingest and Route
        ingest(from: .http, &io, now: now)
        if io.hasData { receiveData(&io, now: now) }  // Route and Replicate: forwarded requests and replicated rows
        io.receiveResults(now: now)  // Replicate: commits allow acks and offers to leave
        hadReports = !reports.isEmpty
        reports.takeTurn { core.handle(.report($0), now: now) }  // Settle: the lanes' reports become outcomes
        if !reports.isEmpty { hasUnreadInput = true }
        gateway.watch(core, now: now)
        performGatewayEffects(&io, now: now)  // Route: the phones' requests that have been gathered
        io.willEndTurn(now: now)
        core.endTurn(now: now)  // timers and leases; Admit: budgets release keys; the turn's batch is closed
        hasLateInput = false
        performEffects(&io, now: now)  // Replicate, Dispatch, Settle
        return restEnd(after: now)
    }

    // MARK: Between turns

    /// When the core or the gateway needs a turn even without input; `.distantFuture` for never.
    package var deadline: BootTime {
        hasLateInput ? .distantPast : min(core.nextDeadline ?? .distantFuture, gateway.nextDeadline ?? .distantFuture)
    }

    /// Whether offers wait for the sending threads.
    package var hasOffers: Bool { !offers.isEmpty }

    /// Whether input that has reached the pipeline, or that a budget has left unread, waits for the next turn.
    package var hasInputLeft: Bool { hasUnreadInput || hasLateInput }

    /// When the next turn begins unless input arrives earlier; never before `now`.
    package func nextTurn(now: BootTime) -> BootTime {
        if hasInputLeft { return now }
        // Room in a sending thread's mailbox appears within about a millisecond, but nothing signals it, so poll.
        if hasOffers { return now + 1 }
        return max(now, min(deadline, limits.sleepMillisecondsMax.map { now + $0 } ?? .distantFuture))
    }

    private func restEnd(after start: Moment) -> BootTime? {
        let interval: Int64 = pacer.interval(after: start, gateway.counters, core)
        guard interval > 0, !hasUnreadInput, !hasOffers, core.nextDeadline ?? .distantFuture > start.boot else {
            return nil
        }
        return start.boot + interval
    }

    /// How many times offers have begun to back up because a sending thread's mailbox was full.
    package var queueFullCount: UInt64 { offers.queueFullCount }

    /// Sets how many offers an empty mailbox of a sending thread holds.
    package func useMailboxes(capacity: Int) { offers.mailboxCapacity = capacity }

    // MARK: Input

    /// Handles a data message from another node, whose sender has been authenticated.
    package func receive(_ message: DataMessage, _ header: MeshHeader, now: Moment) {
        switch message {
        case .replication(let replication): core.handle(.replication(replication, header), now: now)
        case .forward(let forward): gateway.handleForward(forward, header, core, now: now)
        case .forwarded(let response): gateway.handleForwarded(response, header, core, now: now)
        }
    }

    /// Queues reports from one call of a lane table. A burst of them is spread over several turns.
    package func enqueue(_ batch: [LaneReport]) { reports.add(batch) }

    private func detectPause(now: @autoclosure () -> Moment) {
        if limits.sleepMillisecondsMax != nil { gateway.noteTime(now()) }
    }

    /// Lets the core date the requests that were just read, before it serves them. The turn's `now` stays, because
    /// timers that ran on a later time would miss the peers' responses that have arrived meanwhile.
    private func noteRead(_ io: inout some PipelineIO) { core.owner.inputReadAt = io.readClocks().boot }

    /// Handles control messages between large pieces of work, so that pings do not wait behind those.
    private func repeatControl(_ io: inout some PipelineIO) {
        let now: Moment = io.readClocks()
        if io.receiveControl(isRepeat: true, now: now) { performEffects(&io, now: now) }
    }

    /// Reads as many of a listener's requests as `IngestBudget` allows.
    private func ingest(from listener: RequestSource, _ io: inout some PipelineIO, now: Moment) {
        guard io.beginRequests(from: listener, now: now) else { return }
        var budget = IngestBudget(limits, nanoseconds: io.readNanoseconds())
        var hasMore: Bool
        repeat {
            // Read the clocks again, because the process may have been paused since this turn began.
            if budget.isBetweenSteps { detectPause(now: io.readClocks()) }
            let step: ReadStep = io.receiveRequests(from: listener, atMost: limits.requestsPerStep, now: now)
            budget.spend(step.cost)
            hasMore = step.hasMore
            noteRead(&io)
            performGatewayEffects(&io, now: now)
        } while hasMore && budget.hasRoom(nanoseconds: io.readNanoseconds())
        io.endRequests(from: listener, total: ReadStep(cost: budget.spent, hasMore: hasMore), now: now)
        if hasMore { hasUnreadInput = true }
        if budget.isLargeBatch { repeatControl(&io) }
    }

    /// Reads as many data frames as `MeshBudget` allows.
    private func receiveData(_ io: inout some PipelineIO, now: Moment) {
        var budget = MeshBudget(
            limits, forwardsTaken: gateway.counters.forwardsTaken, nanoseconds: io.readNanoseconds())
        repeat {
            let step: ReadStep = io.receiveData(atMost: limits.framesPerStep, now: now)
            noteRead(&io)
            performGatewayEffects(&io, now: now)
            guard step.hasMore else { return }
            budget.spend(bytes: step.cost)
            repeatControl(&io)
        } while budget.hasRoom(forwardsTaken: gateway.counters.forwardsTaken, nanoseconds: io.readNanoseconds())
        hasUnreadInput = true
    }

    // MARK: Effects

    private func performEffects(_ io: inout some PipelineIO, now: Moment) {
        performGatewayEffects(&io, now: now)  // Ingest and Route: requests go to the core or to another node
        var effects: [NodeEffect] = exchange(&coreEffects, with: [])
        core.takeEffects(into: &effects)
        effects.drain { perform($0, &io, now: now) }
        coreEffects = effects
        offers.dispatch(to: &io, inShortTurns: core.owner.needsShortTurns)  // Dispatch
        core.lanesAreFull = offers.isFull
        core.owner.lanesAreBehind = offers.isBehind
        gateway.adjustCredit(waiting: core.owner.backlog)
        performGatewayEffects(&io, now: now)  // Settle: responses and receipts
        let unsent: [UInt64] = io.flush()
        guard !unsent.isEmpty else { return }
        gateway.unsent(unsent)  // The refusals leave with the next turn, so that their callers can retry.
        hasLateInput = true
    }

    private func perform(_ effect: NodeEffect, _ io: inout some PipelineIO, now: Moment) {
        io.perform(effect, now: now)
        switch effect {
        case .sendReplication(let message, let member): io.send(.replication(message), to: member, now: now)
        case .offer(let item, let destinations): offers.add(item, destinations)
        case .withdraw(let keyHandles): offers.withdraw(keyHandles, from: &io)
        case .reply(let origin, let reply): gateway.reply(origin, reply)
        case .receipt(let receipt): gateway.sendReceipt(receipt, now: now)
        default: break
        }
    }

    /// Performs the gateway's pending effects, and those that they cause. Call it after changing the gateway between
    /// turns.
    package func performGatewayEffects(_ io: inout some PipelineIO, now: Moment) {
        var effects: [GatewayEffect] = exchange(&gatewayEffects, with: [])
        gateway.takeEffects(into: &effects)
        while !effects.isEmpty {
            effects.drain { perform($0, &io, now: now) }
            gateway.takeEffects(into: &effects)
        }
        gatewayEffects = effects
    }

    private func perform(_ effect: GatewayEffect, _ io: inout some PipelineIO, now: Moment) {
        switch effect {
        case .input(let input):
            io.submit(input, to: core, now: now)
            hasLateInput = true
        case .send(let message, let member): io.send(message, to: member, now: now)
        case .tell(let response, let call):
            if let member = core.member(of: call) { io.send(.forwarded(response), to: member, now: now) }
        default: io.perform(effect, now: now)
        }
    }
}
