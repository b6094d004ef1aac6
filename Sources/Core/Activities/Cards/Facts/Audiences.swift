import CarillonActivityTypes
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// Finds the starts that include a device, even those that are closed to new devices.
final class Audiences {
    private let index = AudienceIndex()
    private let open: AudienceIndex
    /// The activities whose cards a device has kept after leaving their topics, by the hash of its name.
    private var keptCards = LargeMap<Int, [StartPlan]>()
    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let events: EventLayer
    private let schedule: CardSchedule

    init(
        open: AudienceIndex, context: OwnerContext, registry: DeviceRegistry, events: EventLayer, schedule: CardSchedule
    ) {
        self.open = open
        self.context = context
        self.registry = registry
        self.events = events
        self.schedule = schedule
    }

    var isEmpty: Bool { index.isEmpty }

    func watch(_ request: StartRequest) {
        let plan: StartPlan = request.plan
        guard !request.isWatched, !request.isCancelled,
            request.hasTopics || context.settings.cardPolicies[plan.ledger.app] != nil
        else { return }
        request.isWatched = true
        index.add(request)
        // A new topic can change whether a device has muted the activity, and so which channel its card belongs on.
        if registry.table.hasMutes, !plan.topics.isSuperset(of: request.targets.topics) {
            schedule.checkAll(of: plan, at: context.now.wall)
        }
        plan.topics.formUnion(request.targets.topics)
        events.mutes.setTopics(plan.topics, of: plan.keyState)
        guard context.settings.androidApps.contains(plan.ledger.app) else { return }
        events.envelopes.add(request.storedEvent, in: plan.keyState)
        if request.loadedAt != nil { events.reminders.noteAdoption(of: plan.keyState) }
    }

    func unwatch(_ request: StartRequest) {
        guard request.isWatched else { return }
        index.remove(request)
        events.envelopes.remove(request.storedEvent, in: request.keyState)
        request.isWatched = false
        let plan: StartPlan = request.plan
        guard !plan.leavers.isEmpty, !plan.requests.all.contains(where: \.value.isWatched) else { return }
        for hash in plan.leavers {
            keptCards.change(hash, from: []) { $0.removeAll { $0 === plan } }
            if keptCards[hash]?.isEmpty == true { keptCards.removeValue(forKey: hash) }
        }
        plan.leavers = []
    }

    /// Notes that a device keeps its card although no start includes it any more.
    func noteKeptCard(of name: DeviceName, in plan: StartPlan) {
        guard plan.requests.all.contains(where: \.value.isWatched), plan.leavers.insert(name.hashValue).inserted
        else { return }
        keptCards.change(name.hashValue, from: []) { $0.append(plan) }
    }

    /// The activities with a start that includes the device, or with a card that it has kept.
    func plans(concerning name: DeviceName) -> [StartPlan] {
        let including: [StartPlan] = plans(including: name)
        guard !keptCards.isEmpty else { return including }
        return including + plans(keptBy: name).filter { plan in !including.contains { $0 === plan } }
    }

    func plans(keptBy name: DeviceName) -> [StartPlan] { keptCards.isEmpty ? [] : keptCards[name.hashValue] ?? [] }

    /// The open starts of the device's topics, and those of the kept cards that were started again, as by a mute.
    func topicRequests(concerning name: DeviceName) -> [StartRequest] {
        let followed: [StartRequest] = open.requests(followedBy: name, in: registry.table)
        guard !keptCards.isEmpty, let kept = keptCards[name.hashValue] else { return followed }
        return kept.compactMap { plan in
            let card: Card? = plan.ledger.ordinal(of: name).flatMap(plan.ledger.card)
            return card.flatMap { $0.generation > 1 ? plan.requests[$0.request] : nil }
        } + followed
    }

    /// Removes a published start from the index, and from `StartPlan.topics` the topics that no other start of its
    /// instance has.
    func forget(_ request: StartRequest) {
        let plan: StartPlan = request.plan
        unwatch(request)
        for topic in request.targets.topics {
            if !index.requests(topic: topic, app: plan.ledger.app).contains(where: { $0.plan === plan }) {
                plan.topics.remove(topic)
            }
        }
        events.mutes.setTopics(plan.topics, of: plan.keyState)
    }

    func plans(including name: DeviceName) -> [StartPlan] {
        Self.plans(of: index.requests(including: name, in: registry.table))
    }

    /// The `StartPlan`s of activities with a start that is still going through its audience, and has yet to reach this
    /// device.
    func plans(awaitedBy name: DeviceName) -> [StartPlan] {
        let passing: [StartRequest] = open.requests(including: name, in: registry.table).filter { !$0.outcome.isFinal }
        return Self.plans(of: passing).filter { $0.ledger.ordinal(of: name) == nil }
    }

    func plans(of topics: [[UInt8]], app: UInt16) -> [StartPlan] {
        Self.plans(of: topics.flatMap { index.requests(topic: $0, app: app) })
    }

    /// The published start that applies to a device: the one that `card` came from if its audience still includes the
    /// device, or else the earliest that does, preferring those that still take new devices. Nil if none does.
    func request(including name: DeviceName, card: Card?, in plan: StartPlan) -> StartRequest? {
        let table: DeviceTable = registry.table
        if let own = card.flatMap({ plan.requests[$0.request] }), own.targets.stillIncludes(name, in: table) {
            return own
        }
        // Iterate over the plan's topics or the device's, whichever are fewer.
        let followed: [StartRequest] =
            plan.topics.count > table.topicCount(of: name)
            ? index.requests(followedBy: name, in: table)
            : plan.topics.filter { table.follows(name, anyOf: [$0]) }.flatMap {
                index.requests(topic: $0, app: name.app)
            }
        func rank(_ request: StartRequest) -> (Int, WallTime, UInt64) {
            (request.closure == nil ? 0 : 1, request.dueAt, request.storedEvent.originalSequence)
        }
        return (followed + index.requests(naming: name) + open.requests(naming: name)).filter { $0.plan === plan }.min {
            rank($0) < rank($1)
        }
    }

    private static func plans(of requests: [StartRequest]) -> [StartPlan] {
        var seen: Set<ObjectIdentifier> = []
        return requests.map(\.plan).filter { seen.insert(ObjectIdentifier($0)).inserted }
    }
}
