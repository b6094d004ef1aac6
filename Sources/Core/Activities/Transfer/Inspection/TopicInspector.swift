package import CarillonActivityTypes
import CarillonCards
import CarillonDelivery
import CarillonDevices
import CarillonKeys
import Wire

/// A topic in an operator's listing.
package struct TopicRow: Sendable {
    /// The app's index in `OwnerSettings.apps`.
    package var app: UInt16
    package var name: [UInt8]
    package var followerCount: Int
    /// A running or scheduled activity that has the topic; empty in a listing of the registry.
    package var activity: String = ""
    /// Up to 20 of the devices that follow the topic; empty unless it was asked for by its exact name.
    package var followers: [DeviceName] = []
}

/// Serves operators' queries about topics. No query's cost depends on the number of followers.
package struct TopicInspector {
    /// Most topics or activities that one query scans.
    private static let scanMax: Int = 20_000
    private static let followersShown: Int = 20
    /// How many topics `resembling` compares at most: `own` that the devices follow, and `used` of running or scheduled
    /// activities.
    private static let comparedMax: (own: Int, used: Int) = (32, 1_000)

    let table: DeviceTable
    let cards: CardLayer
    let appCount: Int

    /// How many topics have a follower.
    package var count: Int { table.followedTopicCount }

    /// Scans the followed topics from position `first`, and returns the most followed ones that contain `text`, after
    /// any exact match. `next` is the position to continue from; nil at the end.
    package func largest(holding text: [UInt8], from first: Int, atMost most: Int) -> (rows: [TopicRow], next: Int?) {
        let positions: Range<Int> = (0..<count).dropFirst(max(0, first)).prefix(Self.scanMax)
        let found = positions.lazy.map(table.followedTopic).filter { $0.name != text && $0.name[...].holds(text) }
        let rows: [TopicRow] = found.sorted { $0.followerCount > $1.followerCount }.prefix(most).map {
            TopicRow(app: $0.app, name: $0.name, followerCount: $0.followerCount)
        }
        return (called(text) + rows, positions.upperBound < count ? positions.upperBound : nil)
    }

    /// The topics that contain `text` among those of this node's running and scheduled activities, once for each
    /// activity. `isWhole` is false if the list was cut short.
    package func inUse(holding text: [UInt8], atMost most: Int) -> (rows: [TopicRow], isWhole: Bool) {
        var rows: [TopicRow] = []
        var effort: Int = 0
        for keyState in cards.queries.activitiesWithTopics(atMost: Self.scanMax + 1) {
            let topics: Set<[UInt8]> =
                keyState.hasEnded || keyState.stem.isOfPartition ? [] : cards.topics(of: keyState)
            effort += max(1, topics.count)
            guard effort <= Self.scanMax else { return (rows, false) }
            for topic in topics where topic[...].holds(text) {
                guard rows.count < most else { return (rows, false) }
                rows.append(row(topic, app: keyState.account.app, activity: keyState.key.name))
            }
        }
        return (rows, true)
    }

    /// The topics in use that resemble one that the devices follow, which is then probably a misspelling.
    package func resembling(_ devices: [DeviceRow], atMost most: Int) -> [TopicRow] {
        let followed: [[UInt8]] = Array(devices.lazy.flatMap(\.profile.topics).prefix(Self.comparedMax.own))
        guard !followed.isEmpty else { return [] }
        let own: [TopicSpelling] = followed.map(TopicSpelling.init)
        let apps = Set<UInt16>(devices.map(\.name.app))
        let rows: [TopicRow] = inUse(holding: [], atMost: Self.comparedMax.used).rows.filter { row in
            let used = TopicSpelling(row.name)
            return apps.contains(row.app) && own.contains { $0.isMisspelling(of: used) }
        }
        return Array(rows.prefix(most))
    }

    func row(_ topic: [UInt8], app: UInt16, activity: String = "") -> TopicRow {
        TopicRow(
            app: app, name: topic, followerCount: table.slots(following: topic, app: app).count, activity: activity)
    }

    private func called(_ name: [UInt8]) -> [TopicRow] {
        (0..<appCount).compactMap { (app: Int) -> TopicRow? in
            var row: TopicRow = row(name, app: UInt16(app))
            var cursor = TopicCursor()
            row.followers = table.devices(following: name, app: row.app, cursor: &cursor, atMost: Self.followersShown)
            return row.followers.isEmpty ? nil : row
        }
    }
}
