package import CarillonActivityTypes
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// How full the tables of starts are, for the app that has the most.
extension CardLayer {
    package var fillings: [Filling] {
        [
            context.filling(
                .topicStarts, count: records.topicCount, own: records.topicCounts.largest,
                most: context.settings.topicStartsMax),
            largeActivities.filling(.activityStarts, most: Self.keptStartsMax) { records[$0]?.requests.count ?? 0 },
        ]
    }

    package func filling(of producer: [UInt8], most: Int) -> Filling {
        let sent: Int = limits.history.count(of: StartTime.number(of: producer))
        return context.filling(
            .producerStarts, of: producer, count: max(sent, records.countsByCreator[producer]),
            own: max(sent, records.countsByApp.largest), most: most)
    }
}
