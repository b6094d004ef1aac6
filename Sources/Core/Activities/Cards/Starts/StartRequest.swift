import CarillonActivityTypes
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity

/// One published start. Its *first pass* goes through its audience once and decides its receipt. After that it stays
/// open for devices that come late.
///
/// A closed request never reopens, although cards may still be repeated and renewed with its attributes. It gets one
/// final receipt, even if a late device then changes its outcome to `apnsAccepted`.
final class StartRequest {
    /// Where the request is stored.
    enum Storage {
        /// Only as the activity's newest record, as in 0.2.
        case newestRecord
        /// In the row beside the newest record, where a node of 0.2 finds it.
        case protectedRow
        case ownRow
    }

    /// What the request waits for in `StartQueue`.
    enum Wait: Equatable {
        /// A report from a lane, or a late device.
        case idle
        case turn
        case timer(Delay)
        case budget(ticket: UInt64)
    }

    let plan: StartPlan
    let storedEvent: StoredEvent
    private(set) var options: StartAudience
    private(set) var targets: StartTargets
    /// Whether the payload says how the activity gets its updates.
    let choosesSubscription: Bool
    /// `StartTime.number` of its producer, by which the hourly limit counts.
    let producer: UInt32
    var channelsMax: Int = .max
    /// When this owner read it from its row, in milliseconds since 1970.
    var loadedAt: Int64?
    var storage: Storage = .newestRecord
    var wait: Wait = .idle
    var isWatched: Bool = false
    /// Each provider's devices go at their own pace, so that one that is slow or down does not hold up the other.
    var walks: ByProvider<AudienceWalk> = ByProvider(AudienceWalk.init)
    var windows: ByProvider<StartWindow> = ByProvider { _ in StartWindow() }
    var lastProvider: PushProvider = .apns
    var outcome: EventOutcome = .accepted
    /// Why no further device is started; nil while the request is open.
    var closure: EventOutcome?
    /// The outcome if the first pass sends nothing.
    private(set) var finding: EventOutcome?

    init(_ event: StoredEvent, options: StartAudience, targets: StartTargets?, in plan: StartPlan) {
        self.plan = plan
        self.storedEvent = event
        self.options = options
        self.targets = targets ?? StartTargets(options)
        choosesSubscription = options.followsChannel || StartPayload.choosesSubscription(Array(event.record.payload))
        producer = StartTime.number(of: event.record.producer)
    }

    var keyState: KeyState { plan.keyState }
    var hasTopics: Bool { !targets.topics.isEmpty }
    var wantsChannel: Bool { hasTopics && !choosesSubscription }
    /// Among how many keys its audience is divided.
    var partCount: Int { 1 + (keyState.share?.split.shards.count ?? 0) }
    /// Whether it names a single user or device. Its `EventRecord` then holds that name too.
    var isSingle: Bool { !options.user.isEmpty || !options.device.isEmpty }

    /// In milliseconds since 1970.
    var dueAt: Int64 { storedEvent.record.dueAtMilliseconds }
    /// Whether it was cancelled or replaced before its time. It is kept only so that a retry does not bring it back.
    var isCancelled: Bool { outcome == .superseded && storedEvent.isCancelled }

    var reportedOutcome: EventOutcome { !outcome.isFinal && storedEvent.isDeferred ? .deferred : outcome }

    var isInPass: Bool { walks[.apns].isInPass || walks[.fcm].isInPass }

    /// Whether the provider has devices left, and room for their starts.
    func canAdvance(_ provider: PushProvider) -> Bool { walks[provider].hasMore && windows[provider].room > 0 }

    func resetWalks() { walks = ByProvider(AudienceWalk.init) }

    /// Keeps only some of the recipients. The walk begins anew.
    func narrow(to recipients: [StartTargets.Recipient]) {
        targets.recipients = recipients
        resetWalks()
        (options.user, options.device) = ([], [])
        storedEvent.narrowAudience(to: options)
    }

    /// APNs has accepted a start, perhaps a late device's while the first pass is still in flight.
    func noteAccepted() { finding = .apnsAccepted }

    /// Notes a device that the first pass leaves out because of its record.
    func skip(_ record: CardRecord) {
        let hasFailed: Bool = record.phase.failure != nil
        if storedEvent.acceptedHereAt == nil, record.marks.contains(.sent), record.since >= dueAt, !hasFailed {
            // A former owner has sent this start.
            if finding != .apnsAccepted { finding = record.marks.contains(.accepted) ? .apnsAccepted : .unknown }
        } else if hasFailed || record.phase.state == .dismissed || record.phase.state == .ended {
            finding = finding ?? .failed(reason: record.phase.state.name)
        } else {
            storedEvent.noteFoundRunning()
        }
    }
}
