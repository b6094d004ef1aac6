package import CarillonDelivery
package import CarillonDevices
package import CarillonKeys
package import CarillonRows

/// Delivers each key's newest state to its subscribers.
///
/// This type only composes the parts. Each part knows only those that `init` creates before it, and none sends starts,
/// which `CardLayer` does.
package final class EventLayer {
    package let keys: KeyStore
    package let writer: KeyWriter
    package let tokens: UpdateTokens
    package let timers = KeyTimers()
    package let timelines: Timelines
    package let mutes: MuteFilter
    package let envelopes = CardEnvelopes()
    package let reminders: StateReminders
    package let cardRemovals: CardRemovals
    package let monitor: DeliveryMonitor
    package let scheduler: SendScheduler
    package let repeats: PriorityRepeats
    package let settler: Settler
    package let namedChannels: NamedChannels
    package let recorder: EventRecorder
    package let dispatcher: Dispatcher
    package let rejections: TokenRejections
    package let handoff: EventHandoff
    package let reports: ReportHandler
    package let tokenLoader: TokenLoader
    package let recovery: KeyRecovery

    package init(context: OwnerContext, registry: DeviceRegistry, admission: AdmissionSettings) {
        keys = KeyStore(context: context)
        writer = keys.writer
        timelines = Timelines(context: context, timers: timers, writer: keys.writer)
        tokens = UpdateTokens(context: context, registry: registry)
        mutes = MuteFilter(registry: registry)
        cardRemovals = CardRemovals(context: context, envelopes: envelopes)
        reminders = StateReminders(context: context, envelopes: envelopes)
        monitor = DeliveryMonitor(context: context, keys: keys, tokens: tokens)
        scheduler = SendScheduler(context: context, admission: admission)
        repeats = PriorityRepeats(context: context, registry: registry, scheduler: scheduler)
        settler = Settler(
            context: context, keys: keys, tokens: tokens, monitor: monitor, scheduler: scheduler,
            logFeed: LogFeed(context: context, registry: registry))
        namedChannels = NamedChannels(context: context, keys: keys, settler: settler)
        recorder = EventRecorder(context: context, keys: keys, monitor: monitor, scheduler: scheduler, settler: settler)
        let offers = OfferBuilder(
            context: context, keys: keys, registry: registry, monitor: monitor, scheduler: scheduler, mutes: mutes,
            reminders: reminders, repeats: repeats)
        dispatcher = Dispatcher(
            context: context, keys: keys, monitor: monitor, scheduler: scheduler, settler: settler, offers: offers)
        rejections = TokenRejections(context: context, keys: keys, registry: registry, tokens: tokens, settler: settler)
        handoff = EventHandoff(context: context, keys: keys, tokens: tokens, settler: settler)
        reports = ReportHandler(
            context: context, keys: keys, tokens: tokens, monitor: monitor, settler: settler, rejections: rejections,
            handoff: handoff)
        tokenLoader = TokenLoader(
            context: context, keys: keys, tokens: tokens, settler: settler, rejections: rejections)
        recovery = KeyRecovery(
            context: context, keys: keys, monitor: monitor, scheduler: scheduler, handoff: handoff, timers: timers,
            timelines: timelines, repeats: repeats, namedChannels: namedChannels)
    }

    /// Breaks the reference cycles between keys, tokens and starts, because a node may restart within its process.
    deinit {
        tokens.active.dissolve()
        for keyState in keys.states.slots { keyState?.vacate() }
    }

    /// Removes a key from all tables of this layer, so that later lane reports about it are ignored. The caller must
    /// remove it from its shard's list of keys, and deal with its tokens and rows.
    package func vacate(_ keyState: KeyState) {
        scheduler.remove(keyState)
        monitor.remove(keyState)
        timers.remove(keyState)
        mutes.setTopics([], of: keyState)
        settler.unwatchExpiry(of: keyState)
        keys.remove(keyState)
        keyState.vacate()
    }
}
