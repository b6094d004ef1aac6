internal import Wire

/// The routes for single cards, scheduled starts and the list of activities.
extension Route {
    private static let activity: String = "/v1/apps/{app}/activities/{activity}"
    private static let holder: [RouteMember] = [
        user, .text("device", 128, "Your ID for the device. Default: all devices of the user."), instance,
    ]
    private static let startID: RouteMember = .text(
        "id", EventID.bytesMax, "The start's event ID. Default: all unsent starts.")
    private static let newTime: RouteMember = .integer(
        "not_before_ms", ActivityOperation.timesMilliseconds, "The new time, in milliseconds since 1970.")

    private static let withTimeline: RouteMember = .flag("with_timeline", "Move the timeline's entries by as much.")

    static let cards: [Route] = [
        Route(
            .get, "/v1/apps/{app}/activities", "List activities with their scheduled starts", .command("activities"),
            query: [
                .text("prefix", 200, "Only names that begin with this."),
                .word("status", ActivityListing.Status.allCases.map(\.rawValue), "Only activities with this status."),
            ] + paging + [
                .text("topic", DeviceRequest.topicBytesMax, "Only activities that were started for this topic.")
            ], backend: .activities("listActivities")),
        operation("cards", "restart", "Quietly start the card of a user or device again", holder, id: "restartCards"),
        operation("cards", "end", "End the card of a user or device", holder, id: "endCards"),
        operation(
            "cards", "check", "Ask whether a phone should keep a card, and get its latest state",
            [user, device.required, instance, generation.required], id: "checkCard"),
        operation(
            "schedule", "move", "Change the time of scheduled starts", [newTime.required, startID, withTimeline],
            id: "moveSchedule"),
        operation("schedule", "cancel", "Cancel scheduled starts", [startID], id: "cancelSchedule"),
    ]

    private static func operation(
        _ command: String, _ action: String, _ summary: String, _ body: [RouteMember], id: String
    ) -> Route {
        Route(
            .post, "\(activity)/\(command)/\(action)", summary, .command(command, ["action": action]),
            body: .members(body), backend: .activities(id))
    }
}
