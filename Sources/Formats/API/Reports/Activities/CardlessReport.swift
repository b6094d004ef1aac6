/// Why no phone has a card of an activity.
package struct CardlessReport: TypedReport {
    package enum Cause: String, ReportValue {
        case noFollower = "no-follower"
        /// None of the named users and devices is registered.
        case noDevice = "no-device"
        case noAttributesType = "no-attributes-type"
        /// Every device lacks the card for a reason that `counts` gives.
        case devices
    }

    package var cause: Cause = .devices
    /// Whether users, apps or the backend wanted every card gone.
    package var isChosen: Bool = false
    /// Some of the topics that nobody follows.
    package var topics: [String] = []
    /// The number of devices by reason, such as `dismissed`.
    package var counts = ReportMap<Int64>()

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("cause", &cause)
        fields.field("is_chosen", &isChosen)
        fields.field("topics", &topics, omitting: [])
        fields.field("counts", &counts)
    }
}
