package import CarillonPrimitives
package import Wire

/// Moves or cancels starts that are not due yet. The reply is `CardResponse.rescheduled`.
package struct ScheduleInput: Hashable, Sendable {
    package enum Operation: Hashable, Sendable {
        /// Makes the starts due at this time. A time in the past means now.
        case move(notBeforeMilliseconds: WallTime)
        case cancel
    }

    /// The caller's connection and request.
    package var origin: UInt64
    package var operation: Operation
    package var key: Key
    /// The event ID of the start to move or cancel; nil means all scheduled starts of the activity.
    package var eventID: [UInt8]?
    /// For a move: whether the timeline's pending entries move by as much as the earliest start.
    package var movesTimeline: Bool = false
    /// The name of the calling producer, which may move a start only if it would be allowed to publish it. Empty if
    /// that was already checked.
    package var producer: [UInt8] = []

    package init(origin: UInt64, _ operation: Operation, key: Key, eventID: [UInt8]? = nil) {
        self.origin = origin
        self.operation = operation
        self.key = key
        self.eventID = eventID
    }
}
