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
        if let detail = channel.upgradeRefusal(at: core.featureLevel, way) {
            let nack = Nack(.upgradeIncomplete, sequence: channel.sequence, detail: detail)
            return finish(pending(channel.sequence, .channel(channel), call), .nack(nack))
        }
        let (id, marks): ([UInt8], ChannelMarks) = (Array(channel.channelID.utf8), channel.marks(at: core.featureLevel))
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
    /// The marks for the name that gets `channelID`. An older node could not read its row if it had any.
    func marks(at level: FeatureLevel) -> ChannelMarks {
        guard level.supports(.channelMarks) else { return [] }
        let origin: ChannelMarks = isImported ? [] : .adopted
        return isPermanent ? origin.union(.permanent) : origin
    }

    fileprivate func upgradeRefusal(at level: FeatureLevel, _ way: Routing) -> String? {
        // A node without a coordinator may have just started, and not know the cluster's level yet.
        if case .nowhere = way { return nil }
        if isPermanent, !level.supports(.channelMarks) { return "`permanent` needs every node to be newer than 0.9" }
        // An older coordinator would ignore the ID and create a second channel.
        guard case .node = way, !level.supports(.channelAdoption) else { return nil }
        return "Adopting a channel needs every node to be upgraded"
    }
}
