import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// Detects failures by direct and indirect probes, and measures round trips and clock offsets with them.
extension Membership {
    /// Lengthens a wait when this node's own health is poor (Lifeguard's LHA-Probe).
    func stretched(_ milliseconds: Int64) -> Int64 { milliseconds * Int64(health + 1) }

    func runProbe(now: Moment) {
        let time = now.boot
        guard time >= probe?.deadline ?? probeDue else { return }
        if let current = probe {
            if current.hasResponse {
                if time >= current.end { probe = nil }
            } else if let ask = current.askDeadline {
                if time >= ask { askOthers(now: now) }
            } else if time >= current.end {
                probe = nil
                conclude(current, now: now)
            }
        }
        if probe == nil, time >= probeDue { startProbe(now: now) }
    }

    private func startProbe(now: Moment) {
        guard let index = nextToProbe(now: now) else { return }
        let time = now.boot
        let peer = table[index]
        let sequence = sendPing(to: index, now: now)
        let end = time + stretched(settings.probeMilliseconds)
        probe = PeerProbe(
            sequence: sequence, node: peer.id, incarnation: peer.incarnation,
            askDeadline: time + stretched(settings.timeoutMilliseconds), end: end)
        probeDue = end
        counters.probes += 1
    }

    /// Picks the next member to probe, round-robin by ID. The position comes from the wall clock, so that nodes with
    /// the same table pick different targets and every member is probed in every interval. Random orders would
    /// sometimes leave a member unprobed for 2 s. A wrong clock only shifts the position.
    private func nextToProbe(now: Moment) -> Int? {
        let present = table.indices.filter { table[$0].isPresent }
        guard !present.isEmpty else { return nil }
        let turn = min(max(.zero, now.wall), Self.wallMost).milliseconds / settings.probeMilliseconds
        // A large step back means that the clock was ahead and has been corrected.
        let wasAhead = probeTurn - turn > 60
        probeTurn = turn > probeTurn || wasAhead ? turn : probeTurn + 1
        let position = present.count { table[$0].id < me.id }
        return present[(position + Int(probeTurn % Int64(present.count))) % present.count]
    }

    /// Pings the peer in row `index`, records the time, and returns the ping's sequence number.
    @discardableResult
    func sendPing(to index: Int, now: Moment) -> UInt32 {
        sequence &+= 1
        let member = table[index].member
        if sent.count >= Self.sentMax { sent.removeFirst(sent.count - Self.sentMax + 1) }
        sent.append(SentPing(sequence: sequence, node: member.id, bootMilliseconds: now.boot))
        effects.append(.send(.ping(sequence: sequence, gossip(for: member.id, now: now)), to: member))
        return sequence
    }

    private func askOthers(now: Moment) {
        guard var current = probe else { return }
        current.askDeadline = nil
        let target = current.node
        if let index = table.index(of: target) {
            // Ping again with this node's description: a target that has just restarted may not know where to respond.
            table[index].knowsUs = false
            let gossip = gossip(for: target, now: now)
            effects.append(.send(.ping(sequence: current.sequence, gossip), to: table[index].member))
        }
        for index in choose(settings.indirectProbes, where: { $0.state == .alive && $0.id != target }) {
            let member = table[index].member
            current.relays.append(member.id)
            let gossip = gossip(for: member.id, now: now)
            effects.append(
                .send(.pingRequest(sequence: current.sequence, node: target, gossip), to: member))
        }
        if !current.relays.isEmpty { counters.indirect += 1 }
        // Give the relays their full time even if this call is late.
        let wait = stretched(settings.probeMilliseconds - settings.timeoutMilliseconds)
        current.end = max(current.end, now.boot + wait)
        probeDue = current.end
        probe = current
    }

    /// Suspects the target after both direct and indirect probes have failed.
    private func conclude(_ probe: PeerProbe, now: Moment) {
        counters.failures += 1
        // Relays that did not even send a nack suggest a fault at this node rather than at the target.
        changeHealth(by: probe.relays.count - probe.nacks.count)
        let verdict = Accusation(state: .suspect, node: probe.node, incarnation: probe.incarnation, accuser: me.id)
        _ = applyAccusation(verdict, now: now)
    }

    func takeAck(_ number: UInt32, _ gossip: Gossip, from sender: NodeID, now: Moment) {
        let ping = sent.first { $0.sequence == number && $0.node == sender }
        if let ping {
            sent.removeAll { $0.sequence == number }
            let roundTrip = now.boot - ping.bootMilliseconds
            if let index = table.index(of: sender) { table[index].record(roundTrip: roundTrip) }
            noteClock(of: sender, gossip, roundTrip: roundTrip, now)
        }
        if let position = relays.firstIndex(where: { $0.sequence == number && $0.node == sender }) {
            let relay = relays.remove(at: position)
            if let origin = table.index(of: relay.origin) {
                let gossip = self.gossip(for: relay.origin, now: now)
                effects.append(.send(.ack(sequence: relay.originSequence, gossip), to: table[origin].member))
            }
            return
        }
        guard var current = probe, current.sequence == number,
            sender == current.node || current.relays.contains(sender)
        else {
            if ping != nil { counters.staleAcks += 1 }
            return
        }
        guard !current.hasResponse else { return }
        current.hasResponse = true
        probe = current
        counters.acks += 1
        changeHealth(by: -1)
        // Only a relay got a response. The target may not know this run, so the next ping carries our description.
        if sender != current.node, let index = table.index(of: current.node) { table[index].knowsUs = false }
    }

    func takeNack(_ number: UInt32, from sender: NodeID) {
        guard var current = probe, current.sequence == number, current.relays.contains(sender),
            !current.nacks.contains(sender)
        else { return }
        current.nacks.append(sender)
        probe = current
    }

    /// Pings `node` on behalf of `origin`. Sends `origin` a nack instead if `node` is unknown or too many such pings
    /// are under way.
    func relay(_ number: UInt32, to node: NodeID, for origin: Member, now: Moment) {
        guard let index = table.index(of: node), relays.count < settings.relaysMax else {
            if table.index(of: node) != nil { counters.overflow += 1 }
            effects.append(.send(.nack(sequence: number), to: origin))
            return
        }
        let sequence = sendPing(to: index, now: now)
        let time = now.boot
        relays.append(
            Relay(
                sequence: sequence, node: node, origin: origin.id, originSequence: number,
                nackDeadline: time + settings.timeoutMilliseconds * 4 / 5,
                end: time + settings.timeoutMilliseconds * Int64(settings.healthMax + 1)))
    }

    func runRelays(now: Moment) {
        guard !relays.isEmpty else { return }
        let time = now.boot
        relays.removeAll { time >= $0.end }
        for position in relays.indices {
            guard let due = relays[position].nackDeadline, time >= due else { continue }
            relays[position].nackDeadline = nil
            guard let origin = table.index(of: relays[position].origin) else { continue }
            effects.append(.send(.nack(sequence: relays[position].originSequence), to: table[origin].member))
        }
    }

    /// Corrects the peers' measured clock offsets when this node's wall clock moves. Peers are measured one at a time,
    /// so those measured before a step would otherwise seem to disagree with those measured after it.
    func followOwnClock(_ now: Moment) {
        let clock = Moment(wall: min(max(.zero, now.wall), Self.wallMost), boot: now.boot).clockMilliseconds
        let step = clock &- ownClock
        guard step != 0 else { return }
        ownClock = clock
        for index in table.indices { table[index].clock?.offset &-= step }
    }

    /// Estimates the sender's clock offset from an ack. Slow round trips are ignored, since they are too imprecise.
    private func noteClock(of sender: NodeID, _ gossip: Gossip, roundTrip: Int64, _ now: Moment) {
        guard let index = table.index(of: sender), (0...settings.timeoutMilliseconds).contains(roundTrip),
            (.zero...Self.wallMost).contains(WallTime(milliseconds: gossip.wallMilliseconds)),
            (.zero...Self.wallMost).contains(now.wall)
        else { return }
        let offset = WallTime(milliseconds: gossip.wallMilliseconds) - (now.wall - roundTrip / 2)
        table[index].clock = ClockSample(offset: offset, roundTrip: roundTrip)
        guard let median = medianOffset else { return }
        let difference = offset - median
        if table[index].judgeClock(difference: difference) {
            effects.append(.notice(.clockOff(name: table[index].member.name, milliseconds: difference)))
        }
    }

    /// The end of the year 9999. Later wall times are not used, since sums might overflow.
    static var wallMost: WallTime { WallTime(milliseconds: 253_402_300_799_999) }
}
