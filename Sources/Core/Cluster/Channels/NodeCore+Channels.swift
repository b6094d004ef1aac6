import Activities
import Codes
import Consensus
import Coordination
import Delivery
package import Wire

/// Channels: the coordinator makes and removes them, every node sends to them.
extension NodeCore {
    func channel(_ request: ChannelInput, now: Moment) {
        guard coordinatesTerm != nil, channels.handle(request, now: now) else {
            if let origin = request.origin { effects.append(ChannelDesk.moved(origin)) }
            return
        }
        carryOutChannels(now: now)
    }

    func carryOutChannels(now: Moment) {
        let wanted = channels.takeWanted()
        for (position, effect) in wanted.enumerated() {
            switch effect {
            case .write(let key, let value):
                guard propose([.channel(key: Array(key.nameBytes), value: value)], now: now) else {
                    return channels.pause(
                        untilApplied: consensus?.lastIndex ?? 0, dropping: wanted[position...], into: &effects)
                }
            case .writeBoth(let key, let value, let formers):
                let name = Array(key.nameBytes)
                let rows: [ClusterCommand] = [
                    .channel(key: FormerChannels.key(beside: name), value: formers), .channel(key: name, value: value),
                ]
                guard propose(rows, now: now) else {
                    return channels.pause(
                        untilApplied: consensus?.lastIndex ?? 0, dropping: wanted[position...], into: &effects)
                }
            case .writeScope(let app, let row):
                guard propose([.channel(key: ChannelScope.key(app: app), value: row)], now: now) else {
                    return channels.pause(
                        untilApplied: consensus?.lastIndex ?? 0, dropping: wanted[position...], into: &effects)
                }
            case .manage(let intent, let app, let operation):
                channels.after(
                    .manage(intent: intent, app: app, operation), applied: consensus?.applied ?? 0, into: &effects)
            case .answer(let origin, let reply):
                channels.after(
                    .reply(origin: origin, reply), applied: consensus?.applied ?? 0, into: &effects)
            case .changed: break
            case .notice(let notice): effects.append(.notice(notice))
            }
        }
    }

    /// Proposes channel rows to the log as one entry; false if the log rejects it.
    private func propose(_ rows: [ClusterCommand], now: Moment) -> Bool {
        let index = consensus?.propose(ClusterCommand.encode(rows), now: now.bootMilliseconds)
        if let index { channels.proposed(index) }
        return index != nil
    }

    /// Rebuilds the catalogue from the log after one of its rows was rejected.
    func resumeChannels() {
        // The log rejects proposals during a leadership transfer, so a channel created now could not be recorded.
        guard coordinatesTerm != nil, consensus?.isTransferring != true, channels.resumes(applied: stateIndex) else {
            return
        }
        channels.lead(state.channels, appIndex: owner.appIndex)
    }

    /// Whether this node knows a channel of this name that takes events.
    package func hasChannel(_ key: Key) -> Bool { owner.hasChannel(key) }

    /// Passes a channel's state from the log to `OwnerCore`, followed by the events that waited for the channel.
    func showChannel(_ row: [UInt8], now: Moment) {
        let name = FormerChannels.name(besideKey: row) ?? row
        guard let key = Key(nameBytes: name) else { return }
        guard let app = owner.appIndex[key.app] else {
            return owner.noteUnconfiguredChannel(key, exists: state.channels[name] != nil)
        }
        var entry = state.channels[name].flatMap { ChannelEntry(row: $0, app: app) }
        let former = state.channels[FormerChannels.key(beside: name)].flatMap { FormerChannels(row: $0) }
        entry?.alsoServed = former?.served ?? []
        tellOwner(.channelChanged(key: key, entry), now: now)
        if entry?.takesEvents == true, earlyEvents.nextDeadline != nil { serveEarlyEvents(now: now) }
    }

    // MARK: Events that come before their channel

    /// Holds an event whose channel may yet appear in the log, or refuses it if too many wait. Returns false if the
    /// request should be handled now. The coordinator never waits: it knows every channel whose creation was confirmed.
    func waitsForChannel(_ request: OwnerInput, now: Moment) -> Bool {
        guard coordinatesTerm == nil && lacksChannel(request) || earlyEvents.holdsUp(request),
            let origin = owner.subject(of: request)?.origin
        else { return false }
        if !earlyEvents.add(request, now: now.bootMilliseconds) {
            let fault = Fault(.overloaded, "too many events are waiting for their channels to be created")
            let pause = settings.core.overloadRetryMilliseconds
            effects.append(.reply(origin: origin, .refused(fault, retryMilliseconds: pause)))
        }
        return true
    }

    /// Answers events whose channel has not come.
    func answerOverdue(now: Moment) {
        guard let deadline = earlyEvents.nextDeadline, deadline <= now.bootMilliseconds else { return }
        serveEarlyEvents(now: now)
    }

    private func serveEarlyEvents(now: Moment) {
        for event in earlyEvents.takeDue(now: now.bootMilliseconds, lacksChannel: lacksChannel) {
            tellOwner(event, now: now)
        }
    }

    private func lacksChannel(_ request: OwnerInput) -> Bool {
        guard let key = request.firstKey, key.kind == .channel else { return false }
        return !owner.hasChannel(key)
    }
}
