import Codes
import LiveActivity
import Testing
import Wire

/// One message of each command with its meaning in words: the source of the golden vectors.
struct Sample<Message> {
    let name: String
    let meaning: String
    let message: Message
}

enum Samples {
    static let payload = Array(#"{"aps":{"event":"update","content-state":{"score":"114/2"}}}"#.utf8)

    static func target(_ kind: Key.Kind = .channel, instance: UInt32? = nil) throws -> Target {
        try #require(
            Target(
                app: "cricket", kind: kind, name: kind == .channel ? "match/ipl-2024-final" : "order/4711",
                instance: instance))
    }

    static func id(_ text: String = "ball-10.3") throws -> EventID { try #require(EventID(text)) }

    static func registration() throws -> Registration {
        Registration(
            sequence: 8, target: try target(.activity),
            token: try #require(PushToken("00FC13ADff785122b4ad28809a3420")),
            user: "u-17", device: "phone")
    }

    static func producer() throws -> [Sample<ProducerMessage>] {
        try requests() + controls()
    }

    private static func requests() throws -> [Sample<ProducerMessage>] {
        try [
            Sample(
                name: "publish", meaning: "An update of the newest instance of a channel, as short as can be.",
                message: .publish(Publish(sequence: 2, target: try target(), id: try id(), payload: payload))),
            Sample(
                name: "publish-full", meaning: "A publish with every member.",
                message: .publish(
                    Publish(
                        sequence: 9_007_199_254_740_991, target: try target(.activity, instance: 3),
                        id: try id("größe \"7\""), payload: payload, event: .end, important: true, priority: 10,
                        revision: -12, notBeforeMilliseconds: 1_716_739_200_000,
                        expiresAtMilliseconds: 1_716_739_500_000, receipts: true))),
            Sample(
                name: "get", meaning: "Asks for the most recent message of a channel.",
                message: .get(Get(sequence: 3, target: try target()))),
            Sample(
                name: "status", meaning: "Asks what became of an event of instance 1.",
                message: .status(StatusQuery(sequence: 4, target: try target(instance: 1), id: try id()))),
            Sample(
                name: "register", meaning: "A device follows an activity with its update token.",
                message: .register(try registration())),
            Sample(
                name: "unregister", meaning: "It does so no more.", message: .unregister(try registration())),
        ] + tokens()
    }

    static func planned() throws -> Publish {
        var start = Publish(
            sequence: 8, target: try target(.activity), id: try id(),
            payload: Array(#"{"aps":{"event":"start"}}"#.utf8), event: .start, user: "u-17")
        start.replace = true
        start.timeline = [
            TimelineEntry(
                atMilliseconds: 1_790_000_600_000,
                payload: Array(#"{"aps":{"event":"update","alert":{"title":"10 minutes left"}}}"#.utf8), priority: 5,
                fallback: true),
            TimelineEntry(
                atMilliseconds: 1_790_001_200_000, payload: Array(#"{"aps":{"event":"end"}}"#.utf8),
                lifecycle: LifecycleOptions(dismissAfterSeconds: 60)),
        ]
        return start
    }

    static func both(_ sequence: Int64 = 2) throws -> Publish {
        Publish(
            sequence: sequence, target: try target(), id: try id(), payload: payload, activity: try target(.activity))
    }

    static func startRegistration() throws -> Registration {
        Registration(
            sequence: 9, app: "cricket", startToken: try #require(PushToken("80c1e4d0")), attributesType: "Score",
            user: "u-17", device: "phone")
    }

    private static func tokens() throws -> [Sample<ProducerMessage>] {
        var dismissed = try registration()
        dismissed.reason = .dismissed
        return [
            Sample(
                name: "publish-both", meaning: "One event for a channel and an activity.",
                message: .publish(try both())),
            Sample(
                name: "publish-start", meaning: "Starts an activity on every device of a user.",
                message: .publish(
                    Publish(
                        sequence: 7, target: try target(.activity), id: try id(),
                        payload: Array(#"{"aps":{"event":"start"}}"#.utf8), event: .start, user: "u-17",
                        device: "phone", fallback: true))),
            Sample(
                name: "publish-timeline", meaning: "Replaces an activity's run, and plans an alert and the end.",
                message: .publish(try planned())),
            Sample(
                name: "register-start", meaning: "The push-to-start token of a device.",
                message: .register(try startRegistration())),
            Sample(
                name: "register-ordinary", meaning: "The token of a device for ordinary notifications.",
                message: .register(
                    Registration(
                        sequence: 10, app: "cricket", ordinaryToken: try #require(PushToken("77bb")),
                        device: "phone"))),
            Sample(
                name: "unregister-dismissed", meaning: "The user took the activity off the screen.",
                message: .unregister(dismissed)),
            Sample(
                name: "batch", meaning: "An event and a token in one message; each is answered by itself.",
                message: .batch(
                    Batch(sequence: 1, items: [.publish(try both()), .register(try startRegistration())]))),
            Sample(
                name: "publish-begin", meaning: "Begins the channel's next instance if the newest has ended.",
                message: .publish(
                    Publish(sequence: 11, target: try target(), id: try id(), payload: payload, begin: true))),
            Sample(
                name: "forget", meaning: "Everything known of an activity goes.",
                message: .forget(Forget(sequence: 12, target: try target(.activity)))),
            Sample(
                name: "activity", meaning: "Asks who follows an activity.",
                message: .activity(ActivityQuery(sequence: 5, target: try target(.activity)))),
        ]
    }

    private static func controls() throws -> [Sample<ProducerMessage>] {
        [
            Sample(
                name: "hello", meaning: "Opens a session.",
                message: .hello(Hello(sequence: 1, client: "scores/1.4", capabilities: ["x-example"]))),
            Sample(
                name: "channel-create", meaning: "Asks for a channel that keeps the newest message.",
                message: .channel(
                    ChannelRequest(
                        sequence: 5, action: .create, app: "cricket", channel: "match/ipl-2024-final",
                        storage: .mostRecent))),
            Sample(
                name: "channel-reconcile", meaning: "Asks where APNs and the catalogue differ.",
                message: .channel(ChannelRequest(sequence: 6, action: .reconcile, app: "cricket"))),
            Sample(
                name: "channel-discard", meaning: "Deletes a channel that no name has.",
                message: .channel(
                    ChannelRequest(
                        sequence: 7, action: .discard, app: "cricket", channelID: "dHN0LXNyY2gtY2hubA=="))),
            Sample(
                name: "channel-restore", meaning: "Gives a name a channel that it had before.",
                message: .channel(
                    ChannelRequest(
                        sequence: 8, action: .restore, app: "cricket", channel: "match/7",
                        channelID: "dHN0LXNyY2gtY2hubA=="))),
            Sample(
                name: "channel-list", meaning: "Lists at most 100 channels after a name.",
                message: .channel(
                    ChannelRequest(sequence: 6, action: .list, app: "cricket", after: "match/a", limit: 100))),
            Sample(name: "ping", meaning: "Asks whether the node is there.", message: .ping(sequence: 10)),
            Sample(name: "bye", meaning: "Closes the session.", message: .bye(sequence: 11)),
            Sample(
                name: "node-status", meaning: "Admin: asks for the status document.",
                message: .nodeStatus(DocumentQuery(sequence: 12))),
            Sample(
                name: "node-status-shards", meaning: "Admin: asks who keeps which shard, and where a key lies.",
                message: .nodeStatus(DocumentQuery(sequence: 12, .shards(of: try target())))),
            Sample(
                name: "node-status-trace", meaning: "Admin: asks for the way of an event.",
                message: .nodeStatus(DocumentQuery(sequence: 12, .trace(try id())))),
            Sample(
                name: "node-status-name", meaning: "Admin: asks for a name, and for what its devices showed at a time.",
                message: .nodeStatus(DocumentQuery(sequence: 12, .name(try target(), at: 1_700_000_000_000)))),
            Sample(
                name: "shard-recover", meaning: "Admin: accepts that what the missing copies of a shard had is lost.",
                message: .recover(ShardRecovery(sequence: 13, shard: 17))),
            Sample(
                name: "shard-recover-all", meaning: "Admin: accepts that for every shard that is stuck.",
                message: .recover(ShardRecovery(sequence: 14, shard: nil))),
            Sample(
                name: "member-remove", meaning: "Admin: says that a member does not come back.",
                message: .remove(MemberRemoval(sequence: 15, node: "n3"))),
            Sample(
                name: "node-status-keys", meaning: "Admin: asks which keys of a name are let in.",
                message: .nodeStatus(DocumentQuery(sequence: 12, .keys(of: "scores")))),
            Sample(
                name: "reload", meaning: "Admin: asks whether the node would take its configuration anew.",
                message: .reload(Reload(sequence: 15, isTrial: true))),
        ]
    }
}
