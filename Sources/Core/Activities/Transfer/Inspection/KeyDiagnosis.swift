package import CarillonActivityTypes
package import CarillonPrimitives
package import LiveActivity
package import Wire

/// Facts beyond the outcomes of its events that help to explain why an activity's cards are missing or wrong.
package struct KeyDiagnosis: Sendable {
    /// Up to `KeyInspector.topicsMax` of the topics that the activity was started for, sorted by name.
    package var topics: [TopicRow] = []
    /// How many of the activity's quarantined tokens have each `TokenFault`, by name. Dead tokens are normal, and are
    /// left out.
    package var tokenFaults: [String: Int] = [:]
    /// How many starts were refused for each reason.
    package var startRefusals: [String: Int] = [:]
    package var typeMismatch: TypeMismatch?
    package var hasLostChannel: Bool = false
    package var frozen: [FrozenCards] = []
    package var noChannel: NoChannel?
    package var silencedEventID: [UInt8]?
    /// The `stale-date` of the activity's current state; nil if it has none.
    package var staleAt: WallTime?
    /// The backend's own channel that a `put` has named, and the one that a start has put its cards on.
    package var namedChannel: String?
    package var followedChannel: String?
    package var timeline: TimelineView?
    package var doubts: [PhoneDoubt] = []
    /// How many events of priority 10 the activity has sent in its current hour, and `priority_10_per_hour` if that is
    /// set.
    package var priorityUse: (count: Int, limit: Int?) = (0, nil)
    /// How many devices have got updates at priority 5 in that hour, because their own allowance was used up.
    package var loweredDeviceCount: Int = 0
    /// The one provider that all of the activity's devices are known to use; nil if they may use both.
    package var provider: PushProvider?
}
