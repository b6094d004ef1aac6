import CarillonActivityTypes
import CarillonCluster
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import Codes
import Wire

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
