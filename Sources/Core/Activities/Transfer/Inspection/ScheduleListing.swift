package import CarillonActivityTypes
import CarillonCards
import CarillonDelivery
import CarillonKeys
package import Wire

/// The next scheduled starts of one node, for the console.
package struct ScheduleListing {
    package struct Row {
        package let key: Key
        package let start: ScheduledStart
        /// The start's first topics, at most `topicsMax`.
        package let topics: [TopicRow]
    }

    /// Most activities that are scanned, and most starts that are sorted.
    private static let scanMax: Int = 20_000
    private static let topicsMax: Int = 8

    /// The matching scheduled starts, the earliest first.
    package private(set) var rows: [Row] = []
    /// How many scheduled starts match, including those that `rows` leaves out.
    package private(set) var count: Int = 0
    package private(set) var isWhole: Bool

    /// Lists the starts of the activities whose name contains `text`.
    init(_ schedules: ScheduleEditor, topics: TopicInspector, holding text: [UInt8], atMost most: Int) {
        let activities: [KeyState] = schedules.activities(atMost: Self.scanMax + 1)
        isWhole = activities.count <= Self.scanMax
        var found: [(keyState: KeyState, start: ScheduledStart)] = []
        var effort: Int = 0
        for keyState in activities where !keyState.stem.isOfPartition && keyState.stem.ownNameBytes.holds(text) {
            let number: Int = schedules.count(of: keyState)
            count += number
            guard effort + number <= Self.scanMax else {
                isWhole = false
                continue
            }
            effort += number
            found += schedules.starts(of: keyState, atMost: most).map { (keyState, $0) }
        }
        rows = found.sorted { $0.start.dueAt < $1.start.dueAt }.prefix(most).map { keyState, start in
            let own: [TopicRow] = start.targets.topics.prefix(Self.topicsMax).map {
                topics.row($0, app: keyState.account.app)
            }
            return Row(key: keyState.key, start: start, topics: own)
        }
    }
}
