internal import CarillonAPNs
internal import CarillonConfiguration
internal import CarillonCoordination
import CarillonPrimitives

extension Settings {
    /// The apps that have a cluster ceiling.
    var ceilings: [Ceiling] {
        apps.enumerated().compactMap { index, app in
            let rate = clusterPerSecond(of: app)
            return rate > 0 ? Ceiling(app: UInt16(index), name: app.name, perSecond: rate) : nil
        }
    }
}

extension FCMService {
    /// The ceiling of each Firebase project. Its name cannot clash with an app's, which never has a colon.
    var ceilings: [Ceiling] {
        quotas.map { Ceiling(app: $0.app, name: "fcm:" + $0.project, perSecond: $0.perSecond, provider: .fcm) }
    }
}
