package import CarillonActivityTypes
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// Reports how close this node is to its three limits on starts, for the status and the metrics. Nothing here refuses
/// a start, but each report must count what its limit counts, or a refusal would come without a warning.
///
/// A limit that follows the free memory is lowest for the app that holds the most already. The reports therefore pass
/// that app's share as `own`, and so show the first ceiling that any app will reach.
extension CardLayer {
    /// The limits that apply to all producers together.
    package var usages: [CapacityUsage] { [topicStartUsage, keptStartUsage] }

    /// A producer's use of its quota of `most` starts. `StartLimits.hasReached` applies that quota to two counts
    /// separately, so the higher one is reported.
    package func usage(of producer: [UInt8], most: Int) -> CapacityUsage {
        let sentInLastHour: Int = limits.history.count(of: StartTime.number(of: producer))
        let storedRecords: Int = records.countsByCreator[producer]
        // The hourly count is not kept by app, so all of it may belong to one.
        let largestAppShare: Int = max(sentInLastHour, records.countsByApp.largest)
        return context.usage(
            .producerStarts, of: producer, count: max(sentInLastHour, storedRecords), own: largestAppShare, most: most)
    }

    /// The records of topic starts on this node: one for each device and activity.
    private var topicStartUsage: CapacityUsage {
        let largestAppShare: Int = records.topicCounts.largest
        return context.usage(
            .topicStarts, count: records.topicCount, own: largestAppShare, most: context.settings.topicStartsMax)
    }

    /// The published starts of the running activity that keeps the most. Only activities that have passed half of the
    /// limit are tracked, so this is 0 until one has.
    private var keptStartUsage: CapacityUsage {
        largeActivities.usage(.activityStarts, most: Self.keptStartsMax) { activity in
            records[activity]?.requests.count ?? 0
        }
    }
}
