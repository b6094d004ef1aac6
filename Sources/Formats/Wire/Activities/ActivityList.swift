package import LiveActivity

/// One page of activities. A page can be short or empty without being the last.
public struct ActivityList: Hashable, Sendable {
    /// Selects activities. One that is live and has a further start scheduled matches both.
    public enum Status: String, CaseIterable, Sendable {
        /// It has a start that is not due yet.
        case scheduled
        /// It has had an event, and has not ended.
        case live
        /// Its latest instance has ended.
        case ended
    }

    /// The latest instance of an activity.
    public struct Entry: Hashable, Sendable {
        /// The name.
        public let activity: String
        /// The instance number.
        public let instance: UInt32
        /// A `Status`; `lost` if `lostCount` is above 0; or `none` if it has had no event but cancelled starts.
        public let status: String
        /// When the latest event was stored, in milliseconds since 1970; 0 before the first.
        public package(set) var updatedAtMilliseconds: Int64 = 0
        /// How many update tokens it has.
        public package(set) var tokenCount: Int = 0
        /// How many starts are scheduled.
        public package(set) var scheduledCount: Int = 0
        /// The earliest 20 of them.
        public package(set) var scheduled: [ScheduledStartView] = []
        /// How many scheduled starts, events and timeline entries a recovery or restore has dropped.
        public package(set) var lostCount: Int = 0
        /// The earliest 20 of them.
        package var lost: [PlanView] = []
        /// Whether the name is that of a channel. Only the status `lost` lists channels.
        public package(set) var isChannel: Bool = false
        /// When its scheduled end is due, in milliseconds since 1970; nil if it has none.
        public package(set) var endsAtMilliseconds: Int64?

        package init(activity: String, instance: UInt32, status: String) {
            (self.activity, self.instance, self.status) = (activity, instance, status)
        }

        init(_ json: JSONValue) {
            self.init(
                activity: json.word("activity"), instance: UInt32(json.number("instance")), status: json.word("status"))
            updatedAtMilliseconds = json["updated_at_ms"]?.integer ?? 0
            (tokenCount, scheduledCount) = (json.number("token_count"), json.number("scheduled_count"))
            scheduled = (json["scheduled"]?.array ?? []).map(ScheduledStartView.init)
            (lostCount, isChannel) = (json.number("lost_count"), json["is_channel"]?.bool == true)
            lost = (json["lost"]?.array ?? []).map { PlanView($0) }
            endsAtMilliseconds = json["ends_at_ms"]?.integer
        }

        var json: JSONValue {
            let fields: JSONValue = [
                "activity": .string(activity), "instance": .count(instance), "status": .string(status),
                "updated_at_ms": .integer(updatedAtMilliseconds), "token_count": .count(tokenCount),
                "scheduled_count": .count(scheduledCount), "scheduled": .array(scheduled.map(\.json)),
            ]
            var members: [JSONValue.Member] = fields.object ?? []
            if let endsAtMilliseconds { members.append(.init("ends_at_ms", .integer(endsAtMilliseconds))) }
            if lostCount > 0 {
                members += [.init("lost_count", .count(lostCount)), .init("lost", .array(lost.map(\.json)))]
            }
            if isChannel { members.append(.init("is_channel", .bool(true))) }
            return .object(members)
        }

        /// The approximate size as JSON. Escapes can at most double it.
        package var byteCount: Int {
            (scheduled.map(\.json) + lost.map(\.json)).reduce(160 + activity.utf8.count) { $0 + $1.line.utf8.count }
        }
    }

    /// The activities of this page, by name. The pages themselves are in no useful order.
    public let activities: [Entry]
    /// The cursor of the next page; nil on the last.
    public let next: String?

    package init(_ activities: [Entry], next: String?) { (self.activities, self.next) = (activities, next) }

    package init(_ json: JSONValue) {
        self.init((json["activities"]?.array ?? []).map(Entry.init), next: json["next"]?.string)
    }

    package var json: JSONValue {
        ["activities": .array(activities.map(\.json)), "next": next.map(JSONValue.string) ?? JSONValue.null]
    }
}
