internal import CarillonClient
internal import CarillonTerminal
internal import Codes
internal import Wire

/// Selects activities or channels of one app, and reads them from the whole cluster.
struct ActivitySelection: Sendable {
    let app: String
    var prefix: String = ""
    var topic: String = ""
    var status: ActivityListing.Status?
    var scope: ActivityListing.Scope = .activities
    var isExact: Bool = false

    /// Reads up to `limit` entries from `cursor` on.
    func read(with client: CarillonProducer, cursor: String? = nil, limit: Int = .max) async throws(Refusal)
        -> ActivityList
    {
        var entries: [ActivityList.Entry] = []
        var cursor: String? = cursor
        repeat {
            let page: ActivityList = try await client.listActivities(
                app: app, prefix: prefix, topic: topic, status: status, cursor: cursor,
                limit: min(limit - entries.count, DeviceRequest.pageMax), scope: scope, isExact: isExact)
            entries += page.activities
            cursor = page.next
        } while entries.count < limit && cursor != nil
        return ActivityList(entries, next: cursor)
    }

    /// Reads the activities with these names, or the whole selection if there are none.
    func read(named names: Set<String>, with client: CarillonProducer) async throws(Refusal) -> [ActivityList.Entry] {
        guard !names.isEmpty else { return try await read(with: client).activities }
        var entries: [ActivityList.Entry] = []
        // The node would refuse a name that is too long to exist.
        for name in names.sorted() where Key(app: app, kind: .activity, name: name) != nil {
            var one: ActivitySelection = self
            (one.prefix, one.isExact) = (name, true)
            entries += try await one.read(with: client).activities.filter { $0.activity == name }
        }
        return entries
    }

    /// The narrowest prefix that selects all of these names.
    static func commonPrefix(of names: Set<String>) -> String {
        var prefix: String = names.first ?? ""
        while !names.allSatisfy({ $0.utf8.starts(with: prefix.utf8) }) { prefix.removeLast() }
        return prefix
    }
}

extension [String] {
    /// The first five names, as a command lists what it would change.
    var sample: String { Printable.text(prefix(5).joined(separator: ", ") + (count > 5 ? ", …" : "")) }
}

/// A number of activities and of their cards.
struct ActivityTally: Sendable {
    var activities: Int = 0
    var cards: Int = 0

    /// Such as "2 activities with up to 3 cards".
    var text: String {
        "\(activities) \(activities == 1 ? "activity" : "activities") with up to \(cards) card\(cards == 1 ? "" : "s")"
    }
}

extension ActivityTally {
    init(_ entries: [ActivityList.Entry]) {
        self.init(activities: entries.count, cards: entries.reduce(0) { $0 + $1.cardCount })
    }
}
