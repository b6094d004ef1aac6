extension Code {
    /// The message is not a Carillon message: frame 0, the frame count or the header is invalid.
    public static let malformed = Code(
        "CRL-P100", "malformed", "The request cannot be parsed.",
        "See Docs/Protocol/HTTP.md for HTTP bodies, or Docs/Protocol/Producer.md for ZeroMQ frames.")
    /// This node does not support the protocol version in frame 0.
    public static let unsupportedVersion = Code(
        "CRL-P101", "unsupported-version", "The protocol version is not supported.",
        "Use one of the versions listed in the response.")
    /// The app is not configured.
    public static let unknownApp = Code(
        "CRL-P102", "unknown-app", "The app is not configured on this cluster.",
        "Add an [app.NAME] section to cluster.toml or correct the name.")
    /// The caller's role or configured permissions do not allow the request.
    public static let notAllowed = Code(
        "CRL-P103", "not-allowed", "The caller does not have permission for this request.",
        "Check the caller's role and its section in cluster.toml (Docs/Security.md).",
        exit: .permission)
    /// No channel of this name was created.
    public static let unknownChannel = Code(
        "CRL-P104", "unknown-channel", "The channel does not exist.",
        "Create it first: carillon channel create NAME --app APP.")
    /// The payload does not pass the linter.
    public static let lintFailed = Code(
        "CRL-P105", "lint-failed", "APNs would reject the payload, or the phone would drop it.",
        "Fix the errors listed in the findings.")
    /// The payload is too large once its timestamp is inserted.
    public static let tooLarge = Code(
        "CRL-P106", "too-large", "The payload exceeds the APNs size limit.",
        "Send at most 4096 bytes to activities and 5120 to channels, aps.timestamp included.")
    /// The node refused the request because a queue is full or a capacity limit is reached.
    public static let overloaded = Code(
        "CRL-P107", "overloaded", "The node has reached a queue or capacity limit.",
        "Retry only if the response gives a retry time.",
        retryable: true, exit: .temporary)
    /// The event conflicts with one that its key already accepted, for example by having a lower revision.
    public static let superseded = Code(
        "CRL-P108", "superseded",
        "The event conflicts with one that was already accepted for this channel or activity.",
        "The current state is unchanged. An update needs at least the current revision, and a second"
            + " start must add a device, user or topic.")
    /// The request is for an instance of an activity or channel that has already ended.
    public static let ended = Code(
        "CRL-P109", "ended", "This instance has ended and accepts no more events.",
        "Drop a request that is only late. To reuse the name, `put` with a new `run`. If you publish events, send a "
            + "start with `replace` or an update with `begin`, and no `instance`.")
    /// The requested channel, activity or event does not exist, or has been forgotten.
    public static let unknownKey = Code(
        "CRL-P110", "unknown-key", "The channel, activity or event was not found.",
        "Check the app and name. An activity is forgotten `activity_keep_ms` after its end, and only its latest "
            + "instance can be read.")
    /// The `command` field of the request's header names no known command.
    public static let unknownCommand = Code(
        "CRL-P111", "unknown-command", "The command is unknown.", "See the commands in Docs/Protocol/Producer.md.")
    /// A header field is missing or of the wrong type.
    public static let badField = Code(
        "CRL-P112", "bad-field", "A field is missing or invalid.",
        "Correct the field and send the request again.")
    /// The node is shutting down.
    public static let draining = Code(
        "CRL-P113", "draining", "This node is shutting down.", "Send to another node.", retryable: true,
        exit: .temporary)
    /// Storing failed. An event in the write that failed first may still take effect.
    public static let notStored = Code(
        "CRL-P114", "not-stored", "The event could not be written to disk.",
        "Retry with the same ID. If it keeps failing, check the node's log for storage errors.", retryable: true,
        exit: .temporary)
    /// A channel was not created or deleted, because APNs was unreachable or refused the request.
    public static let channelFailed = Code(
        "CRL-P115", "channel-failed", "The APNs channel request failed.",
        "Retry if the response gives a retry time; otherwise fix the reported cause first.", retryable: true,
        exit: .temporary)
    /// A request came before `hello`: after a reconnection, or after the node was restarted.
    public static let helloRequired = Code(
        "CRL-P116", "hello-required", "This connection has no session.",
        "Send `hello`, then resend all unacknowledged requests.", retryable: true, exit: .temporary)
    /// No response arrived in time.
    public static let noAnswer = Code(
        "CRL-P117", "no-answer", "The node did not respond in time.",
        "Check that the node is running and reachable. A change may still have been applied, so repeat the "
            + "request unchanged.",
        retryable: true, exit: .unavailable)
    /// The handshake was refused or no node speaks ZeroMQ with the expected key at the endpoint.
    public static let refusedConnection = Code(
        "CRL-P118", "connection-refused", "The node refused the connection.",
        "Check the node's public key, and that this client's public key is in the node's keys directory.",
        exit: .permission)
    /// The client was closed.
    public static let clientClosed = Code(
        "CRL-P119", "client-closed", "The client is closed.", "Create a new client.", exit: .unavailable)
    /// A ZeroMQ endpoint cannot be parsed, bound or connected.
    public static let badEndpoint = Code(
        "CRL-P120", "bad-endpoint", "The ZeroMQ endpoint cannot be used.",
        "Use the form tcp://127.0.0.1:7400, and check that the port is free.", exit: .config)
    /// A start was refused because the user dismissed this activity's card on the targeted device.
    public static let dismissed = Code(
        "CRL-P121", "dismissed", "The user dismissed this activity, so it is not restarted on that device.",
        "If the user wants it back, restart their card (this needs `identify_cards`), or let the app start it and "
            + "register its update token. For a new run under the same name, publish the start with `replace`.")
    /// The key's shard is changing its owner.
    public static let shardMoves = Code(
        "CRL-P122", "shard-moves",
        "The key's shard is temporarily unavailable, usually during a failover or handoff.",
        "Retry with the same event ID after the retry time. If it keeps failing, run carillon status.",
        retryable: true,
        exit: .temporary)
    /// The producer has reached a limit of its own, such as its request rate. Other producers are not affected.
    public static let producerLimit = Code(
        "CRL-P123", "producer-limit", "The producer has reached one of its limits.",
        "Retry only if the response gives a retry time. Configurable limits are in the producer's section of "
            + "cluster.toml.",
        retryable: true, exit: .temporary)

    /// An event ID was repeated with different content.
    public static let reusedID = Code(
        "CRL-P124", "reused-id", "This event ID was already used with a different payload or audience.",
        "Give each event a unique ID, and retry only with the original request.")

    /// A request that needs the coordinator was not carried out, because the cluster has none.
    public static let noCoordinator = Code(
        "CRL-P125", "no-coordinator", "The cluster has no coordinator.",
        "Retry after the retry time. If it keeps failing, start the voters. If a majority of their disks is "
            + "permanently lost, run carillon cluster recover --name NAME.", retryable: true, exit: .temporary)

    /// A client or socket could not be created, because the process is out of file descriptors or threads.
    public static let outOfResources = Code(
        "CRL-P126", "out-of-resources", "The process is out of file descriptors or threads.",
        "Raise the limit: ulimit -n for file descriptors, ulimit -u or TasksMax= for threads.",
        retryable: true, exit: .temporary)

    /// A warning: an event other than a start has fields that apply only to starts.
    public static let audienceIgnored = Code(
        "CRL-P127", "audience-ignored",
        "The field does not apply and was ignored: the event goes to all subscribers.",
        "To address one user, give that user a separate activity. `fallback` needs an activity and an alert.")

    /// A warning: a start subscribes phones to a channel that gets no events from this cluster.
    public static let inputPushChannelUnknown = Code(
        "CRL-P128", "input-push-channel-unknown",
        "This node knows no channel of the app with this ID, so the activity may not start or get updates.",
        "Use a channel ID from carillon channel list --app APP.")

    /// A channel was requested for a device that cannot subscribe to it.
    public static let channelOtherEnvironment = Code(
        "CRL-P135", "channel-other-environment", "The app's channels do not exist in the device's APNs environment.",
        "Start the activity with a push token on this device, and register the token with its `environment`.")

    /// A node of the cluster has no memory for more data.
    public static let memoryLimit = Code(
        "CRL-P136", "memory-limit", "The cluster is short of memory and accepts no new devices, tokens or keys.",
        "Retry later, or give the nodes more memory.", retryable: true, exit: .temporary)

    /// The request needs a feature that some node lacks, because it still runs an older release.
    public static let upgradeIncomplete = Code(
        "CRL-P137", "upgrade-incomplete", "The request needs every node to be upgraded.",
        "Finish the rolling upgrade, then send the request again.", retryable: true, exit: .temporary)

    /// A warning: a start without `instance` has begun a new instance shortly after an end.
    public static let activityReopened = Code(
        "CRL-P138", "activity-reopened",
        "The activity ended shortly before this start, which has begun a new instance and shows a new card.",
        "If the start was only late, end the activity again. Set `instance` so that late starts are refused.")

    /// A warning: the event was taken for a retry of one in an earlier instance.
    public static let idOfEarlierRun = Code(
        "CRL-P153", "id-of-earlier-run",
        "The event was not sent, because an earlier run had its ID and payload. If it is no retry, put the run into "
            + "its ID, or set the app's `reuse_event_ids`.",
        "Unless it was a retry, put the run into each event's ID, or set the app's `reuse_event_ids`.")

    /// A warning: a `put` has other attributes than the call that started the run's first cards.
    public static let attributesChanged = Code(
        "CRL-P170", "attributes-changed",
        "The attributes differ from those of the run's first cards, which keep theirs. Only users, devices and topics "
            + "that a call adds get these.",
        "Move what changes into the state, or begin a new `run`.")

    /// A warning: a `put` has opened a run whose cards cannot be renewed.
    public static let notRenewed = Code(
        "CRL-P171", "not-renewed",
        "The cards will not be renewed, so iOS ends them after eight hours: the app's `identify_cards` is off.",
        "Set `identify_cards = true` in the app's settings if its activities can last that long.")

    /// A warning: a `put` names users, but neither starts cards for them nor notifies them.
    public static let noAttributesType = Code(
        "CRL-P172", "no-attributes-type", "The call starts no cards, because it has no `attributes_type`.",
        "Add `attributes_type` to start cards. If the app starts them, add `fallback` or leave the users out.")

    /// A warning: a `put` has an attributes type, but nobody to start a card for.
    public static let noAudience = Code(
        "CRL-P173", "no-audience", "The call starts no cards, because it names nobody.",
        "Add `users`, `devices` or `topics`. If the app starts the cards, leave `attributes_type` out.")

    /// A warning: an event was accepted for an app that an admin has paused.
    public static let pushesPaused = Code(
        "CRL-P174", "pushes-paused", "The event is stored, but not sent while its app is paused.",
        "Keep publishing. Each card gets its latest state after `carillon app resume`.")

    /// A warning: a `put` or `end` was accepted, but something that its name remembers keeps it from the cards.
    public static let notApplied = Code(
        "CRL-P175", "not-applied", "The call was accepted, but the cards do not show what it states.",
        "Run `carillon why` with the activity's name. It prints the cause, and the command that repairs it.")

    /// A warning: an update token cannot be matched with a registered device.
    public static let tokenWithoutDevice = Code(
        "CRL-P176", "token-without-device",
        "An update token has no `device`, so its phone can get a second card, or an alert twice.",
        "Register update tokens with the same `user` and `device` as the phone's other tokens.")

    /// A warning: an update token names a `run`, but the activity's calls name none.
    public static let openRunUnnamed = Code(
        "CRL-P187", "open-run-unnamed",
        "The token waits for its `run`, because the open run has no name. Until then its card gets no updates.",
        "Pass the same `run` to `put`, or register the token without `run`.")

    /// A warning: `ignore_changes` names something below the top level of the state.
    public static let ignoredKeyNested = Code(
        "CRL-P177", "ignored-key-nested",
        "A key of `ignore_changes` lies inside a string or an object, so its changes are still sent.",
        "Move that value to the top level of the state, or leave it out.")

    /// A warning: an update or end has an alert without text or sound.
    public static let alertBlank = Code(
        "CRL-P154", "alert-blank",
        "The alert has no text or sound. Android stays silent, but an iPhone or watch may still vibrate.",
        "Leave out `alert` in a silent update.")

    /// A warning: the event fits into an APNs push, but not into an FCM message.
    public static let tooLargeForFCM = Code(
        "CRL-P139", "too-large-for-fcm",
        "The state exceeds FCM's 4,096 bytes. Android must fetch it, which works for an update but not a start or end.",
        "Shorten the state or the alert.")

    /// A warning: the app has `card_attribute`, and a start leaves that attribute empty.
    public static let startWithoutLink = Code(
        "CRL-P140", "start-without-link",
        "The start has no link in the attribute that `card_attribute` names, so a tap may not open the right screen.",
        "Set that attribute to the link that the card should open.")

    /// A warning: an update has replaced one that was scheduled for later.
    public static let scheduleDropped = Code(
        "CRL-P141", "schedule-dropped", "The update has replaced a scheduled update, which will not be sent.",
        "Publish future states in a `timeline`, which later updates leave in place.")

    /// A warning: a start names a user or device that is not registered.
    public static let noDevices = Code(
        "CRL-P145", "no-devices", "The start names a user or device that is not registered.",
        "Check the spelling, and that the app registers under that ID. The console lists devices.")

    /// A warning: a timeline entry is due already.
    public static let timelineInPast = Code(
        "CRL-P150", "timeline-in-past",
        "The entry's time has passed. It is skipped if it is no later than the previous event, or else is due at once.",
        "That is normal when you publish a whole plan again. Otherwise check the backend's clock.")

    /// A warning: the payload has a `timeline` beside `aps`.
    public static let timelineInPayload = Code(
        "CRL-P151", "timeline-in-payload",
        "A `timeline` inside the payload is sent to the phones as data, and schedules nothing.",
        "To schedule it, put `timeline` beside `payload`, as in `{\"payload\":{\"aps\":…},\"timeline\":[…]}`.")

    /// A warning: a start has a timeline or `replace`, and names a channel that the producer has made.
    public static let ownChannelNotReached = Code(
        "CRL-P152", "own-channel-not-reached",
        "Cards on the start's channel get neither its timeline nor the end that `replace` sends. Publish those to the "
            + "channel too, or start by topic without a channel.",
        "Publish the same timeline to the channel too, with `begin` in each run's first event, and end the channel "
            + "before the next run.")

    /// A warning: an event has a `fallback` that no device can get.
    public static let fallbackUnreachable = Code(
        "CRL-P160", "fallback-unreachable",
        "The fallback can reach nobody: the run has no start, or no device that was started has an ordinary token.",
        "Publish a start that names the users or topics, and register their devices' ordinary push tokens.")

    /// A warning: the app's schema has several types, and none of them decodes an event's state.
    public static let fitsNoType = Code(
        "CRL-P161", "fits-no-type", "None of the schema's types can decode the state, so phones will drop the event.",
        "Correct the state. To have such events refused, map names to types with `attributes_types`.")

    /// A command has given up, because the node kept holding back its handshake. Like a time-out, it exits with 69.
    public static let connectionHeld = Code(
        "CRL-P185", "connection-held",
        "The node holds back new connections with this key, usually at the limit `connections_per_minute`, which is "
            + "fixed at 120 for admins and readers.",
        "Use --url, or retry in a minute. If it persists, the node's log names another cause, such as a blocked key.",
        retryable: true, exit: .unavailable)
    /// Only logs show this code, because the request's sender is no longer there.
    public static let senderGone = Code(
        "CRL-P184", "sender-gone", "A request was read after its connection had closed, too late to be applied safely.",
        "Have the producer wait for each response before it exits, and repeat a request that gets none.",
        retryable: true, exit: .temporary)

    /// A channel has one sender at a time, so that its pushes keep their order.
    public static let channelInUse = Code(
        "CRL-P188", "channel-in-use", "An open activity sends to this channel.",
        "End that activity first, or use another channel.")

    /// The codes of area P: the producer protocol.
    static let producerCodes: [Code] = [
        malformed, unsupportedVersion, unknownApp, notAllowed, unknownChannel, lintFailed, tooLarge, overloaded,
        superseded, ended, unknownKey, unknownCommand, badField, draining, notStored, channelFailed,
        helloRequired, noAnswer, refusedConnection, clientClosed, badEndpoint,
        dismissed, shardMoves, producerLimit, reusedID, noCoordinator, outOfResources, audienceIgnored,
        inputPushChannelUnknown, channelOtherEnvironment, memoryLimit, upgradeIncomplete, activityReopened,
        tooLargeForFCM, startWithoutLink, timelineInPast, timelineInPayload, scheduleDropped, noDevices,
        cardsNotReached,
        ownChannelNotReached, idOfEarlierRun, alertBlank, fallbackUnreachable, fitsNoType, attributesChanged,
        notRenewed, noAttributesType, noAudience, pushesPaused, notApplied, tokenWithoutDevice, ignoredKeyNested,
        openRunUnnamed,
        senderGone, connectionHeld, channelInUse,
    ]
}
