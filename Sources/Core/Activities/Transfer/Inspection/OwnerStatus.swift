package import CarillonActivityTypes
package import CarillonCards
package import CarillonDelivery
package import CarillonDevices
package import CarillonEvents
import CarillonKeys
package import CarillonPrimitives
package import CarillonRows
import Wire

/// What an owner holds and what it waits for, as counts for metrics and health checks.
package final class OwnerStatus {
    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let events: EventLayer
    private let cards: CardLayer

    package init(context: OwnerContext, registry: DeviceRegistry, events: EventLayer, cards: CardLayer) {
        self.context = context
        self.registry = registry
        self.events = events
        self.cards = cards
    }

    // MARK: Keys

    package var keyCount: Int { events.keys.keyCount }

    package func keyCount(ofApp app: UInt16) -> Int { events.keys.states.countsByApp[app] }

    package func deviceCount(ofApp app: UInt16) -> Int { registry.table.slots(following: nil, app: app).count }

    package var channelCounts: [String: Int] { events.keys.channelCounts }

    /// What is wrong with the cluster's channels, by app. An automatic channel is reported only by its activity's
    /// owner, and only while the activity runs.
    package func channelProblems(now: Moment) -> [ChannelProblems] {
        lazy var running: Set<Key> = channelsOfRunningActivities(now: now)
        return events.keys.channels.watch.problems(now: now.boot) {
            !$0.isOfAutomaticChannel || running.contains($0)
        }
    }

    private func channelsOfRunningActivities(now: Moment) -> Set<Key> {
        let running = cards.exporter.links.filter { link in
            guard let keyState = events.keys.keyState(stored: link.row.activity, in: link.shard) else { return false }
            let hasEnded: Bool = keyState.hasEnded && keyState.newest?.isDue(now: now) == true
            return link.row.instance == keyState.instance && !hasEnded
        }
        return Set(running.map(\.key))
    }

    package func ageOfNewestUnsent(now: Moment) -> Int64 { events.monitor.ageOfNewestUnsent(now: now) }

    package var frozenCards: [FrozenSummary] { cards.frozenSummaries }

    package var missedCount: Int { events.monitor.missedCount }

    package var tokenlessCount: Int { events.monitor.tokenlessCount }

    package var lockedOutCount: Int { events.keys.lockouts.count }

    package func timestampsAhead(now: Moment) -> (keyCount: Int, first: String, seconds: Int64)? {
        events.monitor.timestampsAhead(now: now)
    }

    /// For each producer, the events that have been withheld for longer than `milliseconds` because it has lost the
    /// right to publish them.
    package func withheldEvents(longerThan milliseconds: Int64, now: Moment) -> [WithheldEvents] {
        var found: [[UInt8]: (keyCount: Int, since: BootTime)] = [:]
        let holds: [KeyHolds.Hold] = events.scheduler.holds.all + cards.queries.holds
        for (producer, since) in holds where now.boot - since > milliseconds {
            let known = found[producer] ?? (0, since)
            found[producer] = (known.keyCount + 1, min(known.since, since))
        }
        return found.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map { producer, held in
            WithheldEvents(
                producer: String(decoding: producer, as: UTF8.self), keyCount: held.keyCount,
                millisecondsLeft: max(0, held.since + KeyHolds.withheldMilliseconds - now.boot))
        }
    }

    // MARK: Tokens

    package var deviceTokenCount: Int { registry.deviceTokenCount }

    package var tokenCount: Int { events.tokens.tokenCount }

    package var quarantinedCount: Int { events.tokens.quarantinedCount }

    package var deadKeptCount: Int { events.tokens.deadKeptCount }

    package func tokenCounts(app: UInt16) -> (all: Int, refused: Int) { events.tokens.tokenCounts(app: app) }

    package func startTokensMassRefused(app: UInt16, now: Moment) -> Int {
        events.rejections.startTokensMassRefused(app: app, now: now)
    }

    package func tokensMassRefused(app: UInt16, now: Moment) -> Int {
        events.rejections.tokensMassRefused(app: app, now: now)
    }

    package var startsPendingCount: Int { cards.queries.pendingCount }

    // MARK: Limits and budgets

    package var usages: [CapacityUsage] {
        UsageSurvey(context: context, registry: registry, events: events, cards: cards).all
    }

    package var waitingCount: Int { events.scheduler.waitingCount }

    package var admissionCounters: AdmissionCounters { events.scheduler.admissionCounters }

    /// How many keys of the app are due and not yet released.
    package func keysWaitingForBudget(app: UInt16) -> Int { events.scheduler.admission.queuedCount(app: app) }

    /// How many followers wait for each app's topic starts, apart from those in the lanes.
    package func waitingStarts(now: Moment) -> [UInt16: Int] {
        cards.queries.waitingCounts(now: now)
    }

    /// How many events of priority 10 the app has sent or had demoted, and which key uses the most.
    package func priorityUse(app: UInt16, now: Moment) -> PriorityUse {
        events.scheduler.priorities.use(of: app, now: now.boot)
    }
}
