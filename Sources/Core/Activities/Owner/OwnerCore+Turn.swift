import CarillonActivityTypes
import CarillonCards
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonOperations
package import CarillonPrimitives
import CarillonRows
import CarillonTransfer

/// The phases that end a turn. Their order carries the correctness, so each says what holds after it. Beside each phase
/// stands the time at which it needs a turn; a step that is missing there can wait for a turn with another cause.
extension OwnerCore {
    /// Ends a turn: releases what is due and closes the batch. Call it after the inputs of every turn, and when
    /// `nextDeadline` passes.
    package func endTurn(now: Moment) {
        context.now = now
        let batch: UInt64 = context.buffer.batchNumber
        serveQueuedInput()
        updateAudiences()
        releaseDue()
        followUp()
        assert(context.buffer.batchNumber == batch, "the rows of a turn are in two batches")
        closeTurn()
    }

    /// When a turn is due even if nothing happens.
    package var nextDeadline: BootTime? {
        let mayRelease: Bool = releaser.mayRelease
        let next: BootTime = min(
            min(queuedInputDeadline, audiencesDeadline),
            min(mayRelease ? releaseDeadline : .distantFuture, followUpDeadline(mayRelease: mayRelease)),
            events.writer.settlementDeadline)
        return next == .distantFuture ? nil : next
    }

    // MARK: 1. Queued input

    /// Afterwards the requests and messages that this turn has room for are served, and none waits beyond its time.
    private func serveQueuedInput() {
        context.buffer.watchForStuckShards(now: now)
        cards.recall(from: devices.endTurn())
        putHandler.endTurn()
        handoff.endTurn()
        // A message may create the partition that a request waits for.
        partitions.readMessages()
        for request in partRequests.takeReady() { serve(.forPart(request)) }
        assert(partRequests.deadline > now.boot, "a request waits for its partition beyond its time")
    }

    private var queuedInputDeadline: BootTime {
        let requests: BootTime = min(partRequests.deadline, putHandler.deadline)
        return min(min(atOnce(if: devices.hasWork), soon(if: events.handoff.hasRecalled)), requests)
    }

    // MARK: 2. Audiences

    /// Afterwards the keys' subscribers reflect one turn's share of the sign-outs, erasures and changes of devices. So
    /// no push goes to a user who has left, and a new channel gets no state of a former one.
    private func updateAudiences() {
        events.rejections.tryTokens()
        registry.renewUsedTokens()
        signOuts.endTurn()
        if !context.buffer.storeIsFailing { eraser.step(now: now.boot) }
        waitingTokens.takeTurn()
        rivals.takeTurn()
        fullPhones.takeTurn()
        cards.followRegistry()
        events.namedChannels.takeTurn()
        retention.forgetFormerChannelsWithLaterDates()
        assert(!context.maySend || !retention.mayHoldFormerChannels, "a former channel's state could be released")
    }

    private var audiencesDeadline: BootTime {
        let signOut: BootTime = min(atOnce(if: signOuts.hasWork), events.cardRemovals.deadline)
        let erasure: BootTime = context.buffer.storeIsFailing ? .distantFuture : max(eraser.deadline, now.boot)
        let tokens: BootTime = min(waitingTokens.deadline, rivals.deadline)
        let phones: BootTime = min(fullPhones.deadline, soon(if: cards.isBehindRegistry))
        return min(min(signOut, erasure), min(tokens, phones), events.namedChannels.deadline)
    }

    // MARK: 3. Release

    /// Afterwards what is due and within the budgets has its offers, which wait for the commit. Each step can use up
    /// the room for offers, so each asks again whether it may release.
    private func releaseDue() {
        if releaser.mayRelease { resumer.resumeKeys() }
        // A timeline's entry is published first, so that it leaves in this turn, and reaches the partitions too.
        if releaser.mayRelease { publisher.publishDue() }
        releaser.releaseDue()
        if releaser.mayRelease { events.settler.settleExpired() }
    }

    private var releaseDeadline: BootTime {
        let published: BootTime = min(resumer.deadline, events.timers.deadline(now: now))
        let repeated: BootTime = min(events.reminders.deadline, events.repeats.deadline)
        return min(min(published, repeated), events.scheduler.deadline)
    }

    // MARK: 4. Follow-up

    /// Afterwards the partitions are told of this turn's changes, the lanes of its forgotten keys, and one turn's share
    /// of obsolete rows and memory is freed.
    private func followUp() {
        retention.forgetUnused()
        partitions.endTurn()
        retention.withdrawForgotten()
        cards.endTurn(mayRelease: releaser.mayRelease)
        events.keys.repeatLostChannels()
        retention.deleter.deleteDue()
        registry.endTurn()
        events.tokens.freeSome()
        assert(!retention.hasOffersToWithdraw, "a lane could still send for a forgotten key")
    }

    private func followUpDeadline(mayRelease: Bool) -> BootTime {
        let deletion: BootTime = retention.deleter.deletionDeadline ?? .distantFuture
        let freeing: BootTime = soon(if: registry.hasMoreToFree || events.tokens.active.hasMoreToFree)
        return min(min(partitions.deadline, cards.deadline(mayRelease: mayRelease)), min(deletion, freeing))
    }

    // MARK: 5. Closing

    /// Afterwards all rows of the turn are in one `write` effect, and the allowances of a turn are new.
    private func closeTurn() {
        events.writer.flush()
        context.buffer.closeBatch()
        replicaExport.expire(now: now.boot)
        transfers.endTurn()
        lister.endTurn()
        assert(!context.buffer.hasWrites, "a row is written after its batch has closed")
    }

    private func atOnce(if hasWork: Bool) -> BootTime { hasWork ? now.boot : .distantFuture }

    private func soon(if hasWork: Bool) -> BootTime { hasWork ? now.boot + 1 : .distantFuture }
}
