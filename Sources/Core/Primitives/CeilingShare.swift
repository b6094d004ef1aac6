/// The part of a ceiling that one node may use. A *ceiling* is a cluster-wide rate limit: an app's
/// `cluster_per_second`, or the quota of its Firebase project.
package struct CeilingShare: Hashable, Sendable {
    /// The app's index in the list of configured apps.
    package let app: UInt16
    /// The requests per second that all nodes together may send.
    package let clusterPerSecond: Double
    /// The part that this node may use, from 0 to 1.
    package let fraction: Double

    package let provider: PushProvider
    /// The number of nodes that share the ceiling.
    package let members: Int

    package init(
        app: UInt16, clusterPerSecond: Double, fraction: Double, provider: PushProvider = .apns, members: Int = 1
    ) {
        self.provider = provider
        self.members = members
        self.app = app
        self.clusterPerSecond = clusterPerSecond
        self.fraction = fraction
    }

    /// The requests per second that this node may send.
    package var perSecond: Double { clusterPerSecond * fraction }
}
