internal import CarillonCluster
internal import CarillonCoreTypes
internal import CarillonDelivery
internal import CarillonPipeline
import CarillonPrimitives
internal import LiveActivity

/// The sending loop of every node: its mailbox, its turns, and the bytes that leave for APNs.
extension World {
    mutating func post(_ mail: SendingMail, toLoopOf node: SimulatedNode) {
        node.postToLoop(mail)
        wakeLoop(node, at: time + dice.below(3))
    }

    mutating func wakeLoop(_ node: SimulatedNode, at wanted: Int64) {
        guard let at = node.loopThread.wake(at: max(wanted, time)) else { return }
        agenda.plan(.loop(node.index, run: node.run), at: at)
    }

    mutating func runLoop(_ node: SimulatedNode) {
        guard node.loopThread.takeTurn(at: time) else { return }
        guard !node.loopThread.isStill(at: time) else { return wakeLoop(node, at: node.loopThread.stillUntil) }
        node.runLoop(at: time)
        if node.pipeline.hasOffers { wakeCore(node, at: time + 1) }
        carryOutSending(node)
    }

    /// Bytes leave some time after they were chosen; a pause in between is what the second check of the lease is for.
    mutating func flush(_ node: SimulatedNode) {
        guard !node.loopThread.isStill(at: time) else {
            return agenda.plan(.flush(node.index, run: node.run), at: node.loopThread.stillUntil)
        }
        node.loop.flush(now: node.now(time))
        carryOutSending(node)
        node.forgetChoice()
    }

    mutating func carryOutSending(_ node: SimulatedNode) {
        for effect in node.loop.takeEffects() { carryOut(effect, node) }
        if let reach = node.takeChangedReach() { post(.input(.reach(reach)), to: node) }
        guard let next = node.loop.nextDeadline(now: node.now(time)) else { return }
        wakeLoop(node, at: max(node.clock.time(ofBoot: next), time + 1))
    }

    private mutating func carryOut(_ effect: SendingEffect, _ node: SimulatedNode) {
        let run = node.run
        switch effect {
        case .report(let reports): post(.reports(reports), to: node)
        case .chosen:
            node.noteChoice(at: time)
            plan(.flush(node.index, run: run), after: dice.below(2))
            if nemesis.pausesBetweenCheckAndWrite(&dice, aimed: isAimed) {
                inject(.stallLoop(node.index, milliseconds: dice.between(200, 8_000)))
            }
        case .write(let request):
            checkPause(before: request, node)
            write(node, request)
        case .android(let request):
            checkPause(before: request, node)
            checkLease(node)
            deliver(toAndroid: request, from: node)
        case .connect(let id):
            let isOpen = appleWeather.isReached(by: node.index, at: time)
            let news: AppleNews = isOpen ? .opened(id) : .closed(id)
            plan(.apple(node.index, run: run, news), after: isOpen ? dice.between(3, 40) : dice.between(100, 1_000))
        case .close(let id): close(node, id)
        case .ping(let id):
            guard appleWeather.isReached(by: node.index, at: time) else { return }
            plan(.apple(node.index, run: run, .pong(id)), after: dice.between(5, 60))
        }
    }

    private mutating func write(_ node: SimulatedNode, _ request: PushRequest) {
        let id = request.id
        let connection = request.link
        let place = request.destination
        let item = request.item
        report.sends += 1
        recordWriting(request, by: node)
        hash.mix(parts: [place.address, request.body, [item.priority]])
        hash.mix(item.expirationSeconds)
        hash.mix(item.collapseID)
        if let problem = node.spending.sent(app: place.app, at: node.now(time).boot.milliseconds) {
            fail(problem.0, node, problem.1)
        }
        if story != nil {
            checkLease(node)
        } else if place.kind == .ordinaryToken {
            trace(node, "writes the fallback \(String(decoding: item.payload, as: UTF8.self))")
            checkLease(node)
        } else if item.isSignOutEnd {
            checkLease(node)
            checkSignOutEnd(node, place)
        } else if item.isRepeatedEnd {
            checkLease(node)
            checkRepeatedEnd(node, place, item)
        } else {
            checkWrite(node, place, item)
        }
        guard violation == nil else { return }
        guard let number = node.connections[connection], var link = links[number] else { return }
        let stream = link.openStream(id)
        link.lastArrival = max(link.lastArrival, time + appleWeather.latency(&dice))
        links[number] = link
        let push = PushUnderWay(
            node: node.index, run: node.run, id: id, connection: connection, appleConnection: number, stream: stream,
            destination: place, item: item, body: request.body,
            losesResponse: dice.chance(perMille: appleWeather.lostResponsesPerMille))
        agenda.plan(.push(push), at: link.lastArrival)
        if dice.chance(perMille: appleWeather.cutsPerMille) { cutApple(node, number) }
    }

    private mutating func checkWrite(_ node: SimulatedNode, _ place: Destination, _ item: PushItem) {
        guard let mark = EventMark(in: item.payload).map({ half($0, isChannel: place.kind == .channel) }) else {
            return fail(.liveness, node, "a payload without a mark")
        }
        trace(
            node,
            "writes \(mark) v\(item.sequence) stamp \(item.timestampSeconds)\(item.quiet ? " quiet" : "") to phones"
                + " \(audience[place]?.map(\.index) ?? [])")
        if place.kind == .startToken, isAimed, dice.chance(perMille: 200) { strike(node.index, within: 40) }
        // For a start, `mark` is the state that it carries. Only its own expiry applies to it.
        let event: EventMark = item.event == .start ? EventMark(of: item) ?? mark : mark
        checks.receipts.written(event)
        checkLease(node)
        checkPlace(node, mark.producer, partition: node.partitions[item.keyHandle])
        checkAge(node, item)
        checkFollows(node, place, mark)
        checkAudience(node, place, mark)
        checkTime(node, mark)
        checkExpiry(node, event)
        checkOrder(node, place, mark, item)
        let latest = SimulatedClock.start + time + scheme.clocksAheadMost
        let problem = checks.deliveries.written(
            mark, item, in: node.partitions[item.keyHandle], wallMilliseconds: latest)
        if let problem { fail(problem.0, node, problem.1) }
        checkStartOrder(node, mark, item)
    }

    /// I23: a node writes to APNs only within the lease that the coordinator granted, with some tolerance.
    private mutating func checkLease(_ node: SimulatedNode) {
        let now = node.now(time)
        // The sending loop learns of a revoked lease a few milliseconds after the core announces it.
        guard !node.lease.isHeld(at: now), time > node.leaseSaidAt + 5,
            !options.mutant.injectsBug(.sendWithoutLease)
        else { return checkGrant(node) }
        let over = now.boot - node.lease.untilBootMilliseconds
        fail(.leaseBeforeWrite, node, "writes to APNs without a lease, \(over) ms after its end")
    }

    /// Rule S2: when an item is chosen, its timestamp is at most 10 s old, plus an allowance for clock error.
    private mutating func checkAge(_ node: SimulatedNode, _ item: PushItem) {
        let age = (SimulatedClock.start + node.choseAt) / 1000 - item.timestampSeconds
        guard age > 13 + scheme.clocksBehindMost / 1000 else { return }
        fail(.timestampsGrow, node, "chooses a version whose stamp is \(age) s old")
    }

    /// I29: no event is sent before its `not_before_ms`, allowing for clock error. An end may be sent early once the
    /// next instance has begun.
    private mutating func checkTime(_ node: SimulatedNode, _ mark: EventMark) {
        let producer = producer(of: mark)
        guard let due = producer.times[mark], mark.instance == producer.instance else { return }
        let early = due - time - scheme.clocksAheadMost
        guard early > 3_000 else { return }
        fail(.nothingIsEarly, node, "writes \(mark) \(early) ms before its time")
    }

    private mutating func checkGrant(_ node: SimulatedNode) {
        let voters = node.core.voters.count
        guard let over = checks.leases.excess(node.index, voters: voters, at: time) else { return }
        guard !node.hiddenPause.explains(over, at: time) else { return }
        fail(.leaseBeforeWrite, node, "writes to APNs \(over) ms after what the coordinator granted it")
    }
}
