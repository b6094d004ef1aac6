package import ActivityTypes
import CoreTypes
package import Delivery
package import Keys
import LiveActivity
import Primitives
package import Rows

/// Decides what a key sends again after its rows were loaded.
package final class KeyRecovery {
    /// An older state is not sent again to a channel that APNs had denied: an old `end` would end the activities that
    /// have begun since.
    private static let missedMilliseconds: Int64 = 3_600_000

    private let context: OwnerContext
    private let keys: KeyStore
    private let monitor: DeliveryMonitor
    private let scheduler: SendScheduler
    private let handoff: EventHandoff
    private let idleEnds: IdleEnds

    init(
        context: OwnerContext, keys: KeyStore, monitor: DeliveryMonitor, scheduler: SendScheduler,
        handoff: EventHandoff, idleEnds: IdleEnds
    ) {
        self.context = context
        self.keys = keys
        self.monitor = monitor
        self.scheduler = scheduler
        self.handoff = handoff
        self.idleEnds = idleEnds
    }

    private var now: Moment { context.now }

    /// Adds the outcomes, intents and older records to their keys.
    package func apply(_ rows: StagedRows) {
        for (shard, rowKey, outcomes) in rows.settlements {
            guard let name = keys.name(stored: rowKey, in: shard) else { continue }
            for (sequence, outcome) in outcomes { name.restore(outcome, ofSequence: sequence) }
        }
        for (shard, rowKey, born) in rows.intents {
            guard let name = keys.name(stored: rowKey, in: shard) else { continue }
            name.restore(intent: born)
        }
        for (shard, rowKey, record) in rows.besides {
            guard let name = keys.name(stored: rowKey, in: shard) else { continue }
            name.restoreBeside(record)
        }
    }

    /// Decides what a loaded name's followers lack. The usual rules do the rest.
    package func resume(
        _ name: Name, _ adoption: Adoption, _ unrung: [Destination: UnrungRow], _ summary: inout RecoverySummary
    ) {
        guard let newest = name.newest else { return }
        summary.records += 1
        if adoption.isPartial || newest.record.acceptedAtMilliseconds < context.retiresBefore { retire(name) }
        if context.mutant == .noReassertion { giveUpLoaded(name) }
        if context.mutant != .timesForgotten { name.resumeSchedule(now: now) }
        let older = name.loadedAlertBeside
        let isPassedOn = older.map { !handoff.tokensUnrung(by: $0, of: name, unrung).isEmpty } ?? false
        if older != nil, !isPassedOn { summary.quieted += 1 }
        if !name.needsLoadedBeside, !isPassedOn { clearLoadedBeside(name) }
        if let beside = name.beside, beside.record.instance != name.instance {
            name.resumeInstance(ticket: keys.makeTicket(for: name))
        }
        if name.resumeEvents(mutant: context.mutant) { keys.writer.touchSettlement(name) }
        let reasserts = adoption.isReassertion && context.mutant != .noReassertion && mayBeOvertaken(name)
        let sendsAgain = reasserts || mayHaveMissedChannel(name)
        summary.tokensBehind += name.resumeFollowers(sendsAgain: sendsAgain, now: now)
        if context.mutant == .reassertionRings { for follower in name.followers.all { follower.allowAlerts() } }
        let rings = handoff.resumeAlerts(of: name, unrung)
        summary.count(name, isSentAgain: reasserts, rings: rings, now: now)
        if !newest.isSettled {
            monitor.noteUnsent(name, since: now.bootMilliseconds(ofStored: newest.record.acceptedAtMilliseconds))
        }
        monitor.noteTokensBehind(name)
        monitor.noteChannelBehind(name)
        idleEnds.watch(loaded: name, now: now)
        scheduler.requestTurn(name)
    }

    /// Whether the former owner may have sent an older state after the settled one, unaware that it had lost the shard.
    /// Sending the state again corrects what devices show and APNs stores.
    private func mayBeOvertaken(_ name: Name) -> Bool {
        guard let current = name.current, current.isSettled, !current.isStart, !current.isExpired(now: now)
        else { return false }
        let sentAt = max(current.record.acceptedAtMilliseconds, current.record.stampSeconds * 1000)
        return current.stands || sentAt + context.settings.reassertMilliseconds >= now.wallMilliseconds
    }

    /// Whether a channel that APNs had denied may lack the settled state. No row says which channels have it, and the
    /// entry may have been revised while the name had no owner.
    private func mayHaveMissedChannel(_ name: Name) -> Bool {
        guard name.isChannel, let entry = keys.channels[name.key], entry.revision > 0 || !entry.alsoServed.isEmpty,
            let current = name.current, current.isSettled, !current.isStart
        else { return false }
        // With one channel the outcome tells whether an `end` has arrived.
        let outcome = name.recent.outcome(ofSequence: current.sequence)
        guard !current.isEnd || !entry.alsoServed.isEmpty || outcome != .apnsAccepted else { return false }
        let dueAt = max(current.record.acceptedAtMilliseconds, current.record.notBeforeMilliseconds ?? .min)
        return current.stands || dueAt >= now.wallMilliseconds - Self.missedMilliseconds
    }

    /// Expires a record because devices may show a newer state that the cluster has lost. With a fresh stamp the record
    /// would overwrite that state. The expiry also applies to new tokens and later owners; the next event is sent as
    /// usual.
    private func retire(_ name: Name) {
        name.newest?.expire()
        name.setIdleEnd(atSeconds: nil)
        keys.writer.touchRecord(name)
        giveUpLoaded(name)
    }

    /// Settles a pending newest event as `unknown` instead of sending it again.
    private func giveUpLoaded(_ name: Name) {
        clearLoadedBeside(name)
        guard let sequence = name.newest?.sequence, name.recent.isPending(sequence) else { return }
        name.correctOutcome(of: sequence, .unknown)
        keys.writer.touchSettlement(name)
    }

    private func clearLoadedBeside(_ name: Name) {
        if name.takeLoadedBeside() != nil { context.buffer.writeNamed(name, .beside, nil) }
    }
}

extension RecoverySummary {
    fileprivate mutating func count(_ name: Name, isSentAgain: Bool, rings: Bool, now: Moment) {
        if name.beside?.stands == false { importants += 1 }
        guard let newest = name.newest, newest.isDue(now: now) else { return }
        if isSentAgain { reasserted += 1 }
        guard !newest.isSettled else { return }
        unsettled += 1
        if newest.record.layout.hasAlert, name.hasIntent(for: newest), !rings { quieted += 1 }
    }
}
