import CarillonActivityTypes
import CarillonCards
import CarillonCoreTypes
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Publishes the timeline entries and automatic ends whose timers fire, as `KeyTimerRules` decides.
final class TimerPublisher {
    /// The most timeline entries and automatic ends that one turn publishes. It is half the number of requests that a
    /// turn reads, so that producers are served while many timers are due.
    private static let timersPerTurn: Int = 512

    /// Whether the last call of `publishDue` found so many timers due that more are likely to follow.
    private var isInTimerBurst: Bool = false

    private let context: OwnerContext
    private let events: EventLayer
    private let cards: CardLayer
    private let checks: PublishCheck
    private let planner: PublishPlanner
    private let acceptor: EventAcceptor

    init(
        context: OwnerContext, events: EventLayer, cards: CardLayer, checks: PublishCheck, planner: PublishPlanner,
        acceptor: EventAcceptor
    ) {
        self.context = context
        self.events = events
        self.cards = cards
        self.checks = checks
        self.planner = planner
        self.acceptor = acceptor
    }

    private var now: Moment { context.now }

    func publishDue() {
        // Timers get no backpressure from acks, so a burst of them would queue ahead of every request's commit.
        guard !isInTimerBurst || !context.commitDelay.isOverdue(now: now.boot) else { return }
        let due: [KeyState] = events.timers.takeDue(now: now, atMost: Self.timersPerTurn)
        isInTimerBurst = due.count > Self.timersPerTurn / 2
        for keyState in due { apply(planner.decide(timerOf: keyState), to: keyState) }
    }

    /// It assumes that the key's timer has been taken, and so sets it again. An end is still checked like a producer's,
    /// and is tried again if it is refused.
    private func apply(_ decision: KeyTimerRules.Decision, to keyState: KeyState) {
        assert(decision == .awaitResume || !context.isAppPaused(keyState), "a timer publishes during a pause")
        var delay: Int64 = 0
        switch decision {
        case .awaitResume:
            events.scheduler.paused.add(keyState)
            return
        case .postpone(let milliseconds): delay = milliseconds
        case .publishEntry: publishEntry(of: keyState)
        case .cancelIdleEnd: keyState.setIdleEnd(atSeconds: nil)
        case .endIdleInstance: if !endIdleInstance(of: keyState) { delay = KeyTimerRules.retryMilliseconds }
        case .endWaitingCards: if !endWaitingCards(of: keyState) { delay = KeyTimerRules.retryMilliseconds }
        }
        events.timers.watch(keyState, notBefore: now.wall + delay)
    }

    private func publishEntry(of keyState: KeyState) {
        guard let event = events.timelines.takeDue(of: keyState, after: cards.latestState(of: keyState)) else { return }
        _ = acceptor.accept(event, in: keyState, instance: keyState.instance)
    }

    /// Returns whether the end was accepted.
    private func endIdleInstance(of keyState: KeyState) -> Bool {
        guard let end = keyState.makeIdleEnd(now: now),
            case .success(let instance) = checks.check(end, end.key, keyState)
        else { return false }
        _ = acceptor.accept(end, in: keyState, instance: instance)
        return true
    }

    /// Returns whether the end was accepted.
    private func endWaitingCards(of keyState: KeyState) -> Bool {
        guard let end = keyState.makeEndForWaitingCards(now: now),
            case .success(let instance) = checks.check(end, end.key, keyState)
        else { return false }
        // This instance is no run of its own, so the memory stays that of the last one.
        var memory: RunMemory = keyState.runMemory
        // The cards have waited longer than any call counts as late.
        if keyState.runPhase(memory, now: now).isOver { memory.closure = .waived }
        memory.instance = instance
        _ = acceptor.accept(end, in: keyState, instance: instance)
        events.writer.write(runs: memory, of: keyState)
        // The run's channel still waits for the backend's own end.
        if !memory.channel.isEmpty, keyState.newest?.isUnaskedIdleEnd == true {
            events.namedChannels.link(memory.channel, to: keyState)
        }
        return true
    }
}
