import CarillonActivityTypes
import CarillonCards
import CarillonCoreTypes
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Codes
import LiveActivity
import Wire

/// Decides what becomes of an event or of a key's timer, by `Deduplication`, `PublishCheck` and the rules in
/// PublishRules.swift. It only reads: it changes no key or card, and writes no row.
final class PublishPlanner {
    /// What becomes of a producer's event.
    enum Decision: Equatable {
        case accept(instance: UInt32)
        /// The key has had this event before.
        case acknowledgeAgain(Acknowledgment, in: KeyState)
        /// The key has had another event with this ID.
        case refuseReusedID(Fault)
        /// `mayBeDone` means that the request's own first attempt may be the cause, as when an end finds its activity
        /// ended. The refusal must then wait for that attempt's commit.
        case refuse(Fault, mayBeDone: Bool)
    }

    private let context: OwnerContext
    private let events: EventLayer
    private let cards: CardLayer
    private let checks: PublishCheck
    private let deduplication: Deduplication

    init(
        context: OwnerContext, events: EventLayer, cards: CardLayer, checks: PublishCheck, deduplication: Deduplication
    ) {
        self.context = context
        self.events = events
        self.cards = cards
        self.checks = checks
        self.deduplication = deduplication
    }

    private var now: Moment { context.now }

    /// `keyState` is nil for a new key. An accepted event gets its lifecycle settings in place, which saves a copy.
    func decide(_ event: inout PublishInput, for key: Key, keyState: KeyState?) -> Decision {
        // A retry is recognized before any check, because its first attempt may have made the checks fail.
        if let keyState, let known = deduplication.repeated(event, keyState) {
            switch known {
            case .success(let ack): return .acknowledgeAgain(ack, in: keyState)
            case .failure(let fault): return .refuseReusedID(fault)
            }
        }
        switch checks.admit(&event, key, keyState) {
        case .success(let instance): return .accept(instance: instance)
        case .failure(let fault): return .refuse(fault, mayBeDone: event.event != .update && fault.mayMeanDone)
        }
    }

    /// Call it before the event is stored, which replaces the end that it may follow.
    func instanceChange(by event: PublishInput, to instance: UInt32, in keyState: KeyState)
        -> InstanceChangeRules.Decision
    {
        let rules = InstanceChangeRules(
            kind: event.event, isOfOtherInstance: instance != keyState.instance,
            asksForInstance: event.instance != nil || event.begins || event.replaces)
        return rules.decide(
            followsRecentEnd: hasJustEnded(keyState), followsProvisionalEnd: keyState.isResumed(by: event))
    }

    private func hasJustEnded(_ keyState: KeyState) -> Bool {
        guard let end = keyState.newest, end.isDue(now: now) else { return false }
        return now.isWithin(InstanceChangeRules.reopeningMilliseconds, ofStored: end.record.dueAtMilliseconds)
    }

    /// `isReplaced` means that the same `PartitionMessage` has a later update or end.
    func decide(_ event: PublishInput, inPartition keyState: KeyState, instance: UInt32, isReplaced: Bool)
        -> PartitionEventRules.Decision
    {
        guard let newest = keyState.newest else { return .store }
        let rules = PartitionEventRules(
            instance: instance, newestInstance: keyState.instance, isState: event.audience == nil,
            hasFinalEnd: newest.isEnd && !newest.isRetired && !keyState.isOvertaken(by: event, now: now),
            isReplaced: isReplaced)
        return rules.decide(
            isStillEnding: cards.isStillEnding(keyState),
            displacesEvent: keyState.protectedSlotConflict(
                for: event, beginsInstance: instance > keyState.instance, hasNoCards: cards.hasNoCards(keyState),
                now: now) != nil)
    }

    func decide(timerOf keyState: KeyState) -> KeyTimerRules.Decision {
        let rules = KeyTimerRules(
            isAppPaused: context.isAppPaused(keyState), hasPendingEntry: keyState.hasPendingEntry,
            graceMilliseconds: context.pauses.idleGrace(of: keyState.account.app, now: now.wall),
            hasEnded: keyState.hasEnded,
            isPermanentChannel: keyState.isChannel && events.keys.channels[keyState.key]?.isPermanent == true,
            mayRelease: context.shards.releases(keyState.shard))
        return rules.decide(
            takesEntry: checks.takesEntry(keyState) && !events.timelines.awaitsRights(keyState),
            alertLead: events.timelines.alertLead(of: keyState),
            awaitsStart: cards.hasScheduledStart(keyState) || cards.isCancelled(keyState))
    }
}
