internal import CarillonCluster
internal import CarillonDelivery
internal import CarillonGateway
internal import CarillonPipeline
internal import CarillonPrimitives
internal import Wire

/// The core's thread of every node: when it runs a turn of its `Pipeline`.
extension World {
    /// Adds a message to a core's inbox, which the core reads within a few milliseconds.
    mutating func post(_ mail: CoreMail, to node: SimulatedNode) {
        node.inbox.add(mail)
        wakeCore(node, at: time + dice.below(3))
    }

    mutating func wakeCore(_ node: SimulatedNode, at wanted: Int64) {
        guard let at = node.coreThread.wake(at: max(wanted, time, node.restsUntil)) else { return }
        agenda.plan(.turn(node.index, run: node.run), at: at)
    }

    mutating func turn(_ node: SimulatedNode) {
        guard node.coreThread.takeTurn(at: time) else { return }
        guard !node.coreThread.isStill(at: time) else { return wakeCore(node, at: node.coreThread.stillUntil) }
        runTurn(node)
        spendTime(node)
    }

    /// Does what `CoreLoop` does around a turn, and checks the node afterwards.
    mutating func runTurn(_ node: SimulatedNode) {
        turning = node.index
        let now: Moment = node.now(time)
        while let isFinal = node.inbox.stops.removeFirst() {
            node.pipeline.gateway.beginStop(isFinal: isFinal, node.core)
            node.pipeline.performGatewayEffects(&self, now: now)
        }
        if scheme.plan == .limits { measureMemory(node, now) }
        if let restEnd = node.pipeline.turn(&self, now: now) {
            node.restsUntil = time + restEnd.milliseconds - now.boot.milliseconds
            report.spacedTurns += 1
        }
        if node.pipeline.gateway.gaps.isDue(now: now.boot) { checkGaps(node, now) }
        node.roomByOrigin.removeAll()
        noteForgotten(of: node.forgettable, node, now)
        if !node.pipeline.hasOffers, let problem = node.offerChecks.drained() { fail(problem.0, node, problem.1) }
        inspect(node)
        planNextTurn(node, now)
    }

    private mutating func planNextTurn(_ node: SimulatedNode, _ now: Moment) {
        let deadline: Int64 = node.pipeline.deadline.milliseconds
        // I25: a core comes to rest. Here a turn that is due at once takes a millisecond; a real node would spin.
        node.countTurn(isNextDue: deadline <= now.boot.milliseconds)
        if node.restlessTurns == 30 {
            fail(.nodesFallSilent, node, "it spins, turn after turn, for \(node.core.overdueParts(now: now))")
        }
        var next: Int64 = node.pipeline.nextTurn(now: now.boot).milliseconds
        // Polling a paused loop's mailbox would only cost time. `runLoop` wakes the core instead.
        if node.loopThread.isStill(at: time), node.hasMail, node.pipeline.hasOffers, !node.pipeline.hasInputLeft {
            next = min(max(deadline, next), next + 250)
        }
        wakeCore(node, at: max(node.clock.time(ofBoot: next), time + 1))
    }

    /// Tells the gateway to which living members the node's sockets have no connection, so that it takes detours.
    private mutating func checkGaps(_ node: SimulatedNode, _ now: Moment) {
        let apart = nodes.filter { other in
            other !== node
                && node.core.isOutOfReach(other.name) {
                    other.isUp && !network.isDisconnected(node.index, other.index, now: time)
                }
        }
        node.pipeline.gateway.gaps.check(apart.map(\.name), now: now.boot)
    }
}

/// The world is the I/O of the node that is `turning`.
extension World: PipelineIO {
    private var node: SimulatedNode { nodes[turning] }

    func readClocks() -> Moment { node.now(time) }
    func readNanoseconds() -> Int64 { time * 1_000_000 }

    // MARK: Input

    mutating func receiveControl(isRepeat: Bool, now: Moment) -> Bool {
        let node: SimulatedNode = node
        guard !node.inbox.control.isEmpty else { return false }
        while let (message, header) = node.inbox.control.removeFirst() {
            if case .coordination(.leaseRequest) = message { noteLeaseRequest(from: header.sender, to: node, now) }
            node.core.handle(.control(message, header), now: now)
        }
        return true
    }

    func beginRequests(from listener: RequestSource, now: Moment) -> Bool {
        listener == .zeroMQ && node.startGate.opens(node.core, now: now) && !node.inbox.requests.isEmpty
    }

    mutating func receiveRequests(from listener: RequestSource, atMost count: Int, now: Moment) -> ReadStep {
        var taken: Int = 0
        while taken < count, let origin = node.inbox.requests.removeFirst() {
            ask(origin, node, now)
            taken += 1
        }
        return ReadStep(cost: taken, hasMore: !node.inbox.requests.isEmpty)
    }

    var hasData: Bool { !node.inbox.frames.isEmpty }

    func receiveData(atMost count: Int, now: Moment) -> ReadStep {
        var bytes: Int = 0
        for _ in 0..<count {
            guard let frame = node.inbox.frames.removeFirst() else { break }
            bytes += frame.size
            for message in frame.messages { node.pipeline.receive(message, frame.header, now: now) }
        }
        return ReadStep(cost: bytes, hasMore: hasData)
    }

    func receiveResults(now: Moment) {
        let node: SimulatedNode = node
        while let input = node.inbox.inputs.removeFirst() { node.core.handle(input, now: now) }
        while let batch = node.inbox.reports.removeFirst() { node.pipeline.enqueue(batch) }
    }

    func willEndTurn(now: Moment) {
        node.forgettable = forgettableKeys(node)
        node.core.measureDemand(in: node.loop.budget, now: now)
    }

    // MARK: Output

    mutating func perform(_ effect: NodeEffect, now: Moment) { carryOut(effect, node, now) }

    mutating func perform(_ effect: GatewayEffect, now: Moment) {
        if case .response(let response, let connection) = effect { receiveResponse(response.frames, connection, node) }
        if case .receipt(let response, let connection) = effect { receiveReceipt(response.frames, connection, node) }
    }

    mutating func submit(_ input: NodeInput, to core: NodeCore, now: Moment) {
        noteHalf(input, node)
        if scheme.plan == .limits { applyWithinLimits(input, node, now) } else { core.handle(input, now: now) }
    }

    mutating func send(_ message: DataMessage, to member: Member, now: Moment) { sendData(message, member, node) }

    mutating func flush() -> [UInt64] {
        flushMesh(node)
        return node.outbox.takeUnsent()
    }

    var longestQueue: Int { node.queuedOffers }

    mutating func post(_ offers: [LaneOffer]) -> [LaneOffer] {
        let node: SimulatedNode = node
        guard node.queuedOffers + offers.count <= node.mailboxCapacity else { return offers }
        let before: Int = node.offerChecks.overtakes
        for offer in offers {
            guard let problem = node.offerChecks.posted(offer.shared.item, to: offer.destination) else { continue }
            fail(problem.0, node, problem.1)
        }
        report.overtakes += node.offerChecks.overtakes - before
        post(.offers(offers), toLoopOf: node)
        return []
    }

    mutating func withdraw(keyHandles: [UInt64]) -> Bool {
        post(.withdraw(keyHandles), toLoopOf: node)
        return true
    }
}
