package import CarillonPrimitives
package import Wire

/// Facts beyond the outcomes of its events that help to explain why an activity's cards are missing or wrong.
package struct KeyDiagnosis: Sendable {
    /// Some of its topics.
    package var topics: [TopicRow] = []
    /// How many of its quarantined tokens have each fault. Dead tokens are normal, and are left out.
    package var tokenFaults: [String: Int] = [:]
    /// How many starts were refused for each reason.
    package var startRefusals: [String: Int] = [:]
    package var typeMismatch: TypeMismatch?
    package var hasLostChannel: Bool = false
    /// In milliseconds since 1970.
    package var staleAt: Int64?
    package var timeline: TimelineView?
    /// How many events of priority 10 it has had in its current hour, and `priority_10_per_hour` if that is set.
    package var priorityUse: (count: Int, limit: Int?) = (0, nil)
    /// The one provider that all its devices are known to use; nil if they may use both.
    package var provider: PushProvider?
}
