import CarillonClient
import LiveActivity
import Loops
import Wire

/// Two plans for a cluster that is about to be lost.
enum Plans {
    private static let start: String = """
        {"aps":{"event":"start","attributes-type":"Score","attributes":{},"content-state":{"counter":0},
        "alert":{"title":"Kick-off"}}}
        """

    /// A start in an hour, and an update that falls due. Without a subscriber, it is still unsent at the loss.
    static func publish(with client: CarillonProducer) async throws {
        let now: Int64 = Clock.wallMilliseconds()
        _ = try await client.publish(
            Publish(
                target: Event.target(activity: "match/later"), id: Event.id("later"), payload: Array(start.utf8),
                notBeforeMilliseconds: now + 3_600_000, audience: Audience(topics: ["blue"])))
        var update: Publish = Event.update(Event.target(activity: "match/due"), 1)
        let due: Int64 = Clock.wallMilliseconds() + 2_000
        update.notBeforeMilliseconds = due
        _ = try await client.publish(update)
        _ = eventually { Clock.wallMilliseconds() > due }
    }

    /// The fate and activity of each plan in a command's output.
    static func named(in json: JSONValue?) -> [String] {
        (json?["plans"]?.array ?? []).map { "\($0["fate"]?.string ?? "") \($0["activity"]?.string ?? "")" }
    }
}
