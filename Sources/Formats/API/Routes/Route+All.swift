internal import Wire

/// The route table of the HTTP API.
extension Route {
    private static let app = "/v1/apps/{app}"
    private static let channel = app + "/channels/{channel}"
    private static let activity = app + "/activities/{activity}"

    static let instance = RouteMember.integer(
        "instance", 1...Int64(UInt32.max), "The instance number. Default: the latest.")

    /// The fields that an event may have besides its payload.
    static let eventMembers: [RouteMember] = [
        instance, .word("event", ["start", "update", "end"], "Optional check: must equal `aps.event`."),
        .flag("important", "Do not let a later update replace this event."),
        .flag("conflate", "Treat an update with an alert as a plain one: priority 5, and a later one may replace it."),
        .integer("priority", 5...10, "`apns-priority`, 5 or 10."),
        .integer(
            "revision", Int64.min...Int64.max,
            "Your version of the state. An event with a lower revision than the current one is refused."),
        .time("not_before_ms", "The earliest time to send, in milliseconds since 1970."),
        .time("expires_at_ms", "When the event expires, in milliseconds since 1970."),
        .flag("no_store", "Send `apns-expiration: 0`: APNs does not store the push for an offline phone."),
        .flag("receipts", "Send receipts for this event."),
        .flag("begin", "Begin a new instance if the latest one has ended."),
        .flag("replace", "For a start: end the name's previous run, if it is still going, and begin a new instance."),
        .text("user", 128, "For a start: the target user. In a query, repeat it for several users."),
        .text("device", 128, "For a start: the target device. In a query, repeat it with one `user`, or one for each."),
        .word("channel_storage", ["none", "newest"], "For a topic start: what its channel keeps for offline devices."),
        .flag("fallback", "Send the alert as an ordinary notification to devices that have no card."),
        .integer("stale_after_s", LifecycleOptions.durations, "Seconds until the state is stale; 0 for never."),
        .flag("stale_from_event", "Count `stale_after_s` from this event, not from the timeline's next entry."),
        .integer(
            "dismiss_after_s", LifecycleOptions.dismissals,
            "Seconds from the end until the card is removed; 0 for immediately, -1 to let iOS decide."),
        .integer(
            "end_after_idle_s", LifecycleOptions.durations,
            "End the instance if no event follows within these seconds; 0 for never."),
        .integer(
            "start_expiration_s", LifecycleOptions.durations,
            "For a start: the seconds that APNs stores it for an offline phone; 0 for the usual time."),
    ]

    /// The fields of an event in a batch. They include the target and the ID, which a single publish has in its path
    /// and its `Idempotency-Key` header.
    static let lineMembers: [RouteMember] =
        [
            .text("channel", 200, "The target channel."),
            .text("activity", 200, "The target activity. An event may have both a channel and an activity."),
            .text("id", EventID.bytesMax, "The event ID, like `Idempotency-Key` for a single event.", required: true),
        ] + eventMembers + AudienceQuery.lineMembers

    static let tokenEnvironment: RouteMember = .word(
        "environment", TokenEnvironment.words, "The APNs environment of the build. Default: the app's.")

    private static let tokenMembers: [RouteMember] = [
        .text("token", 512, "The token, in hexadecimal digits.", required: true), instance, generation,
        tokenEnvironment,
        .text("user", 128, "Your ID for the user."),
        .text("device", 128, "Your ID for the device."),
    ]

    private static let tokenRun: RouteMember = .text(
        "run", 255, "The `run` of `put` that the card belongs to. The token follows that run, whatever its instance.")

    private static let deviceMembers: [RouteMember] = [
        .text("token", 512, "The token, in hexadecimal digits.", required: true),
        RouteMember(
            name: "kind", kind: .word(["start", "ordinary"]),
            meaning: "The push-to-start token of an attributes type, or the token for ordinary notifications.",
            isRequired: true),
        .text("attributes_type", 128, "The type that a push-to-start token starts, as in `aps.attributes-type`."),
        .text("user", 128, "Your ID for the user."),
        .text("device", 128, "Your ID for the device.", required: true), tokenEnvironment,
    ]

    /// All routes, in the order of the OpenAPI document.
    static let all: [Route] =
        events + [put, end] + channels + activities + cards + devices + administration + placement + others

    private static let events: [Route] = [
        Route(
            .post, channel + "/events", "Publish an event to a channel", .command("publish"),
            query: eventMembers + [.text("activity", 200, "An activity that gets the event too.")], body: .payload,
            success: 202, backend: .channels("publishToChannel")),
        Route(
            .post, activity + "/events", "Publish an event to an activity", .command("publish"),
            query: eventMembers + [AudienceQuery.topic],
            body: .payload, success: 202, backend: .activities("publishToActivity")),
        Route(
            .post, app + "/events", "Publish a batch of events", .events, body: .lines, success: 202,
            backend: .activities("publishBatch")),
        putBatch,
        Route(
            .get, channel + "/events/{id}", "Get the outcome of a channel event", .command("status"),
            query: [instance], backend: .channels("getChannelOutcome")),
        Route(
            .get, activity + "/events/{id}", "Get the outcome of an activity event", .command("status"),
            query: [instance], backend: .activities("getActivityOutcome")),
        Route(.get, "/v1/receipts", "Stream delivery receipts", .receipts),
    ]

    private static let channels: [Route] = [
        Route(
            .get, app + "/channels", "List channels", .command("channel", ["action": "list"]),
            query: [
                .text("after", 200, "Return names after this one, in byte order."),
                .integer("limit", 1...500, "The page size, 1 to 500."),
            ], backend: .channels("listChannels")),
        Route(
            .put, channel, "Create a channel, or get the existing one", .command("channel", ["action": "create"]),
            query: [
                .word("storage", ["none", "newest"], "What APNs keeps for devices that are offline."),
                .text("channel_id", 256, "Admins only: the ID of an existing APNs channel to adopt, URL-encoded."),
                tokenEnvironment,
                .flag("permanent", "Exempt the channel, new or existing, from automatic ends and deletion."),
            ], backend: .channels("createChannel")),
        Route(
            .get, channel, "Show a channel", .command("channel", ["action": "show"]), query: [tokenEnvironment],
            backend: .channels("getChannel")),
        Route(
            .delete, channel, "Delete a channel", .command("channel", ["action": "delete"]),
            backend: .channels("deleteChannel")),
        Route(
            .get, channel + "/state", "Get the latest state of a channel", .command("get"), query: [instance],
            backend: .channels("getChannelState")),
        Route(.get, channel + "/changes", "Stream the latest state of a channel", .changes),
        Route(
            .post, channel + "/lint", "Lint a channel payload against the app's schema", .lint,
            body: .payload),
        Route(.delete, channel + "/state", "Delete the stored state of a channel", .command("forget")),
    ]

    private static let activities: [Route] = [
        Route(
            .get, activity, "Get the subscribers, starts and funnel of an activity", .command("activity"),
            backend: .activities("getActivity")),
        Route(
            .get, activity + "/state", "Get the latest state of an activity", .command("get"), query: [instance],
            backend: .activities("getActivityState")),
        Route(.get, activity + "/changes", "Stream the latest state of an activity", .changes),
        Route(
            .post, activity + "/lint", "Lint an activity payload against the app's schema",
            .lint, body: .payload),
        Route(
            .delete, activity + "/state", "Delete the state and tokens of an activity", .command("forget"),
            backend: .activities("forgetActivity")),
        Route(
            .post, activity + "/tokens", "Register one update token, or many", .command("register"),
            body: .records(tokenMembers + [tokenRun]), backend: .activities("registerUpdateToken")),
        Route(
            .post, activity + "/tokens/remove", "Remove update tokens by token, user or device", .command("unregister"),
            body: .members(
                removal(tokenMembers) + [
                    .word("reason", ["dismissed", "ended"], "The activity state that the app reports.")
                ]), backend: .activities("removeUpdateTokens")),
        Route(
            .post, app + "/devices/tokens", "Register a device token", .command("register"),
            body: .members(deviceMembers)),
        Route(
            .post, app + "/devices/tokens/remove", "Remove device tokens by token, user or device",
            .command("unregister"),
            body: .members(removal(deviceMembers))),
    ]

    private static let channelID = RouteMember.text(
        "channel_id", 256, "Apple's ID of the channel, base64.", required: true)

    /// The routes that only admins may use. The gateway enforces that, as it does for ZeroMQ.
    private static let administration: [Route] = [
        Route(
            .get, app + "/reconcile", "List the channels that only APNs or only the cluster has",
            .command("channel", ["action": "reconcile"]),
            query: [
                .text("after", 256, "Return IDs after this one, in byte order."),
                .integer("limit", 1...500, "The page size, 1 to 500."),
            ]),
        Route(
            .post, app + "/discard", "Delete an APNs channel that the cluster does not use",
            .command("channel", ["action": "discard"]), body: .members([channelID])),
        Route(
            .post, channel + "/restore", "Restore a previous APNs ID of a channel",
            .command("channel", ["action": "restore"]), body: .members([channelID])),
        Route(
            .post, "/v1/shards/recover", "Recover stuck shards and accept the loss of their missing replicas",
            .command("shard-recover"),
            query: [
                .integer("shard", 0...4096, "Default: all stuck shards."),
                RouteMember(name: "accept_loss", kind: .flag, meaning: "Must be true.", isRequired: true),
            ]),
        Route(
            .post, "/v1/members/{node}/remove", "Remove a permanently lost node", .command("member-remove"),
            query: [.flag("accept_loss", "Remove the node even if shards need its replicas.")]),
        Route(
            .post, "/v1/reload", "Reload a node's configuration", .command("reload"),
            query: [
                .flag("trial", "Dry run: report the changes without applying them."),
                .text("node", 64, "Default: the node that receives the request."),
            ]),
    ]

    private static let others: [Route] = [
        Route(
            .post, "/v1/lint", "Lint a payload without publishing it", .lint,
            query: [
                .word(
                    "kind", ["broadcast", "device", "start"],
                    "The destination: a channel (default), an update token or a push-to-start token.")
            ], body: .payload),
        Route(.post, "/v1/schema", "Generate a schema from the Swift source of an app's types", .schema, body: .source),
        Route(.get, "/v1/status", "Get the status of the node and the cluster", .command("node-status")),
        Route(.get, "/v1/budget", "Get each app's rate limit, use and share by node", .budget),
        log,
        Route(
            .get, "/v1/events/{id}/trace", "Get this node's trace of an event",
            .command("node-status", ["what": "trace"])),
        Route(.post, "/v1/requests", "Send one request of the producer protocol", .envelope, body: .envelope),
        Route(.get, "/v1/errors/{slug}", "Explain an error or warning code", .code),
        Route(.get, "/v1/openapi.json", "Get this OpenAPI document", .description),
        Route(.get, "/v1/openapi-backend.json", "Get the OpenAPI document for client generators", .backendDescription),
    ]
}
