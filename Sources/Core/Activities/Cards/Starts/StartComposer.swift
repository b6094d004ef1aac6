import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonKeys
import CarillonPrimitives
import LiveActivity
import Wire

/// Builds the pushes of a start at the moment they are sent: its published attributes and alert, the activity's newest
/// state, and a channel or a token for each device.
struct StartComposer {
    /// What devices must have in common to share a push.
    struct Variant: Hashable {
        var subscription: StartPayload.Subscription
        /// The index of the device's translated alert in `StartTargets.alerts`; nil for the published alert.
        var alert: Int?
        var registrant: UInt32
        /// The generation of the card that the start creates; 0 unless the app identifies its cards.
        var generation: UInt16 = 0
        var purpose: StartPurpose = .first

        var isQuiet: Bool = false
        var isMuted: Bool = false
        var provider: PushProvider = .apns
        /// The new card's `Card.floor`, by which an Android phone tells a restart from a repeated start; 0 for iOS.
        var floor: UInt16 = 0

        mutating func adapt(to choice: StartChoice, after card: Card?, identifies: Bool) {
            generation = identifies ? choice.generation : 0
            purpose = choice.purpose
            isQuiet = choice.isQuiet
            if isQuiet { alert = nil }
            if provider.deduplicates, let card {
                floor = Card(generation: generation).following(card, for: purpose).floor
            }
            // Replace a card that has an update token with another such card, because only the arrival of the new token
            // ends the old card.
            if purpose != .first, card?.isOnChannel == false, case .channel = subscription { subscription = .token }
        }
    }

    /// The push of one variant.
    struct Push {
        var item: PushItem
        /// The `originalSequence` of the event whose state it carries.
        let state: UInt64
        let isOnChannel: Bool
        /// Whether its stale date is later than that of its state.
        let isPostdated: Bool
    }

    /// The first iOS version with channels and `input-push-token`.
    static let channelsSince: UInt8 = 18

    private let request: StartRequest
    private let update: StoredEvent?
    private let channels: (alerting: [UInt8]?, muted: [UInt8]?)
    private var translations: TranslationChooser
    private let timestamp: Int64
    private let now: Moment
    private let storedSeconds: Int64
    private let cardAttribute: String?

    /// `update` is the event whose state the start carries; nil if it carries the state that it was published with.
    init(_ request: StartRequest, update: StoredEvent?, storedSeconds: Int64, cardAttribute: String? = nil, now: Moment)
    {
        let keyState = request.keyState
        self.request = request
        self.update = update
        self.storedSeconds = storedSeconds
        func channel(isMuted: Bool) -> [UInt8]? {
            // The broadcast of a finished job's end may have left already.
            guard request.wantsChannel, !request.isFinishing,
                let own = keyState.channel(of: keyState.instance, isMuted: isMuted)
            else { return nil }
            // An older event still due on the channel would revert the phone's state, so the phone uses a token.
            let carried: UInt64 = update?.originalSequence ?? 0
            let isBehind: Bool = keyState.protected.map { $0.originalSequence < carried && own.lacks($0) } ?? false
            let wouldRingTwice: Bool =
                request.options.isLasting && !isMuted
                && keyState.isBroadcastingAlert(before: request.storedEvent, now: now)
            return isBehind || wouldRingTwice ? nil : own.destination.address
        }
        channels = (channel(isMuted: false), channel(isMuted: true))
        translations = TranslationChooser(languages: request.targets.alerts.map(\.language))
        timestamp = keyState.startTimestamp(now: now)
        self.cardAttribute = cardAttribute
        self.now = now
    }

    /// Chooses a device's alert language, and whether its card gets a channel or an update token. Pass false for
    /// `hasChannels` if the token is of the app's other APNs environment, where not even a channel named in the payload
    /// exists.
    mutating func variant(
        for device: StartCandidate, token: DeviceToken, hasChannels: Bool = true, isMuted: Bool = false
    ) -> Variant {
        let alert = translations.index(for: device.language)
        var variant = Variant(subscription: .unchanged, alert: alert, registrant: token.registrant)
        variant.provider = token.destination.provider
        guard variant.provider.hasChannels else {
            variant.subscription = .neither
            return variant
        }
        if !hasChannels, request.options.followsChannel { variant.subscription = .token }
        guard device.osMajor ?? .max >= Self.channelsSince else {
            // iOS before 18 ignores a start that names a channel.
            if request.options.followsChannel { variant.subscription = .neither }
            return variant
        }
        guard !request.choosesSubscription else { return variant }
        let channel: [UInt8]? = isMuted ? channels.muted : channels.alerting
        variant.isMuted = isMuted
        variant.subscription = if let channel, hasChannels, device.osMajor != nil { .channel(channel) } else { .token }
        return variant
    }

    /// Builds a variant's push. If attributes and newest state are too large together, the start keeps its own state,
    /// and the newest follows as an update.
    func start(_ variant: Variant) -> Push {
        let record: EventRecord = request.storedEvent.record
        var item: PushItem = item(Array(record.payload), record.layout, variant)
        if let seconds = storedSeconds(of: variant) {
            item.expirationSeconds = now.wallSeconds + seconds
            item.expiresAtMilliseconds = nil
        }
        // Android shows a card that is stale already, so it gets the true date at once.
        let expiry: WallTime = max(now.wall, WallTime(seconds: item.expirationSeconds))
        let earliest: WallTime =
            variant.provider == .apns ? StaleDate.earliest(forStartExpiringAt: expiry) : .distantPast
        let merged: StartPayload? = update.flatMap { payload(variant, update: $0.record, staleFrom: earliest) }
        let built: StartPayload? = merged ?? payload(variant, update: nil, staleFrom: earliest)
        if let sent = completed(built?.bytes ?? item.payload, variant) ?? built {
            item.payload = sent.bytes
            item.layout = sent.layout
        }
        // Have the sender strip the alert if the silent payload could not be built. It must not be shown again, even if
        // APNs then refuses the start.
        item.quiet = variant.isQuiet && (built == nil || variant.provider.deduplicates)
        item.collapseID = SipHash.hash(
            request.keyState.key.with(instance: record.instance).bytes[...], seed: (UInt64(variant.generation), 0))
        let carried: EventRecord = (merged == nil ? nil : update?.record) ?? record
        let isPostdated: Bool = StaleDate.time(in: carried) ?? .distantFuture < earliest
        request.keyState.noteStart(
            carrying: carried.originalSequence, omitting: merged == nil || isPostdated ? update : nil, now: now)
        let isOnChannel: Bool =
            switch variant.subscription {
            case .token, .neither: false
            case .unchanged: request.options.followsChannel
            case .channel: built != nil
            }
        return Push(item: item, state: carried.originalSequence, isOnChannel: isOnChannel, isPostdated: isPostdated)
    }

    /// For how many seconds APNs is to store a renewal, an overdue start, or another push of a published start that has
    /// expired. Nil for other pushes, which use the published expiry.
    private func storedSeconds(of variant: Variant) -> Int64? {
        let own = Int64(request.storedEvent.record.lifecycle?.startExpirationSeconds ?? 0)
        let usual: Int64 = own > 0 ? own : storedSeconds
        if case .renewal = variant.purpose { return usual }
        if variant.purpose == .overdue {
            let lifeEnds: WallTime = now.wall + Tolerance.lifetime
            return min(lifeEnds, request.storedEvent.record.expiresAtMilliseconds ?? lifeEnds).seconds - now.wallSeconds
        }
        return request.storedEvent.isExpired(now: now) ? usual : nil
    }

    /// The start of a `put` with a complete alert. Nil if it has one already, or would become too large.
    private func completed(_ start: [UInt8], _ variant: Variant) -> StartPayload? {
        guard request.options.isLasting, variant.provider == .apns, !variant.isQuiet else { return nil }
        return AlertCompletion.completing(start: start).flatMap {
            StartPayload(start: $0, update: nil, alert: nil, subscription: .unchanged)
        }
    }

    /// The ordinary notification that stands in for the start; nil if the start has no alert.
    func fallback(_ variant: Variant) -> PushItem? {
        let plain = Variant(subscription: .unchanged, alert: variant.alert, registrant: variant.registrant)
        let start =
            payload(plain, update: nil, staleFrom: .distantPast)?.bytes ?? Array(request.storedEvent.record.payload)
        guard let payload = FallbackPayload(start: start, activity: request.keyState.key.name) else { return nil }
        var item = item(payload.bytes, FallbackPayload.layout, variant)
        item.notificationID = payload.collapseID
        // No newer event will replace a fallback, so it needs an expiry to end its lane's retries.
        item.expiresAtMilliseconds = item.expiresAtMilliseconds ?? WallTime(seconds: timestamp + storedSeconds)
        return item
    }

    /// Builds the start's payload for a variant, with the state of `update` if given, and with a stale date no earlier
    /// than `earliest`. A default date that does not fit is left out. Nil if the published payload needs no change, or
    /// if the result would be too large.
    private func payload(_ variant: Variant, update: EventRecord?, staleFrom earliest: WallTime) -> StartPayload? {
        let own: EventRecord = request.storedEvent.record
        let state: EventRecord = update ?? own
        let postdated: [UInt8]? = StaleDate.postdating(state, to: earliest)
        guard
            update != nil || postdated != nil || variant.alert != nil || variant.subscription != .unchanged
                || variant.generation > 0 || variant.isQuiet
        else { return nil }
        func carrying(_ bytes: [UInt8]) -> StartPayload? {
            payload(variant, start: update == nil ? bytes : Array(own.payload), update: update == nil ? nil : bytes)
        }
        return carrying(postdated ?? Array(state.payload)) ?? StaleDate.removingDefault(from: state).flatMap(carrying)
    }

    private func payload(_ variant: Variant, start: [UInt8], update: [UInt8]?) -> StartPayload? {
        func build(_ label: CardLabel?) -> StartPayload? {
            let labeled: [UInt8] =
                label?.added(to: start, isQuiet: variant.isQuiet)
                ?? (variant.isQuiet ? CardLabel.silenced(start) : start)
            return StartPayload(
                start: labeled, update: update, alert: variant.alert.map { request.targets.alerts[$0].json },
                subscription: variant.subscription)
        }
        let plain: CardLabel? = label(for: variant)
        guard var timed = plain, variant.provider == .apns, timed.generation == 1 else { return build(plain) }
        // A start that then waits or is retried keeps this time. That is safe, since it can only make a phone report.
        timed.sentAt = now.wall
        return build(timed) ?? build(plain)
    }

    private func label(for variant: Variant) -> CardLabel? {
        guard variant.generation > 0 else { return nil }
        let isOnChannel: Bool =
            variant.subscription == .unchanged
            ? request.options.followsChannel : ![.token, .neither].contains(variant.subscription)
        return CardLabel(
            activity: request.keyState.key.name, instance: request.plan.instance, generation: variant.generation,
            isOnChannel: isOnChannel, attribute: cardAttribute)
    }

    private func item(_ payload: [UInt8], _ layout: PayloadLayout, _ variant: Variant) -> PushItem {
        var item = PushItem(
            request.storedEvent, of: request.keyState, payload: payload, layout: layout, timestamp: timestamp,
            storedSeconds: storedSeconds)
        item.keyHandle = request.keyState.keyHandles.current
        item.registrant = variant.registrant
        item.important = true
        let record: EventRecord = request.storedEvent.record
        if let seconds = record.lifecycle?.startExpirationSeconds, seconds > 0, item.expirationSeconds > 0 {
            let latest: Int64 = record.expiresAtMilliseconds == nil ? .max : item.expirationSeconds
            item.expirationSeconds = min(latest, now.wallSeconds + Int64(seconds))
        }
        if request.isFinishing {
            let newsUntil: WallTime = request.dueAt + Tolerance.alertFreshness
            item.expirationSeconds = min(item.expirationSeconds, newsUntil.secondsRoundedUp)
            item.expiresAtMilliseconds = min(item.expiresAtMilliseconds ?? newsUntil, newsUntil)
        }
        return item
    }
}
