package import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonPrimitives
package import Wire

/// The rows that this node cannot use, kept until their app is added. They are counted by app on arrival, so that a
/// health check need not decode them.
package final class UnreadRows {
    /// The counts of one app's unusable rows in one shard.
    private struct Share {
        var keyCount = 0
        var tokens = 0
        /// For each event without an outcome, the period during which it is reported as unsent.
        var unsent: [Range<WallTime>] = []
    }

    /// For how long after it became due an event of an unconfigured app is reported as unsent, in milliseconds. The
    /// limit lets a cluster become healthy again after an app was removed on purpose.
    static let unsentMilliseconds: Int64 = 3_600_000

    private var adoptions: [UInt16: Adoption] = [:]
    private var shares: [UInt16: [String: Share]] = [:]
    /// How many rows of each shard were left out because a newer release wrote them.
    private var newerCounts: [UInt16: Int] = [:]
    /// The unusable rows of the device registry, keyed by `RowContent.tombstone` (the row without its value).
    /// `deviceCounts` has the number of tokens among them, by app.
    private var devices: [RowContent: RowContent] = [:]
    private var deviceCounts: [String: Int] = [:]
    /// The `Key.nameBytes` of the channels of unconfigured apps, by app name.
    private var channels: [String: Set<[UInt8]>] = [:]

    var isEmpty: Bool { adoptions.isEmpty && devices.isEmpty }
    package var newerCount: Int { newerCounts.values.reduce(0, +) }

    /// The counts of each app that has unusable rows or channels here, in no particular order.
    package func apps(now: Moment) -> [UnknownApp] {
        var found: [String: UnknownApp] = [:]
        for shares in shares.values {
            for (name, share) in shares {
                var app = found[name] ?? UnknownApp(name: name)
                app.keyCount += share.keyCount
                app.tokens += share.tokens
                app.unsent += share.unsent.count { $0.contains(now.wall) }
                found[name] = app
            }
        }
        for (name, count) in deviceCounts where count > 0 {
            found[name, default: UnknownApp(name: name)].tokens += count
        }
        for (name, rows) in channels where !rows.isEmpty {
            found[name, default: UnknownApp(name: name)].channels = rows.count
        }
        return Array(found.values)
    }

    /// Adds what an export misses of the cursor's shard, catalog or registry.
    package func addSkipped(at cursor: ExportCursor, to skipped: inout SkippedRows) {
        switch cursor.phase {
        case .channels: skipped.apps.formUnion(channels.filter { !$0.value.isEmpty }.keys)
        case .devices, .finished:
            let apps: [String] = deviceCounts.filter { $0.value > 0 }.map(\.key)
            skipped.apps.formUnion(apps)
            if apps.isEmpty, !devices.isEmpty { skipped.hasUnnamedApp = true }
        case .shards:
            skipped.apps.formUnion(shares[cursor.shard, default: [:]].keys)
            if shares[cursor.shard]?.isEmpty == true { skipped.hasUnnamedApp = true }
        }
        if newerCounts[cursor.shard] != nil { skipped.hasNewerRows = true }
    }

    // MARK: Rows of shards

    /// Keeps the rows that could not be loaded from a shard, which are `unread.rows`, and counts them by app.
    package func keep(_ unread: Adoption, now: Moment) {
        adoptions[unread.shard] = unread
        var settlements: [[UInt8]: [UInt8]] = [:]
        for row in unread.rows where row.kind == StoredKind.settlement.rawValue { settlements[row.key] = row.value }
        var shares: [String: Share] = [:]
        for row in unread.rows {
            if row.kind == StoredKind.token.rawValue, let app = TokenRow.app(key: row.key) {
                shares[app, default: Share()].tokens += 1
            } else if row.kind == StoredKind.record.rawValue, let app = Key(nameBytes: row.key)?.app {
                shares[app, default: Share()].keyCount += 1
                if let time = Self.timeUnsent(row, settlement: settlements[row.key], now: now) {
                    shares[app]?.unsent.append(time)
                }
            }
        }
        self.shares[unread.shard] = shares
    }

    package func countNewerRow(of shard: UInt16) { newerCounts[shard, default: 0] += 1 }

    package func letGo(of shard: UInt16) {
        adoptions[shard] = nil
        shares[shard] = nil
        newerCounts[shard] = nil
    }

    /// Removes and returns the kept rows, as one `Adoption` for each shard, sorted by shard.
    package func takeAdoptions() -> [Adoption] {
        defer {
            adoptions = [:]
            shares = [:]
        }
        return adoptions.values.sorted { $0.shard < $1.shard }
    }

    /// The period during which a stored record is reported as unsent. Nil if the record has an outcome or the period is
    /// over.
    private static func timeUnsent(_ row: RowContent, settlement: [UInt8]?, now: Moment) -> Range<WallTime>? {
        guard let (record, stored) = EventRecord.decode(row) else { return nil }
        var recent = stored
        for (sequence, outcome) in settlement.flatMap(SmallRows.decodeSettlement) ?? [] {
            recent.settle(sequence, outcome)
        }
        let due = max(record.acceptedAtMilliseconds, record.notBeforeMilliseconds ?? .distantPast)
        let end = min(due + Self.unsentMilliseconds, record.expiresAtMilliseconds ?? .distantFuture)
        guard recent.isPending(record.version.sequence), end > max(due, now.wall) else { return nil }
        return due..<end
    }

    // MARK: Devices and channels

    /// Keeps an unusable row of the device registry, or drops the kept one if `row` is a deletion. If the row is a
    /// token, `tokenApp` is the app under which it is counted.
    package func keepDevice(_ row: RowContent, tokenApp: String?) {
        let before = devices.count
        devices[row.tombstone] = row.hasValue ? row : nil
        if let app = tokenApp { deviceCounts[app, default: 0] += devices.count - before }
    }

    package func dropDevices() {
        devices = [:]
        deviceCounts = [:]
    }

    /// Removes and returns the kept rows of the device registry, sorted by key.
    package func takeDevices() -> [RowContent] {
        defer { dropDevices() }
        return devices.values.sorted { $0.bytes.lexicographicallyPrecedes($1.bytes) }
    }

    /// Notes whether the cluster has a channel whose app is not configured here.
    package func noteChannel(_ key: Key, exists: Bool) {
        if exists {
            channels[key.app, default: []].insert(Array(key.nameBytes))
        } else {
            channels[key.app]?.remove(Array(key.nameBytes))
        }
    }

    package func dropChannels(of app: String) { channels[app] = nil }
}
