import CarillonActivityTypes
import CarillonChannels
import CarillonConsensus
import CarillonCoordination
import CarillonOwner
import CarillonPrimitives
import Codes
import Wire

/// Connects broadcast channels to the Raft log. The coordinator creates and deletes them, and every node passes their
/// state from the log to its `OwnerCore`.
final class ChannelService {
    private let settings: NodeCoreSettings
    private let owner: OwnerCore
    private let log: ClusterLog
    private let outbox: Outbox
    private let bridge: OwnerBridge

    private var controller: ChannelController
    private let replies: ChannelReplies
    private var earlyEvents = EarlyEvents()
    /// Whether this node is the coordinator.
    private var isLeading: Bool = false
    /// Whether this coordinator has no catalog yet, because it may write no channel's row below the floor.
    private var awaitsFloor: Bool = false

    init(
        _ settings: NodeCoreSettings, _ me: NodeID, _ owner: OwnerCore, _ log: ClusterLog, _ outbox: Outbox,
        _ bridge: OwnerBridge
    ) {
        self.settings = settings
        self.owner = owner
        self.log = log
        self.outbox = outbox
        self.bridge = bridge
        controller = ChannelController(settings: settings.core)
        replies = ChannelReplies(me, log, outbox)
    }

    var nextDeadline: BootTime? { controller.nextDeadline }
    var repliesDeadline: BootTime? { replies.nextDeadline }
    var earlyEventsDeadline: BootTime? { earlyEvents.nextDeadline }

    // MARK: On the coordinator

    func lead(with coordinator: Coordinator?) {
        isLeading = true
        replies.lead(with: coordinator)
        openCatalog()
    }

    private func openCatalog() {
        awaitsFloor = log.isBelowFloor
        guard !awaitsFloor else { return }
        controller.lead(log.state.channels, appIndex: owner.appIndex)
        if log.consensus?.isTransferring == true { pause(dropping: []) }
    }

    func stepDown() {
        isLeading = false
        awaitsFloor = false
        replies.stepDown()
        outbox.collect { controller.stepDown(into: &$0) }
    }

    /// Emits the replies and APNs requests that were waiting for log entries up to `index`.
    func applied(upTo index: UInt64, now: Moment) {
        if awaitsFloor { openCatalog() }
        emit(now: now) { controller.applied(upTo: index, into: &$0) }
    }

    /// Emits the replies whose owners have confirmed. Call it after consensus has handled a message.
    func releaseReplies(now: Moment) { replies.releaseConfirmed(now: now.boot) }

    /// Starts the channel operations that are due.
    func advance(now: Moment) {
        resumeChannels()
        controller.advance(now: now.boot, isLeading: isLeading)
        carryOutChannels(now: now)
        replies.askOwners(now: now.boot)
    }

    func channel(_ request: ChannelInput, now: Moment) {
        controller.use(log.featureLevel)
        guard isLeading, controller.handle(request, now: now) else {
            if let origin = request.origin { outbox.emit(ChannelController.moved(origin)) }
            return
        }
        replies.expect(request)
        carryOutChannels(now: now)
    }

    private func carryOutChannels(now: Moment) {
        let wanted = controller.takeWanted()
        for (position, effect) in wanted.enumerated() {
            switch effect {
            case .write(let key, let value):
                guard propose([.channel(key: Array(key.nameBytes), value: value)], now: now) else {
                    return pause(dropping: wanted[position...])
                }
            case .writeBoth(let key, let value, let formers):
                let name = Array(key.nameBytes)
                let rows: [ClusterCommand] = [
                    .channel(key: FormerChannels.key(beside: name), value: formers), .channel(key: name, value: value),
                ]
                guard propose(rows, now: now) else {
                    return pause(dropping: wanted[position...])
                }
            case .writeScope(let app, let row):
                guard propose([.channel(key: ChannelScope.key(app: app), value: row)], now: now) else {
                    return pause(dropping: wanted[position...])
                }
            case .manage(let intent, let app, let operation):
                emitWhenApplied(.manage(intent: intent, app: app, operation), now: now)
            case .response(let origin, let reply):
                emitWhenApplied(.reply(origin: origin, reply), now: now)
            case .changed: break
            case .notice(let notice): outbox.emit(.notice(notice))
            }
        }
    }

    private func pause(dropping rest: ArraySlice<ChannelCatalog.Effect>) {
        replies.forgetRequests()
        outbox.collect { controller.pause(untilApplied: log.consensus?.lastIndex ?? 0, dropping: rest, into: &$0) }
    }

    private func emitWhenApplied(_ effect: NodeEffect, now: Moment) {
        emit(now: now) { controller.after(effect, applied: log.stateIndex, into: &$0) }
    }

    private func emit(now: Moment, _ collect: (inout [NodeEffect]) -> Void) {
        var effects: [NodeEffect] = []
        collect(&effects)
        for effect in effects { replies.emit(effect, now: now.boot) }
    }

    /// Proposes channel rows to the log as one entry; false if the log rejects it.
    private func propose(_ rows: [ClusterCommand], now: Moment) -> Bool {
        let index = log.consensus?.propose(ClusterCommand.encode(rows), now: now.boot)
        if let index { controller.proposed(index) }
        return index != nil
    }

    /// Rebuilds a paused `ChannelCatalog` from the Raft log, once the entries proposed before the pause are applied.
    private func resumeChannels() {
        // The log rejects proposals during a leadership transfer, so a channel created now could not be recorded.
        guard isLeading, log.consensus?.isTransferring != true, controller.resumes(applied: log.stateIndex) else {
            return
        }
        controller.lead(log.state.channels, appIndex: owner.appIndex)
    }

    // MARK: On every node

    /// Applies new settings after apps were added or changed.
    func use(_ new: OwnerSettings) { controller.use(new) }

    func showChannels(of apps: Set<String>, now: Moment) {
        let names: [[UInt8]] = log.state.channels.keys.filter { name in
            guard let key = Key(nameBytes: name) else { return false }
            return apps.contains(key.app)
        }
        for name in names.sorted(by: { $0.lexicographicallyPrecedes($1) }) {
            showChannel(name, now: now)
        }
        guard !names.isEmpty, isLeading, !awaitsFloor else { return }
        // The catalog skipped these channels while their apps were not configured, and would create them again.
        // Pausing makes it rebuild from the log.
        pause(dropping: [])
    }

    /// Passes a channel's state from the log to `OwnerCore`, followed by the events that waited for the channel.
    func showChannel(_ row: [UInt8], now: Moment) {
        let name = FormerChannels.name(besideKey: row) ?? row
        guard let key = Key(nameBytes: name) else { return }
        guard let app = owner.appIndex[key.app] else {
            return owner.loader.noteUnconfiguredChannel(key, exists: log.state.channels[name] != nil)
        }
        var entry = log.state.channels[name].flatMap { ChannelEntry(row: $0, app: app) }
        let former = log.state.channels[FormerChannels.key(beside: name)].flatMap { FormerChannels(row: $0) }
        entry?.alsoServed = former?.served ?? []
        bridge.tellOwner(.channelChanged(key: key, entry), now: now)
        if entry?.takesEvents == true, earlyEvents.nextDeadline != nil { serveEarlyEvents(now: now) }
    }

    // MARK: Events that come before their channel

    /// Holds an event whose channel may yet appear in the log, or refuses it if too many wait. Returns true in both
    /// cases, and false if the caller should handle the request now. The coordinator never waits for a channel, since
    /// it knows every one whose creation was confirmed.
    func waitsForChannel(_ request: OwnerInput, now: Moment) -> Bool {
        guard !isLeading && lacksChannel(request) || earlyEvents.holdsUp(request),
            let origin = owner.subject(of: request)?.origin
        else { return false }
        if !earlyEvents.add(request, now: now.boot) {
            let fault = Fault(.overloaded, "too many events are waiting for their channels to be created")
            let pause = settings.core.overloadRetryMilliseconds
            outbox.emit(.reply(origin: origin, .refused(fault, retryMilliseconds: pause)))
        }
        return true
    }

    /// Passes the events that have timed out waiting for their channel to `OwnerCore`, so that they get a response.
    func respondToOverdue(now: Moment) {
        guard let deadline = earlyEvents.nextDeadline, deadline <= now.boot else { return }
        serveEarlyEvents(now: now)
    }

    private func serveEarlyEvents(now: Moment) {
        for event in earlyEvents.takeDue(now: now.boot, lacksChannel: lacksChannel) {
            bridge.tellOwner(event, now: now)
        }
    }

    private func lacksChannel(_ request: OwnerInput) -> Bool {
        guard let key = request.firstKey, key.kind == .channel else { return false }
        return !owner.hasChannel(key)
    }
}
