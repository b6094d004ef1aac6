package import CarillonPrimitives
import Wire

/// What a key remembers in order to compare a `put` with earlier calls, and to let each `alert_id` alert once. It holds
/// only hashes (`StableHash`), of which 0 means none.
package struct RunMemory: Hashable, Sendable {
    /// The instance that all other fields, except `pastRuns` and `replacedRuns`, are about.
    package var instance: UInt32
    /// Whether the instance is served by `put`, so that a card started after its end waits for the next run.
    package var usesPut: Bool = false
    /// The `run` of the instance.
    package var run: UInt64 = 0
    package var closure: RunClosure = .byEvent
    /// The runs that are over, oldest first.
    package internal(set) var pastRuns: [UInt64] = []
    /// The runs that another has followed before their backend ended them. Their calls are no stragglers.
    package internal(set) var replacedRuns: [UInt64] = []
    /// The `run` that was over when an admin reset it. If it reopens, its alerts stay used up.
    package internal(set) var resetRun: UInt64 = 0
    /// These three are of the previous call. Any event that is not from `put` or a timeline clears `content`.
    package var content: UInt64 = 0
    package var alert: UInt64 = 0
    package var audience: RunAudience = .none
    /// These two are of the run's first call that started cards.
    package var attributes: UInt64 = 0
    package var attributesType: UInt64 = 0
    /// Whether the audience has users who get notifications, but no cards.
    package var notifiesUsers: Bool = false
    /// They may be those of calls that changed nothing.
    package internal(set) var revisions = Revisions()
    /// When the run opened, or its audience last grew.
    package var grownAt: WallTime = .zero
    /// The alerts of the last minute, oldest first.
    var recentAlerts: [RunRecord.SentAlert] = []
    /// The `alert_id`s that have been sent in this run, oldest first.
    package internal(set) var alertIDs: [UInt64] = []

    /// The latest `start_at_ms` from before the run's cards came.
    package var startAt: WallTime?
    /// The name of the run's own channel; empty for none. Only `NamedChannels` stores it.
    package var channel: [UInt8] = []

    package init(instance: UInt32 = 1) { self.instance = instance }
}
