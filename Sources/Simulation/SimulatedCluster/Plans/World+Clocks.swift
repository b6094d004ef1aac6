internal import CarillonDelivery
import CarillonPrimitives

/// Steps wall clocks and suspends machines: all the time in the plan `clocks`, and now and then as the fault `steps`.
extension World {
    private static var steps: [Int64] { [1_000, 2_000, 20_000, 3_600_000, 25 * 3_600_000] }

    /// Either steps one machine's clock and corrects it later, or suspends the machine. Some seeds also step all clocks
    /// within 1.5 s of each other.
    mutating func plotClocks() {
        guard time >= scheme.restsUntil else { return }
        let length = scheme.dice.between(50, 6_000)
        scheme.restsUntil = time + length + scheme.dice.between(1_500, 6_000)
        let size = Self.steps[scheme.dice.below(Self.steps.count)]
        let step = scheme.dice.chance(perMille: 600) ? size : -size
        let node = scheme.dice.below(nodes.count)
        if scheme.setsAllClocks, scheme.dice.chance(perMille: 300) {
            let step = abs(step) < 3_600_000 ? step * 3_600 : step
            for node in nodes.indices { set(node, by: step, after: scheme.dice.between(0, 1_500), for: length + 1_500) }
        } else if scheme.dice.chance(perMille: 300) {
            inject(.suspend(node, milliseconds: length))
        } else {
            set(node, by: step, after: 0, for: length)
        }
    }

    mutating func clockFate(_ node: Int) -> Fate {
        let size = Self.steps[dice.below(Self.steps.count)]
        let length = dice.between(50, 6_000)
        guard dice.chance(perMille: 700) else { return .suspend(node, milliseconds: length) }
        return .stepClock(node, byMilliseconds: dice.chance(perMille: 600) ? size : -size, milliseconds: length)
    }

    /// Records how far a lease's agreed time, on which stamps are based, is from the true time. The cluster cannot
    /// avoid an error when most clocks are wrong, or when it knows only two clocks and they differ.
    mutating func noteClock(of node: SimulatedNode, _ lease: SendingLease) {
        let boot = node.now(time).boot
        guard scheme.plan == .clocks || scheme.plan == .expiry || !faults.isDisjoint(with: [.wrongClock, .steps]),
            lease.untilBootMilliseconds > boot, let clock = lease.clockMilliseconds
        else { return }
        let ahead = boot.milliseconds + clock - SimulatedClock.start - time
        scheme.clocksAheadMost = max(scheme.clocksAheadMost, ahead)
        scheme.clocksBehindMost = max(scheme.clocksBehindMost, -ahead)
    }

    mutating func set(_ node: Int, by step: Int64, after wait: Int64, for length: Int64) {
        plan(.fault(.setClock(node, byMilliseconds: step)), after: wait)
        plan(.fault(.setClock(node, byMilliseconds: -step)), after: length)
    }

    /// Steps a node's wall clock. If the machine is suspended, this waits until it resumes.
    mutating func setClock(_ node: SimulatedNode, by step: Int64) {
        guard !node.clock.isPaused(at: time) else {
            return plan(.fault(.setClock(node.index, byMilliseconds: step)), after: 100)
        }
        scheme.clockSetAt = time
        node.clock.step(at: time, byMilliseconds: step)
        node.hiddenPause.record(stepped: step, at: time, leaseSaidAt: node.leaseSaidAt)
    }

    mutating func suspend(_ node: SimulatedNode, _ milliseconds: Int64) {
        guard node.maySuspend(at: time) else { return }
        let end = time + milliseconds
        still(node, core: true, loop: true, milliseconds)
        node.freeze(at: time, for: milliseconds)
        scheme.clockSetAt = end
        node.clock.pause(from: time, until: end)
        node.hiddenPause.record(paused: milliseconds, at: time, leaseSaidAt: node.leaseSaidAt)
    }
}
