internal import CarillonConfiguration
internal import CarillonCoordination

extension Settings {
    /// The apps that have a cluster ceiling.
    var ceilings: [Ceiling] {
        apps.enumerated().compactMap { index, app in
            let rate = clusterPerSecond(of: app)
            return rate > 0 ? Ceiling(app: UInt16(index), name: app.name, perSecond: rate) : nil
        }
    }
}
