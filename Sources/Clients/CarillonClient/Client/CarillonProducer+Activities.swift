import Codes
import LiveActivity
public import Wire

/// Single cards, scheduled starts and the list of activities.
extension CarillonProducer {
    /// Quietly starts the card again on a device, or on all devices of the user if `device` is nil, even after a swipe
    /// or `endCards`. Returns the number of devices. The app needs `identify_cards`.
    @discardableResult
    public func restartCards(activity: Target, user: String = "", device: String? = nil) async throws(Refusal) -> Int {
        try await count("devices", .restartCards, activity, user: user, device: device)
    }

    /// Ends the card on a device, or on all devices of the user if `device` is nil, until `restartCards`. Returns the
    /// number of devices.
    @discardableResult
    public func endCards(activity: Target, user: String = "", device: String? = nil) async throws(Refusal) -> Int {
        try await count("devices", .endCards, activity, user: user, device: device)
    }

    /// Asks whether a phone should keep a card. Returns the JSON object that a relay passes back to CarillonKit.
    public func checkCard(
        activity: Target, user: String = "", device: String, generation: UInt16
    ) async throws(Refusal) -> [UInt8] {
        let action: DeviceRequest.Action = .operate(activity, .checkCard(generation: generation))
        let response: GatewayMessage = try await send(try selecting(action, activity.name.app, user, device))
        guard case .devices(_, let document) = response else { throw unexpected(response) }
        return document
    }

    /// Gives the start with this ID, or all unsent starts, a new time in milliseconds since 1970. Returns their number.
    @discardableResult
    public func moveSchedule(
        activity: Target, notBeforeMilliseconds: Int64, id: EventID? = nil
    ) async throws(Refusal) -> Int {
        try await count("starts", .moveStarts(id, toMilliseconds: notBeforeMilliseconds), activity)
    }

    /// Moves starts and, with `withTimeline`, the timeline's pending entries by as much. Returns the number of starts,
    /// and whether entries are pending that have stayed where they were.
    @discardableResult
    public func moveSchedule(
        activity: Target, notBeforeMilliseconds: Int64, id: EventID? = nil, withTimeline: Bool
    ) async throws(Refusal) -> (starts: Int, timelineStayed: Bool) {
        let move: ActivityOperation = .moveStarts(id, toMilliseconds: notBeforeMilliseconds, withTimeline: withTimeline)
        let json: JSONValue = try await deviceDocument(
            try selecting(.operate(activity, move), activity.name.app, "", nil))
        return (Int(json["starts"]?.integer ?? 0), json["timeline"]?.string == "stayed")
    }

    /// Cancels the start with this ID, or all unsent starts, and returns their number.
    @discardableResult
    public func cancelSchedule(activity: Target, id: EventID? = nil) async throws(Refusal) -> Int {
        try await count("starts", .cancelStarts(id), activity)
    }

    /// One page of up to 1,000 activities that the caller may use. Pass its `next` as `cursor` until that is nil.
    public func activities(
        app: String, prefix: String = "", status: ActivityList.Status? = nil, cursor: String? = nil, limit: Int = 100
    ) async throws(Refusal) -> ActivityList {
        let wanted: ActivityListing.Status? = status.flatMap { ActivityListing.Status(rawValue: $0.rawValue) }
        return try await listActivities(app: app, prefix: prefix, status: wanted, cursor: cursor, limit: limit)
    }

    package func listActivities(
        app: String, prefix: String = "", topic: String = "", status: ActivityListing.Status?, cursor: String?,
        limit: Int, scope: ActivityListing.Scope = .activities, isExact: Bool = false
    ) async throws(Refusal) -> ActivityList {
        var listing = ActivityListing(prefix: prefix, status: status, limit: limit)
        listing.topic = topic
        listing.scope = scope
        listing.isExact = isExact
        if let cursor {
            guard let place = ActivityListing.Cursor(cursor) else {
                throw Refusal(Fault(.badField, "must be the `next` of the previous page", at: "cursor"))
            }
            listing.cursor = place
        }
        return ActivityList(try await deviceDocument(DeviceRequest(app: app, .listActivities(listing))))
    }

    /// Ends or resets an activity as an admin, and returns how many cards it had at most.
    package func administer(_ activity: Target, _ operation: ActivityOperation) async throws(Refusal) -> Int {
        try await count("devices", operation, activity)
    }

    private func count(
        _ field: String, _ operation: ActivityOperation, _ activity: Target, user: String = "", device: String? = nil
    ) async throws(Refusal) -> Int {
        let request: DeviceRequest = try selecting(.operate(activity, operation), activity.name.app, user, device)
        return Int(try await deviceDocument(request)[field]?.integer ?? 0)
    }
}
