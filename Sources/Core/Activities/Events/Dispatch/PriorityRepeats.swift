package import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
package import CarillonKeys
package import CarillonPrimitives
import CarillonRows
import Wire

/// Repeats a state of priority 5 at priority 10 to the phones that list several running cards, because an idle phone
/// applies only its last priority-5 push, whichever card that is for (Docs/APNs.md 5.1). With `repeat_priority_5`, it
/// also serves channels and phones with one card, because a locked phone may hold back any such push.
///
/// The pause before a repeat grows with each one in the key's hour. A quiet activity is thus repaired within seconds,
/// and a busy one needs at most 27 repeats an hour. With the setting, phones that are not known to have frequent
/// updates get fewer (see `RepeatAllowance`).
package final class PriorityRepeats {
    /// Why a subscriber gets a repeat.
    private enum Need {
        /// The repeat counts against the device's `PriorityAllowance`.
        case severalCards
        /// The repeat does not count there, so that it cannot cause the demotion of an update.
        case lockedPhone
        /// The phone has frequent updates off. The repeat counts there, but may exceed it, so that the last state
        /// arrives.
        case smallBudget
    }

    private static let pause: Int64 = 10_000
    /// A state that has stayed the newest for this long may be the last, and so may empty a small budget's allowance.
    private static let lastingMilliseconds: Int64 = 60_000
    /// A loaded state that is older than this gets no repeat at priority 10. Its former owner has already sent one,
    /// unless the hourly allowance was used up.
    private static let adoptionAgeMax: Int64 = 600_000
    /// For an offer to at most this many subscribers, `noteOffer` checks at once whether any needs a repeat, which is
    /// cheaper than a timer. Larger audiences are checked only when the repeat is due.
    private static let lookupsMax: Int = 4
    /// The most tokens that `sparesDevice` examines.
    private static let sampleMax: Int = 1_000

    /// The event that each key has last offered at priority 5, by `StoredEvent.originalSequence`.
    private var offered = LargeMap<KeyState, UInt64>()
    /// When `sendDue` next examines each key in `offered`.
    private var checks = TimeLine<BootTime, KeyState>()
    /// Loaded keys that may need a repeat. They are examined once this node has received the device registry.
    private var adopted: [KeyState] = []
    private var allowance = RepeatAllowance()

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let scheduler: SendScheduler

    init(context: OwnerContext, registry: DeviceRegistry, scheduler: SendScheduler) {
        self.context = context
        self.registry = registry
        self.scheduler = scheduler
    }

    private var now: BootTime { context.now.boot }

    private var isInUse: Bool { context.settings.repeatsPriority5 || registry.table.hasDevicesWithSeveralCards }

    package var deadline: BootTime {
        if !adopted.isEmpty, context.knowsDevices { return now + 1 }
        return checks.first.map { max($0.time, now + 1) } ?? .distantFuture
    }

    /// Schedules a repeat at priority 10, if one may be needed, for an event that some of `subscribers` get at priority
    /// 5.
    func noteOffer(of event: StoredEvent, _ keyState: KeyState, to subscribers: [Subscriber]) {
        guard isInUse, subscribers.count > Self.lookupsMax || subscribers.contains(where: { need(of: $0) != nil }),
            offered.updateValue(event.originalSequence, forKey: keyState) == nil
        else { return }
        scheduleCheck(of: keyState)
    }

    /// Schedules a repeat at priority 10 if the token needs one now that its phone has listed its cards. The list may
    /// arrive after the state was sent.
    package func noteListed(_ token: TokenEntry) {
        if let state = token.keyState.current { noteOffer(of: state, token.keyState, to: [token]) }
    }

    /// Whether a sample of the key's tokens has a device that gets few repeats, because it lacks frequent updates.
    package func sparesDevice(of keyState: KeyState) -> Bool {
        guard registry.table.hasInfrequentDevices else { return false }
        return keyState.subscribers.tokens(of: keyState.instance).prefix(Self.sampleMax).contains { subscriber in
            guard let token = subscriber as? TokenEntry else { return false }
            return registry.table.isInfrequent(token.deviceParts, app: token.destination.app)
        }
    }

    /// Who will get the key's newest event at priority 5 instead of 10, and so may have to wait for a repeat.
    package func loweredPriority(ofNewestIn keyState: KeyState) -> LoweredPriority? {
        scheduler.priorities.lowering(ofNewestIn: keyState, in: registry.table, now: now)
    }

    private func scheduleCheck(of keyState: KeyState) {
        let repeats: Int = scheduler.priorities.spending(of: keyState, now: now).repeats
        checks.append(TimeLine.Entry(item: keyState, time: now + Self.pause * Int64(repeats + 1)))
    }

    /// Considers a loaded key for a repeat, because no row says whether its former owner has repeated a recent state.
    func noteAdoption(of keyState: KeyState) {
        guard let state = keyState.current, state.record.priority != 10,
            context.settings.repeatsPriority5 || keyState.subscribers.tokenCount(of: state.record.instance) > 0,
            context.now.isWithin(Self.adoptionAgeMax, ofStored: state.record.dueAtMilliseconds)
        else { return }
        adopted.append(keyState)
    }

    package func sendDue(followerBudgets: (KeyState) -> FollowerBudgets) {
        if context.knowsDevices, !adopted.isEmpty { watchAdopted() }
        var left: Int = context.settings.subscribersPerTurn
        for _ in 0..<context.settings.releasesPerTurn {
            guard left > 0, let keyState = checks.takeDue(now) else { return }
            guard let originalSequence = offered.removeValue(forKey: keyState), keyState.isUsed,
                let state = keyState.current,
                state.originalSequence == originalSequence, !state.isExpired(now: context.now)
            else { continue }
            left -= keyState.subscribers.count(of: state.record.instance)
            if repeatState(state, of: keyState, followerBudgets) { continue }
            offered.updateValue(originalSequence, forKey: keyState)
            scheduleCheck(of: keyState)
        }
    }

    private func watchAdopted() {
        guard isInUse else { return adopted = [] }
        for _ in 0..<context.settings.releasesPerTurn {
            guard let keyState = adopted.popLast() else { return }
            guard keyState.isUsed, let state = keyState.current, state.record.priority != 10 else { continue }
            let audience: [Subscriber] = keyState.audience(of: state)
            for subscriber in audience { subscriber.notePriority(isLow: true, isRepeat: false) }
            noteOffer(of: state, keyState, to: audience)
        }
    }

    /// Has the state offered again, at priority 10, to those that need that. Returns false if some have to wait,
    /// because the first push is unfinished, their hourly allowance is used up, or the shard is moving.
    private func repeatState(
        _ state: StoredEvent, of keyState: KeyState, _ followerBudgets: (KeyState) -> FollowerBudgets
    )
        -> Bool
    {
        // Until the event is settled, a second offer would count in its receipt.
        guard state.isSettled, context.shards.releases(keyState.shard), !context.isAppPaused(keyState) else {
            return false
        }
        let spending: PriorityAllowance.Spending = scheduler.priorities.spending(of: keyState, now: now)
        var isComplete: Bool = true
        var repeats: Bool = false
        var isCharged: Bool = false
        // All that share the key's allowance get their repeat for one charge.
        lazy var keyHasRoom: Bool = allowance.charge(.key(keyState.keyHandles.first), now: now)
        let followers: FollowerBudgets = keyState.subscribers.channels.isEmpty ? .unknown : followerBudgets(keyState)
        func takeRoom(for subscriber: Subscriber, _ need: Need) -> Bool {
            guard let token = subscriber as? TokenEntry else { return followers == .large || keyHasRoom }
            let device: DeviceName = token.row.deviceName(app: token.destination.app)
            switch need {
            case .severalCards:
                guard spending.room(for: token, in: registry.table) > 0 else { return false }
                guard context.settings.repeatsPriority5 else { return true }
            case .lockedPhone:
                if device.device.isEmpty { return keyHasRoom }
            case .smallBudget:
                // Beyond the hourly allowance, repeats are half as frequent, which leaves the budget's rest to alerts.
                let cost: Int64 = spending.room(for: token, in: registry.table) > 0 ? 1 : 2
                let isLasting: Bool =
                    context.now.age(ofStored: state.record.dueAtMilliseconds) >= Self.lastingMilliseconds
                return allowance.charge(.device(device.hashValue), cost: cost, reserve: isLasting ? 0 : cost, now: now)
            }
            return registry.table.profileWithoutTopics(of: device)?.traits.frequentUpdates == true
                || allowance.charge(.device(device.hashValue), now: now)
        }
        for subscriber in keyState.audience(of: state) {
            guard let need = need(of: subscriber) else { continue }
            guard !subscriber.lacks(state), takeRoom(for: subscriber, need) else {
                isComplete = false
                continue
            }
            keyState.oweAgain(state, to: subscriber, now: context.now)
            repeats = true
            isCharged = isCharged || need != .lockedPhone
        }
        if repeats { scheduler.requestRepeat(keyState, isCharged: isCharged) }
        return isComplete
    }

    private func need(of subscriber: Subscriber) -> Need? {
        guard subscriber.hadLowPriority, subscriber.destination.provider == .apns else { return nil }
        if let token = subscriber as? TokenEntry {
            let app: UInt16 = token.destination.app
            if context.settings.repeatsPriority5, registry.table.hasInfrequentDevices,
                registry.table.isInfrequent(token.deviceParts, app: app)
            {
                return .smallBudget
            }
            if registry.table.hasSeveralCards(token.deviceParts, app: app) { return .severalCards }
        }
        return context.settings.repeatsPriority5 ? .lockedPhone : nil
    }
}
