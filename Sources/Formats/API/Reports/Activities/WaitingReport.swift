/// The response to a `waiting` query, for the console's overview: a node's most delayed, failed and busiest keys.
package struct WaitingReport: TypedReport {
    /// A key with the number of its recent events.
    package struct BusyKey: TypedReport {
        package var key = KeyReport()
        package var eventCount: Int64 = 0
        package var windowMilliseconds: Int64 = 0

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            key.code(&fields)
            fields.field("events", &eventCount)
            fields.field("window_ms", &windowMilliseconds)
        }
    }

    package var node: String = ""
    package var delayed: [KeyReport] = []
    package var missedCount: Int64?
    package var missedEarlierCount: Int64 = 0
    package var missed: [KeyReport] = []
    package var tokenlessCount: Int64?
    package var tokenless: [KeyReport] = []
    /// How many activities have had nothing but refused calls for five minutes, and some of them.
    package var lockedOutCount: Int64 = 0
    package var lockedOut: [KeyReport] = []
    package var busiest: [BusyKey] = []
    private var traffic: [TrafficSpan: [TrafficInterval]] = [:]
    /// By stage, the times since an event's arrival, as pairs of an upper bound in microseconds and a count.
    package var stages = ReportMap<[[Int64]]>()

    package init() {}

    /// Nil if the node does not report its traffic over this span.
    package subscript(span: TrafficSpan) -> [TrafficInterval]? {
        get { traffic[span] }
        set { traffic[span] = newValue }
    }

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("node", &node)
        fields.field("names", &delayed)
        fields.field("missed_count", &missedCount)
        fields.field("missed_earlier_count", &missedEarlierCount)
        fields.field("missed", &missed)
        fields.field("tokenless_count", &tokenlessCount)
        fields.field("tokenless", &tokenless)
        fields.field("refusing_count", &lockedOutCount)
        fields.field("refusing", &lockedOut)
        fields.field("busiest", &busiest)
        fields.field("traffic", &traffic[.quarterHour])
        fields.field("traffic_2h", &traffic[.twoHours])
        fields.field("traffic_day", &traffic[.day])
        fields.field("stages", &stages)
    }
}
