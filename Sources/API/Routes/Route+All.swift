/// The route table of the HTTP API.
extension Route {
    private static let app = "/v1/apps/{app}"
    private static let channel = app + "/channels/{channel}"
    private static let activity = app + "/activities/{activity}"

    private static let instance = Member.integer(
        "instance", 1...Int64(UInt32.max), "Which start of the name; missing: the newest.")

    /// What an event may say besides its payload.
    static let eventMembers: [Member] = [
        instance, .word("event", ["start", "update", "end"], "Must be what `aps.event` says; required for a start."),
        .flag("important", "Keeps its place until it is sent or expires."),
        .flag("conflate", "Treat an update with an alert as a plain one: priority 5, and a later one may replace it."),
        .integer("priority", 5...10, "`apns-priority`, 5 or 10."),
        .integer(
            "revision", Int64.min...Int64.max,
            "The caller's version of the state; a lower one than the record's is refused."),
        .time("not_before_ms", "Not to be sent before, in milliseconds since 1970."),
        .time("expires_at_ms", "Of no use after, in milliseconds since 1970."),
        .flag("receipts", "Receipts are wanted for this event."),
        .flag("begin", "Begins the next instance when the newest one has ended."),
        .text("user", 128, "For a start: whom it is for."), .text("device", 128, "For a start: the device it is for."),
        .flag("fallback", "For a start: the alert goes out as an ordinary notification where no activity can be had."),
    ]

    /// The members of an NDJSON line. They include what a single publish has in its path and `Idempotency-Key`.
    static let lineMembers: [Member] =
        [
            .text("channel", 200, "The channel that the event is for."),
            .text("activity", 200, "The activity that the event is for; both: it is for both."),
            .text("id", 64, "The event's name, as `Idempotency-Key` of a single one.", required: true),
        ] + eventMembers

    private static let tokenMembers: [Member] = [
        .text("token", 512, "The token, in hexadecimal digits.", required: true), instance,
        .text("user", 128, "The caller's name for the user."),
        .text("device", 128, "The caller's name for the device."),
    ]

    private static let deviceMembers: [Member] = [
        .text("token", 512, "The token, in hexadecimal digits.", required: true),
        Member(
            name: "kind", kind: .word(["start", "ordinary"]),
            meaning: "The push-to-start token of an attributes type, or the token for ordinary notifications.",
            isRequired: true),
        .text("attributes_type", 128, "What a push-to-start token starts, as in `aps.attributes-type`."),
        .text("user", 128, "The caller's name for the user."),
        .text("device", 128, "The caller's name for the device.", required: true),
    ]

    /// All routes, in the order of the OpenAPI document.
    static let all: [Route] = events + channels + activities + administration + others

    private static let events: [Route] = [
        Route(
            .post, channel + "/events", "Publish an event to a channel", .command("publish"),
            query: eventMembers + [.text("activity", 200, "An activity that gets the event too.")], body: .payload,
            success: 202),
        Route(
            .post, activity + "/events", "Publish an event to an activity", .command("publish"), query: eventMembers,
            body: .payload, success: 202),
        Route(.post, app + "/events", "Publish many events, one a line", .events, body: .lines, success: 202),
        Route(
            .get, channel + "/events/{id}", "Ask what became of an event of a channel", .command("status"),
            query: [instance]),
        Route(
            .get, activity + "/events/{id}", "Ask what became of an event of an activity", .command("status"),
            query: [instance]),
        Route(.get, "/v1/receipts", "Hear what becomes of events, as it is known", .receipts),
    ]

    private static let channels: [Route] = [
        Route(
            .get, app + "/channels", "List channels", .command("channel", ["action": "list"]),
            query: [
                .text("after", 200, "Names after this one, in the order of their bytes."),
                .integer("limit", 1...500, "At most so many, 1 to 500."),
            ]),
        Route(
            .put, channel, "Create a channel, or get the one there is", .command("channel", ["action": "create"]),
            query: [.word("storage", ["none", "newest"], "What APNs keeps for devices that are offline.")]),
        Route(.get, channel, "Show a channel", .command("channel", ["action": "show"])),
        Route(.delete, channel, "Delete a channel", .command("channel", ["action": "delete"])),
        Route(.get, channel + "/state", "Get the newest state of a channel", .command("get"), query: [instance]),
        Route(.get, channel + "/changes", "Follow the newest state of a channel", .changes),
        Route(
            .post, channel + "/lint", "Say what would become of an event for a channel, by the app's types too", .lint,
            body: .payload),
        Route(.delete, channel + "/state", "Forget everything known of a channel's name", .command("forget")),
    ]

    private static let activities: [Route] = [
        Route(.get, activity, "Show who follows an activity, and its starts", .command("activity")),
        Route(.get, activity + "/state", "Get the newest state of an activity", .command("get"), query: [instance]),
        Route(.get, activity + "/changes", "Follow the newest state of an activity", .changes),
        Route(
            .post, activity + "/lint", "Say what would become of an event for an activity, by the app's types too",
            .lint, body: .payload),
        Route(.delete, activity + "/state", "Forget everything known of an activity", .command("forget")),
        Route(
            .post, activity + "/tokens", "Register an update token", .command("register"),
            body: .members(tokenMembers)),
        Route(
            .post, activity + "/tokens/remove", "Remove an update token", .command("unregister"),
            body: .members(
                tokenMembers + [.word("reason", ["dismissed", "ended"], "What the app says of the activity.")])),
        Route(
            .post, app + "/devices/tokens", "Register a token of a device", .command("register"),
            body: .members(deviceMembers)),
        Route(
            .post, app + "/devices/tokens/remove", "Remove a token of a device", .command("unregister"),
            body: .members(deviceMembers)),
    ]

    private static let channelID = Member.text("channel_id", 256, "Apple's ID of the channel, base64.", required: true)

    /// The gateway lets only admins do these, whatever door they come through.
    private static let administration: [Route] = [
        Route(
            .get, app + "/reconcile", "List the channels that only APNs or only the cluster has",
            .command("channel", ["action": "reconcile"]),
            query: [
                .text("after", 256, "IDs after this one, in the order of their bytes."),
                .integer("limit", 1...500, "At most so many, 1 to 500."),
            ]),
        Route(
            .post, app + "/discard", "Delete a channel at APNs that no name has",
            .command("channel", ["action": "discard"]), body: .members([channelID])),
        Route(
            .post, channel + "/restore", "Give a name a channel that it had before",
            .command("channel", ["action": "restore"]), body: .members([channelID])),
        Route(
            .post, "/v1/shards/recover", "Accept that what the missing copies of stuck shards had is lost",
            .command("shard-recover"),
            query: [
                .integer("shard", 0...4096, "Missing: every shard that is stuck."),
                Member(name: "accept_loss", kind: .flag, meaning: "Must be true.", isRequired: true),
            ]),
        Route(
            .post, "/v1/members/{node}/remove", "Remove a member that never comes back", .command("member-remove"),
            query: [.flag("accept_loss", "Remove it also when shards wait for its copies.")]),
        Route(
            .post, "/v1/reload", "Let this node read its configuration again", .command("reload"),
            query: [.flag("trial", "Only say what would come of it.")]),
    ]

    private static let others: [Route] = [
        Route(
            .post, "/v1/lint", "Say what APNs would refuse and a phone would drop of a payload", .lint,
            query: [
                .word(
                    "kind", ["broadcast", "device", "start"],
                    "To a channel, to the token of an activity, or to start one; missing: to a channel.")
            ], body: .payload),
        Route(.post, "/v1/schema", "Make a schema from the Swift source of an app's types", .schema, body: .source),
        Route(.get, "/v1/status", "Ask how the node and its cluster are", .command("node-status")),
        Route(
            .get, "/v1/events/{id}/trace", "See what the node remembers of an event's way",
            .command("node-status", ["what": "trace"])),
        Route(.get, "/v1/errors/{slug}", "Explain a code", .code),
        Route(.get, "/v1/openapi.json", "Describe this interface", .description),
    ]
}
