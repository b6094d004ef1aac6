package import CarillonPrimitives
import CarillonRandomness
import Wire

/// Runs the periodic work: probes, gossip, table exchanges and joins through seeds.
extension Membership {
    /// Runs the probes, gossip and other timers that are due. Call it at `nextDeadline`; calling it early is harmless.
    package func tick(now: Moment) {
        let time = now.boot
        if hasStarted { noticeStandstill(time) } else { start(time) }
        followOwnClock(now)
        if !isLeaving { endSuspicions(now: now) }
        forgetDeadStrangers()
        runRelays(now: now)
        if !isLeaving { runProbe(now: now) }
        runGossip(now: now)
        if !isLeaving { runExchange(now: now) }
        runDeadProbe(now: now)
        runSeeds(now: now)
        runDuplicateTimers(now: now)
        recount()
        announceDeadline(time)
    }

    /// Records when the next call is expected, so that a stall can be detected. Runs at the end of `tick` and `handle`.
    func announceDeadline(_ time: BootTime) { announcedDeadline = max(time, nextDeadline) }

    /// Starts the timers at random offsets, so that nodes that start together do not probe at the same moments.
    private func start(_ time: BootTime) {
        hasStarted = true
        startedAt = time
        probeDue = time + random.below(settings.probeMilliseconds)
        gossipDue = time
        deadProbeDue = time + random.below(settings.deadProbeMilliseconds)
        seedDue = time
        exchangeDue = time + random.below(settings.exchangeMilliseconds)
    }

    /// Detects that this node was stalled and extends its deadlines, since responses from peers may be waiting unread.
    func noticeStandstill(_ time: BootTime) {
        guard hasStarted else { return }
        let lateness = time - announcedDeadline
        guard lateness > settings.timeoutMilliseconds else { return }
        counters.stalls += 1
        changeHealth(by: 1)
        let extra = lateness + settings.timeoutMilliseconds
        probeDue += extra
        probe?.end += extra
        if let ask = probe?.askDeadline { probe?.askDeadline = ask + extra }
        for index in table.indices { table[index].suspicion?.prolong(by: extra) }
        relays.removeAll()
        prolongDuplicates(by: extra)
        gossipDue = max(gossipDue, time)
        deadProbeDue = max(deadProbeDue, time)
        seedDue = max(seedDue, time)
        exchangeDue = max(exchangeDue, time)
        recount()
    }

    private func endSuspicions(now: Moment) {
        guard now.boot >= earliestSuspicion else { return }
        for index in table.indices {
            guard let suspicion = table[index].suspicion, now.boot >= suspicion.deadline else { continue }
            setState(.dead, at: index, by: me.id, now: now)
        }
    }

    private func runGossip(now: Moment) {
        guard now.boot >= gossipDue, hasNews, presentCount > 0 else { return }
        gossipDue = now.boot + settings.gossipMilliseconds
        for index in choose(settings.gossipPeers, where: { $0.isPresent }) {
            let member = table[index].member
            let gossip = gossip(for: member.id, now: now)
            guard !gossip.updates.isEmpty else { continue }
            effects.append(.send(.gossip(gossip), to: member))
        }
    }

    private func runExchange(now: Moment) {
        guard now.boot >= exchangeDue else { return }
        exchangedAt = now.boot
        exchangeDue = now.boot + exchangeInterval
        let back = reunited.flatMap { table.index(of: $0) }
        reunited = nil
        guard let index = back ?? choose(1, where: { $0.state == .alive }).first else { return }
        sendExchange(to: index, isReply: false, now: now)
    }

    /// Schedules an early table exchange after a partition. Each side considers the other dead, and every member must
    /// learn of that verdict to refute it.
    func reunite(with id: NodeID, now: Moment) {
        reunited = id
        let soonest = max(now.boot, exchangedAt + settings.aloneMilliseconds)
        exchangeDue = min(exchangeDue, soonest + random.below(settings.aloneMilliseconds))
    }

    /// The time between full table exchanges: `exchangeMilliseconds`, plus as much again for each doubling of the
    /// members beyond 32.
    private var exchangeInterval: Int64 {
        var scale: Int64 = 1
        var members = 32
        while members < presentCount + 1 {
            members *= 2
            scale += 1
        }
        return settings.exchangeMilliseconds * scale
    }

    /// Pings one dead or departed member. Both sides keep doing so, which heals a partition of any duration.
    private func runDeadProbe(now: Moment) {
        guard now.boot >= deadProbeDue else { return }
        deadProbeDue = now.boot + settings.deadProbeMilliseconds
        guard !isLeaving, let index = choose(1, where: { !$0.isPresent }).first else { return }
        counters.deadProbes += 1
        sendPing(to: index, now: now)
    }

    /// Sends joins to seeds that are not known to be alive: often while this node is alone, otherwise with a back-off.
    private func runSeeds(now: Moment) {
        guard now.boot >= seedDue else { return }
        let isAlone = presentCount == 0
        if isAlone {
            seedDelay = settings.aloneMilliseconds
            bound = .none
        }
        seedDue = now.boot + seedDelay
        if !isAlone { seedDelay = min(2 * seedDelay, settings.deadProbeMilliseconds) }
        guard !isLeaving else { return }
        var me = me
        me.isDuplicate = isDuplicate
        var absent = seeds.filter { $0.isNamed && table.named($0.name)?.isPresent != true }
        for seed in seeds where !seed.isNamed && (isAlone || !absent.isEmpty) {
            effects.append(.sendToSeed(name: seed.name, control: seed.control, .join(clusterName: clusterName, me)))
        }
        for _ in 0..<min(isAlone ? settings.joinSeeds : 1, absent.count) {
            let seed = absent.remove(at: Int(random.below(Int64(absent.count))))
            counters.deadProbes += 1
            effects.append(
                .sendToSeed(name: seed.name, control: seed.control, .join(clusterName: clusterName, me)))
        }
    }
}
