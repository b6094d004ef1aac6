package import LiveActivity

/// One page of activities. A page can be short or empty without being the last.
public struct ActivityList: Hashable, Sendable {
    /// A status by which to filter the list. A live activity with another start scheduled matches both `live` and
    /// `scheduled`.
    public enum Status: String, CaseIterable, Sendable {
        /// The activity has a start that is not due yet.
        case scheduled
        /// The activity has had an event, and has not ended.
        case live
        /// The activity's latest instance has ended.
        case ended
    }

    /// The latest instance of an activity.
    public struct Entry: Hashable, Sendable {
        /// The activity's name.
        public let activity: String
        /// The instance number.
        public let instance: UInt32
        /// `scheduled`, `live` or `ended`, as in `Status`. It is `lost` instead if `lostCount` is above 0, and `none`
        /// if the activity's only events were starts that have been cancelled.
        public let status: String
        /// When the latest event was stored, in milliseconds since 1970; 0 before the first.
        public package(set) var updatedAtMilliseconds: Int64 = 0
        /// How many update tokens the activity has.
        public package(set) var tokenCount: Int = 0
        /// How many starts are scheduled.
        public package(set) var scheduledCount: Int = 0
        /// The activity's scheduled starts: the earliest 20 at most.
        public package(set) var scheduled: [ScheduledStartView] = []
        /// How many scheduled starts, events and timeline entries a recovery or restore has dropped.
        public package(set) var lostCount: Int = 0
        /// The scheduled items that a recovery or restore has dropped: the earliest 20 at most.
        package var lost: [PlanView] = []
        /// Whether this entry is a channel instead of an activity. Only some filters, such as `lost`, list channels.
        public package(set) var isChannel: Bool = false
        /// When the activity's scheduled end is due, in milliseconds since 1970; nil if it has none.
        public package(set) var endsAtMilliseconds: Int64?
        /// An upper bound on its cards, including those on channels.
        public package(set) var cardCount: Int = 0
        /// Whether all of its starts were cancelled.
        public package(set) var isCancelled: Bool = false
        /// Whether it has an update or end that waits because its app is paused.
        public package(set) var isHeld: Bool = false
        /// About how many devices wait for their card because the app is paused.
        public package(set) var heldStartCount: Int = 0
        /// Whether an admin or the automatic end has ended a run that its backend may still think open.
        package var isCutShort: Bool = false
        /// Whether events other than `put` serve its latest run, so that no `put` will bring removed cards back.
        package var usesEvents: Bool = false
        package var dispute: Dispute?

        package init(activity: String, instance: UInt32, status: String) {
            self.activity = activity
            self.instance = instance
            self.status = status
        }

        init(_ json: JSONValue) {
            self.init(
                activity: json.word("activity"), instance: UInt32(json.number("instance")), status: json.word("status"))
            updatedAtMilliseconds = json["updated_at_ms"]?.integer ?? 0
            tokenCount = json.number("token_count")
            scheduledCount = json.number("scheduled_count")
            scheduled = (json["scheduled"]?.array ?? []).map(ScheduledStartView.init)
            lostCount = json.number("lost_count")
            isChannel = json["is_channel"]?.bool == true
            lost = (json["lost"]?.array ?? []).map { PlanView($0) }
            endsAtMilliseconds = json["ends_at_ms"]?.integer
            // An older node counts only the tokens.
            cardCount = max(tokenCount, json.number("card_count"))
            heldStartCount = json.number("held_start_count")
            isCancelled = json["is_cancelled"]?.bool == true
            isHeld = json["is_held"]?.bool == true
            isCutShort = json["is_cut_short"]?.bool == true
            usesEvents = json["uses_events"]?.bool == true
            dispute = json["not_applied"].flatMap { Dispute($0) }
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
            if cardCount > 0 { members.append(.init("card_count", .count(cardCount))) }
            if isCancelled { members.append(.init("is_cancelled", .bool(true))) }
            if isHeld { members.append(.init("is_held", .bool(true))) }
            if heldStartCount > 0 { members.append(.init("held_start_count", .count(heldStartCount))) }
            if isCutShort { members.append(.init("is_cut_short", .bool(true))) }
            if usesEvents { members.append(.init("uses_events", .bool(true))) }
            if let dispute { members.append(.init("not_applied", dispute.json)) }
            return .object(members)
        }

        /// The approximate size of this entry as JSON, in bytes. Escapes can at most double it.
        package var byteCount: Int {
            let parts: [JSONValue] = scheduled.map(\.json) + lost.map(\.json) + [dispute?.json].compactMap(\.self)
            return parts.reduce(160 + activity.utf8.count) { $0 + $1.line.utf8.count }
        }
    }

    /// The activities of this page, sorted by name. Names are not sorted across pages.
    public let activities: [Entry]
    /// The cursor of the next page; nil on the last.
    public let next: String?

    package init(_ activities: [Entry], next: String?) {
        self.activities = activities
        self.next = next
    }

    package init(_ json: JSONValue) {
        self.init((json["activities"]?.array ?? []).map(Entry.init), next: json["next"]?.string)
    }

    package var json: JSONValue {
        ["activities": .array(activities.map(\.json)), "next": next.map(JSONValue.string) ?? JSONValue.null]
    }
}
