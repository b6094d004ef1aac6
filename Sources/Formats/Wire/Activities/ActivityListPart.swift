package import LiveActivity

/// One node's contribution to a page of the activity list: the matching activities in the shards that it owns.
package struct ActivityListPart: Hashable, Sendable {
    package struct Item: Hashable, Sendable {
        let shard: UInt16
        package var entry: ActivityList.Entry

        package init(shard: UInt16, _ entry: ActivityList.Entry) {
            self.shard = shard
            self.entry = entry
        }

        var place: ActivityListing.Cursor {
            ActivityListing.Cursor(shard: shard, name: Array(entry.activity.utf8), isChannel: entry.isChannel)
        }
    }

    package var items: [Item] = []
    /// The shards that the node has read.
    package var shards: [UInt16] = []
    /// The position in the listing order (shard, then name) at which the node stopped reading; `.end` if it read all.
    package var stop: ActivityListing.Cursor = .end

    package init() {}

    package init(_ json: JSONValue) {
        items = (json["items"]?.array ?? []).map {
            Item(shard: UInt16(clamping: $0.number("shard")), ActivityList.Entry($0["entry"] ?? JSONValue.null))
        }
        shards = (json["shards"]?.array ?? []).compactMap { $0.integer.map { UInt16(clamping: $0) } }
        stop = ActivityListing.Cursor(json.word("stop")) ?? ActivityListing.Cursor(shard: 0)
    }

    package var json: JSONValue {
        [
            "items": .array(items.map { ["shard": .count($0.shard), "entry": $0.entry.json] }),
            "shards": .array(shards.map { .count($0) }), "stop": .string(stop.text),
        ]
    }

    /// Merges the nodes' parts into a page. The page ends before the first shard that no node has read, and no later
    /// than any part's `stop`, so a shard move or an outage never hides an activity. Returns nil if that leaves nothing
    /// beyond the request's cursor.
    package static func merge(_ parts: [ActivityListPart], for listing: ActivityListing) -> ActivityList? {
        let read = Set<UInt16>(parts.flatMap(\.shards))
        let gap: UInt16 = (listing.cursor.shard..<Shard.count).first { !read.contains($0) } ?? Shard.count
        var next: ActivityListing.Cursor = parts.map(\.stop).reduce(ActivityListing.Cursor(shard: gap), min)
        guard listing.cursor < next else { return nil }
        let found = Dictionary(parts.flatMap(\.items).map { ($0.place, $0.entry) }) { first, _ in first }
        var entries: [ActivityList.Entry] = []
        var bytes: Int = 0
        for (place, entry) in found.sorted(by: { $0.key < $1.key }) where place < next {
            guard entries.count < listing.limit, bytes < ActivityListing.pageBytesMax else {
                next = place
                break
            }
            entries.append(entry)
            bytes += entry.byteCount
        }
        return ActivityList(entries.sorted { $0.activity < $1.activity }, next: next < .end ? next.text : nil)
    }
}
