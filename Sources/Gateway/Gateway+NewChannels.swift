import Cluster
import Codes
import Delivery
import Wire

/// Creates channels on their first event, for producers with `makes_channels` in [producer.NAME].
extension Gateway {
    /// Holds an event for a missing channel and requests the channel, if the producer may create it. Returns true if
    /// the event was held or refused.
    mutating func waitsForNewChannel(
        _ event: InspectedPublish, _ call: Call, _ session: Session, app: UInt16, _ core: NodeCore,
        now: Moment
    ) -> Bool {
        let key = event.publish.target.name
        guard key.kind == .channel, settings.access.makesChannels(user: session.user, role: session.role) else {
            return false
        }
        let isAskedFor = newChannels.contains(key)
        guard isAskedFor || !core.hasChannel(key) else { return false }
        guard isAskedFor || session.allowance.takeCommand(now: now.bootMilliseconds) else {
            let nack = noteTooManyCommands(event.publish.sequence, session.user)
            finish(pending(event.publish.sequence, .publish, call), .nack(nack))
            return true
        }
        guard newChannels.hasRoom(for: call.user) else {
            refuse(
                pending(event.publish.sequence, .publish, call), Fault(.overloaded, "too many wait for new channels"))
            return true
        }
        var held: Half = (event, call)
        if let activity = event.publish.activity {
            // The activity's half does not wait, or later events for the activity alone would overtake it.
            let halves = split(event, activity, call)
            held = halves.channel
            accept(halves.activity.event, halves.activity.call, app: app, core, now: now)
        }
        newChannels.add(
            NewChannels.Waiting(event: held.event, call: held.call, app: app), for: key, now: now.bootMilliseconds)
        if !isAskedFor {
            let wish = ProducerMessage.channel(ChannelRequest(action: .create, app: key.app, channel: key.name))
            let own = Call(caller: .newChannel(key), user: session.userBytes, audited: session.audited(wish))
            carry(wish, own, core, now: now)
        }
        return true
    }

    /// Routes held events whose channel now exists, and refuses them if its creation failed or timed out.
    mutating func watchNewChannels(_ core: NodeCore, now: Moment) {
        guard !newChannels.isEmpty else { return }
        for (events, refusal) in newChannels.takeDone(now: now.bootMilliseconds, { core.hasChannel($0) }) {
            for waiting in events {
                guard var nack = refusal else {
                    accept(waiting.event, waiting.call, app: waiting.app, core, now: now)
                    continue
                }
                nack.sequence = waiting.event.publish.sequence
                finish(pending(waiting.event.publish.sequence, .publish, waiting.call), .nack(nack))
            }
        }
    }
}
