import CarillonActivityTypes
import CarillonCluster
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import Codes
import Wire

/// Creates channels on their first event, for producers with `makes_channels` in [producer.NAME].
extension Gateway {
    /// Holds an event for a missing channel and requests the channel, if the producer may create it. Returns true if
    /// the event was held or refused.
    mutating func waitsForNewChannel(
        _ publish: Publish, _ inspection: Inspection, _ call: Call, _ session: Session, app: UInt16, _ core: NodeCore,
        now: Moment
    ) -> Bool {
        let key = publish.target.name
        guard key.kind == .channel, settings.access.makesChannels(user: session.user, role: session.role) else {
            return false
        }
        let isAskedFor = newChannels.contains(key)
        guard isAskedFor || !core.hasChannel(key) else { return false }
        guard isAskedFor || session.allowance.takeCommand(now: now.boot) else {
            let nack = noteTooManyCommands(publish.sequence, session.user)
            finish(pending(publish.sequence, .publish, call), .nack(nack))
            return true
        }
        guard newChannels.hasRoom(for: call.user) else {
            refuse(
                pending(publish.sequence, .publish, call),
                Fault(.overloaded, "Too many events are waiting for channel creation"))
            return true
        }
        var held: Half = (publish, call)
        if let activity = publish.activity {
            // Publish to the activity now and hold only the channel's event, or later events could overtake it.
            let halves = split(publish, activity, call)
            held = halves.channel
            accept(halves.activity.publish, inspection, halves.activity.call, app: app, core, now: now)
        }
        let waiting = NewChannels.Waiting(
            publish: held.publish, inspection: inspection, call: held.call, app: app, since: arrivedAt)
        newChannels.add(waiting, for: key, now: now.boot)
        if !isAskedFor {
            let wish = ProducerMessage.channel(ChannelRequest(action: .create, app: key.app, channel: key.name))
            let own = Call(caller: .newChannel(key), user: session.userBytes, audited: session.audited(wish))
            carry(wish, own, core, now: now)
        }
        return true
    }

    /// Routes held events whose channel now exists, and refuses them if its creation failed or timed out, or if
    /// they may be outdated by now.
    mutating func watchNewChannels(_ core: NodeCore, now: Moment) {
        guard !newChannels.isEmpty else { return }
        for (events, failure) in newChannels.takeDone(now: now.boot, { core.hasChannel($0) }) {
            for waiting in events {
                let nack =
                    failure ?? refusal(ofWaiting: .publish(waiting.publish), since: waiting.since, core, now: now)
                guard var nack else {
                    accept(waiting.publish, waiting.inspection, waiting.call, app: waiting.app, core, now: now)
                    continue
                }
                nack.sequence = waiting.publish.sequence
                finish(pending(waiting.publish.sequence, .publish, waiting.call), .nack(nack))
            }
        }
    }
}

extension Gateway {
    /// Routes a `create` that adopts an existing APNs channel, or makes a channel permanent, to the coordinator.
    mutating func createMarked(
        _ channel: ChannelRequest, _ key: Key, _ app: UInt16, _ call: Call, _ core: NodeCore, now: Moment
    ) {
        let way: Routing = core.routeCoordinator()
        let id: [UInt8] = Array(channel.channelID.utf8)
        let marks: ChannelMarks = channel.marks
        let producer = ChannelProducer(name: call.user, channelsMax: limits(of: call.user).channels)
        direct(.channel(channel), .channel(channel), call, way, core, now: now) { origin in
            .channel(
                channel.isAdoption
                    ? .adopt(origin: origin, app: app, key: key, channelID: id, policy: channel.storage, marks: marks)
                    : .createPermanent(origin: origin, app: app, key: key, policy: channel.storage, by: producer))
        }
    }
}

extension ChannelRequest {
    /// The marks for the name that gets `channelID`.
    var marks: ChannelMarks {
        let origin: ChannelMarks = isImported ? [] : .adopted
        return isPermanent ? origin.union(.permanent) : origin
    }
}
