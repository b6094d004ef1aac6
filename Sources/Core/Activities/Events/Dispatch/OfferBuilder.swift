import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity

/// Turns an event and the subscribers that lack it into items for the lanes.
final class OfferBuilder {
    /// How an event is sent to one subscriber. Subscribers with equal treatments share a `PushItem`.
    private struct Treatment: Hashable {
        var isQuiet: Bool
        /// Whether the push gets the key's `LateAlert` in place of the event's own.
        var hasLateAlert: Bool = false
        var counts: Bool
        /// Identifies the producer that registered the token, for as long as APNs has accepted no push for it. The
        /// lanes group unproven tokens by it, so one producer's bad tokens affect only its own new tokens.
        var registrant: UInt32
        var isChannel: Bool
        var isUnstored: Bool = false
        /// Whether the push drops to priority 5, as when the device has used up its hourly allowance of priority 10.
        var isDemoted: Bool
        /// Whether the push repeats at priority 10 a state that was sent at priority 5 (see `PriorityRepeats`).
        var isRepeat: Bool
        /// The card that an Android subscriber stands for; nil for APNs subscribers.
        var card: CardAddress?

        /// The priority of the item. Apple's allowance does not apply to Android.
        func priority(of event: StoredEvent) -> UInt8 {
            // An end that release 0.10 has stored may have priority 5.
            if isRepeat || event.isEnd || hasLateAlert { return 10 }
            return card != nil ? event.publishedPriority : isDemoted ? 5 : event.record.priority
        }
    }

    /// The destinations of an offer, grouped by treatment, with channels first and Android devices last. The latter may
    /// have as many treatments as the activity has starts.
    private struct Groups {
        private var others: [(treatment: Treatment, destinations: [Destination])] = []
        private var cards: [(treatment: Treatment, destinations: [Destination])] = []
        private var positions: [Treatment: Int] = [:]
        private var last: Int = 0
        /// Whether the offer follows a backoff, and so waits for `AlertBackoffs.restoreIntent`.
        var hasRestoredIntent: Bool = false

        var all: [(treatment: Treatment, destinations: [Destination])] { cards.isEmpty ? others : others + cards }
        var hasCards: Bool { !cards.isEmpty }

        func hasLowPriority(for event: StoredEvent) -> Bool {
            others.contains { $0.treatment.priority(of: event) != 10 }
        }

        mutating func add(_ destination: Destination, _ treatment: Treatment) {
            guard treatment.card == nil else { return addCard(destination, treatment) }
            if let known = others.firstIndex(where: { $0.treatment == treatment }) {
                others[known].destinations.append(destination)
            } else if treatment.isChannel {
                others.insert((treatment, [destination]), at: 0)
            } else {
                others.append((treatment, [destination]))
            }
        }

        private mutating func addCard(_ destination: Destination, _ treatment: Treatment) {
            if cards.isEmpty || cards[last].treatment != treatment { last = positions[treatment] ?? cards.count }
            if last == cards.count {
                positions[treatment] = last
                cards.append((treatment, []))
            }
            cards[last].destinations.append(destination)
        }
    }

    /// The most subscribers that an offer may have without being marked `PushItem.isBulk`. The core decides this,
    /// because the lanes get offers in pieces and never see the total.
    static let smallAudienceMax = 100
    private static let hugeAudienceMin: Int = 500_000
    /// An end that expires sooner keeps its alert, so that it cannot expire behind it.
    private static let twoPushesMilliseconds: Int64 = 15_000

    private let context: OwnerContext
    private let keys: KeyStore
    private let writer: KeyWriter
    private let registry: DeviceRegistry
    private let monitor: DeliveryMonitor
    private let scheduler: SendScheduler
    private let mutes: MuteFilter
    private let reminders: StateReminders
    private let repeats: PriorityRepeats

    init(
        context: OwnerContext, keys: KeyStore, registry: DeviceRegistry, monitor: DeliveryMonitor,
        scheduler: SendScheduler, mutes: MuteFilter, reminders: StateReminders, repeats: PriorityRepeats
    ) {
        self.mutes = mutes
        self.reminders = reminders
        self.repeats = repeats
        self.context = context
        self.keys = keys
        writer = keys.writer
        self.registry = registry
        self.monitor = monitor
        self.scheduler = scheduler
    }

    private var now: Moment { context.now }
    private var backoffs: AlertBackoffs { AlertBackoffs(context: context, writer: writer) }

    /// Offers an event to the subscribers' lanes once its record, and its intent row if it needs one, are committed.
    ///
    /// While a key has two records, each gets an intent even without an alert, so that a restart knows which of them
    /// may have been sent. `isRelease` is false for subscribers that joined late or missed the release.
    func offer(_ event: StoredEvent, of keyState: KeyState, to subscribers: [Subscriber], isRelease: Bool = false) {
        guard !subscribers.isEmpty else { return }
        assert(!subscribers.contains { keyState.isForOtherRun(event, than: $0) }, "a card is offered another run")
        // For a settled event, keep listing the key as having no token, because no second outcome could list it again.
        // `ReportHandler` takes it off that list when APNs accepts the push.
        if !event.isSettled { monitor.unmarkTokenless(keyState) }
        context.outbox.counters.offered += UInt64(subscribers.count)
        keyState.numberOffer()
        let late: TimelinePayload? = payloadWithLateAlert(event, of: keyState, for: subscribers)
        let groups: Groups = assign(event, of: keyState, to: subscribers, hasLateAlert: late != nil)
        let isOpen = !event.isSettled || groups.all.contains { !$0.treatment.isQuiet }
        var batch = event.batch
        if event.needsIntent && isOpen || keyState.protected != nil, !keyState.hasIntent(for: event) {
            writer.writeIntent(for: event, of: keyState)
            batch = context.buffer.batchNumber
        }
        if groups.hasRestoredIntent { batch = context.buffer.batchNumber }
        batch = keyState.queueOffer(after: batch)
        if subscribers.count <= Self.smallAudienceMax { context.timeSmallPush(in: keyState.shard, after: batch) }
        var item = PushItem(
            event, of: keyState, payload: event.record.payloadCopy, layout: event.record.layout,
            timestamp: event.record.timestampSeconds,
            storedSeconds: context.settings.storedSeconds)
        let expiration = item.expirationSeconds
        item.passesPause = event.isEnd && (event.isAdminEnd || keyState.passesPause)
        item.isHuge =
            subscribers.count > Self.smallAudienceMax
            && subscribers.count + keyState.otherTokenCount(of: event.record.instance) >= Self.hugeAudienceMin
        var marks: ByProvider<UInt64> = traceRelease(event, of: keyState)
        let isFleeting: Bool = isRelease && groups.hasCards && reminders.noteRelease(of: event, keyState)
        let sendsAlertFirst: Bool =
            event.isAlertingEnd && item.expiresAtMilliseconds ?? .distantFuture > now.wall + Self.twoPushesMilliseconds
        // A row for each token and retry would be too much for a large audience in an outage.
        let mayPark: Bool =
            keyState.mayPassOn(event) && keyState.subscribers.count(of: event.record.instance) <= Self.smallAudienceMax
        for (treatment, destinations) in groups.all {
            let isForIPhones: Bool = !treatment.isChannel && treatment.card == nil
            item.parksInBackoff = mayPark && isForIPhones && !treatment.isQuiet && !treatment.hasLateAlert
            item.envelope = treatment.card.map { envelope(of: $0, for: event, keyState, isFleeting: isFleeting) }
            item.quiet = treatment.isQuiet
            item.endAlert = sendsAlertFirst && treatment.card == nil ? .goesFirst : .unchanged
            item.registrant = treatment.registrant
            item.priority = treatment.priority(of: event)
            item.traceMark = marks[destinations[0].provider]
            marks[destinations[0].provider] = 0
            item.isBulk = subscribers.count > Self.smallAudienceMax && !treatment.isChannel
            item.expirationSeconds = treatment.isUnstored ? 0 : expiration
            item.offer = Offer(event: event.originalSequence, number: keyState.offerCount, counts: treatment.counts)
            if treatment.hasLateAlert, let late {
                var alerting: PushItem = item
                alerting.payload = late.bytes
                alerting.layout = late.layout
                // The core may offer a newer state at once, which must not replace the alert in its lane.
                alerting.important = true
                if event.isEnd, treatment.card == nil { alerting.endAlert = .goesFirst }
                context.buffer.after(keyState.shard, batch, .offer(alerting, destinations))
            } else {
                context.buffer.after(keyState.shard, batch, .offer(item, destinations))
            }
        }
    }

    /// Nil unless one of the subscribers has missed an alert that may still ring with this event.
    private func payloadWithLateAlert(_ event: StoredEvent, of keyState: KeyState, for subscribers: [Subscriber])
        -> TimelinePayload?
    {
        guard let alert = keyState.lateAlert, !event.isEnd || alert.fits(before: event),
            event.originalSequence >= alert.event.originalSequence, !context.isAppPaused(keyState),
            alert.isFresh(in: event.record.instance, now: now), subscribers.contains(where: \.isOwedLateAlert)
        else { return nil }
        return alert.added(to: event)
    }

    /// Records in each subscriber that it is offered the event, and groups those that can share a `PushItem`.
    private func assign(_ event: StoredEvent, of keyState: KeyState, to subscribers: [Subscriber], hasLateAlert: Bool)
        -> Groups
    {
        var groups = Groups()
        var flight: Subscriber.Flight?
        let excess: PriorityAllowance.Spending? = scheduler.priorities.excess(
            of: event, keyState, in: registry.table, now: now.boot)
        let alerts: Bool = event.record.layout.hasAlert
        let isLow: Bool = event.record.priority != 10 && !event.isEnd
        var loweredCount: Int = 0
        let topics: Set<[UInt8]> = alerts || hasLateAlert ? mutes.topics(of: keyState) : []
        let isSilenced: Bool = alerts && (context.isAppPaused(keyState) || context.silencesAlert(of: event, keyState))
        for subscriber in subscribers {
            let isRepeat: Bool = subscriber.needsRepeat(event)
            var treatment = Treatment(
                isQuiet: isSilenced || subscriber.sent >= event.originalSequence
                    || alerts && mutes.isMuted(subscriber, topics: topics),
                counts: !isRepeat && event.counts(subscriber),
                registrant: subscriber.registrant, isChannel: subscriber.destination.kind == .channel,
                isDemoted: isDemoted(event, for: subscriber, by: excess), isRepeat: isRepeat,
                card: subscriber.destination.provider == .fcm ? CardAddress(subscriber.destination) : nil)
            treatment.isUnstored = treatment.isChannel && keys.channels.storesNothing(subscriber, of: keyState)
            if hasLateAlert, subscriber.isOwedLateAlert, !alerts || treatment.isQuiet,
                !mutes.isMuted(subscriber, topics: topics)
            {
                treatment.hasLateAlert = true
                treatment.isQuiet = false
                treatment.isDemoted = false
            }
            subscriber.noteLateAlert(isOffered: treatment.hasLateAlert)
            if subscriber.isStoredAsUnalerted, backoffs.restoreIntent(for: subscriber) {
                groups.hasRestoredIntent = true
            }
            groups.add(subscriber.destination, treatment)
            if treatment.isDemoted, !isRepeat, !treatment.isChannel, treatment.card == nil { loweredCount += 1 }
            if treatment.counts { event.enterLanes(1) } else { event.noteSentToOthers() }
            let isUrgent: Bool = isRepeat || treatment.hasLateAlert
            subscriber.notePriority(isLow: !isUrgent && (isLow || treatment.isDemoted), isRepeat: isRepeat)
            subscriber.noteOffer(of: event, number: keyState.offerCount, sharing: &flight)
        }
        if loweredCount > 0 { scheduler.countLowered(loweredCount, of: keyState) }
        if groups.hasLowPriority(for: event) { repeats.noteOffer(of: event, keyState, to: subscribers) }
        return groups
    }

    private func envelope(of card: CardAddress, for event: StoredEvent, _ keyState: KeyState, isFleeting: Bool)
        -> CardEnvelope
    {
        var content: CardEnvelope.Content = reminders.envelopes.content(
            of: card, instance: event.record.instance, in: keyState)
        content.isFleeting = isFleeting
        return CardEnvelope(content)
    }

    private func isDemoted(_ event: StoredEvent, for subscriber: Subscriber, by excess: PriorityAllowance.Spending?)
        -> Bool
    {
        if subscriber.destination.kind == .channel {
            return !event.isEnd && (subscriber as? ChannelSubscriber)?.demotedEvent == event.originalSequence
        }
        guard let excess, let token = subscriber as? TokenEntry else { return false }
        return excess.room(for: token, in: registry.table) < 0
    }

    /// Adds the event's admission to its trace. Returns `PushItem.traceMark` for each provider's first item, or 0 if
    /// tracing is off. That item then traces its own arrival at the lanes, because a separate effect would take up room
    /// in the `CommitQueue`.
    private func traceRelease(_ event: StoredEvent, of keyState: KeyState) -> ByProvider<UInt64> {
        guard context.settings.traces else { return ByProvider { _ in 0 } }
        let cause = scheduler.admission.lastDeferral(of: keyState.keyHandles.first)
        let id = TraceID(event, of: keyState)
        context.outbox.emit(.stage(id, cause.map { TraceStage.admittedAfter($0) } ?? TraceStage.admitted))
        if event.sequence != event.originalSequence { context.outbox.emit(.stage(id, .timestampRenewed)) }
        return ByProvider { _ in id.event }
    }
}
