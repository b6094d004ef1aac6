internal import CarillonAPNs
internal import CarillonConfiguration
internal import CarillonCoordination
import CarillonPrimitives

extension Settings {
    /// The limit on pushes per second from all nodes together (`cluster_per_second`), for each app that has one.
    var ceilings: [Ceiling] {
        apps.enumerated().compactMap { index, app in
            let rate = clusterPerSecond(of: app)
            return rate > 0 ? Ceiling(app: UInt16(index), name: app.name, perSecond: rate) : nil
        }
    }
}

extension FCMService {
    /// Each Firebase project's quota as a cluster-wide rate limit named `fcm:PROJECT`. No app's name has a colon, so
    /// the names cannot clash.
    var ceilings: [Ceiling] {
        quotas.map { Ceiling(app: $0.app, name: "fcm:" + $0.project, perSecond: $0.perSecond, provider: .fcm) }
    }
}
