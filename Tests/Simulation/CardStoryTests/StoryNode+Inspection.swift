import CarillonActivityTypes
import CarillonCoreTypes
import CarillonOwner
import CarillonPrimitives
import CarillonTransfer
import Foundation
import Wire

@testable import CarillonReplication

/// What an operator can find out from the cluster.
extension StoryNode {
    /// The reasons that `carillon why` gives for a device, by activity.
    func reasons(user: String, device: String, at time: Int64) -> [String: [String]] {
        let now = Moment(wallMilliseconds: time, bootMilliseconds: time - Timeline.epoch + 1_000)
        let name = DeviceName(app: 0, user: Array(user.utf8), device: Array(device.utf8))
        var reasons: [String: [String]] = [:]
        for row in owners.flatMap({ $0.lookup.phones(device, now: now).rows }) {
            guard let card = row.card, card.device == name, let key = row.name?.key else { continue }
            reasons[key.name, default: []].append(card.explanation.reason.rawValue)
        }
        return reasons
    }

    func isSplit(_ name: String) -> Bool {
        Key(app: Self.app, kind: .activity, name: name).map { key in owners.contains { $0.split(of: key) != nil } }
            ?? false
    }

    /// The size of the rows of activities and devices.
    var storedBytes: Int {
        storedRows.filter { $0.kind.isInShardTable && isLive($0) }.reduce(0) {
            $0 + $1.key.count + ($1.value?.count ?? 0)
        }
    }

    /// The kinds of the stored rows that contain a text.
    func kindsOfRows(containing text: String) -> Set<String> {
        let rows = storedRows.filter { Data($0.key + ($0.value ?? [])).range(of: Data(text.utf8)) != nil }
        return Set(rows.filter(isLive).map { "\($0.kind)" })
    }

    /// Tombstones go with a sweep, which stories leave out.
    private func isLive(_ row: StoreWrite) -> Bool {
        StoredShard.row(kind: row.kind, key: row.key, value: row.value ?? [])?.content.hasValue != false
    }
}
