/// A node's part of an app's `cluster_per_second`, or of its Firebase project's quota.
package struct CeilingShare: Hashable, Sendable {
    /// The index of the app.
    package let app: UInt16
    /// The ceiling of the whole cluster.
    package let clusterPerSecond: Double
    /// The part that this node may use, from 0 to 1.
    package let fraction: Double

    package let provider: PushProvider
    /// The number of nodes that share the ceiling.
    package let members: Int

    package init(
        app: UInt16, clusterPerSecond: Double, fraction: Double, provider: PushProvider = .apns, members: Int = 1
    ) {
        (self.provider, self.members) = (provider, members)
        (self.app, self.clusterPerSecond, self.fraction) = (app, clusterPerSecond, fraction)
    }

    /// The requests per second that this node may send.
    package var perSecond: Double { clusterPerSecond * fraction }
}
