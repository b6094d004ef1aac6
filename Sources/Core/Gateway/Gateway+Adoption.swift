import CarillonActivityTypes
import CarillonCluster
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import Codes
import Wire

extension Gateway {
    /// Routes a `create` that names an existing APNs channel to the coordinator.
    mutating func adopt(
        _ channel: ChannelRequest, _ key: Key, _ app: UInt16, _ call: Call, _ core: NodeCore, now: Moment
    ) {
        let way = core.routeCoordinator()
        // An older coordinator would ignore the ID and create a second channel.
        if case .node = way, !core.featureLevel.supports(.channelAdoption) {
            let detail = "Adopting a channel needs every node to be upgraded"
            let nack = Nack(.upgradeIncomplete, sequence: channel.sequence, detail: detail)
            return finish(pending(channel.sequence, .channel(channel), call), .nack(nack))
        }
        let id = Array(channel.channelID.utf8)
        direct(.channel(channel), .channel(channel), call, way, core, now: now) { origin in
            .channel(.adopt(origin: origin, app: app, key: key, channelID: id, policy: channel.storage))
        }
    }
}
