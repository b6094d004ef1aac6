import CarillonActivityTypes
import Wire

/// Release 0.8 stored no `PublishInput.callHash`, but the hash of the event, which also says whether the call cleared
/// an earlier timeline.
extension PutRetries {
    /// The timelines with which the stored hash of a call's event may have been computed.
    static func hashedTimelines(of event: PublishInput) -> [[TimelineEntry]?] {
        event.timeline == nil ? [nil, []] : [event.timeline]
    }
}
