import CarillonPrimitives

/// Hashes of the settings that must be equal on all nodes, because any node may come to own any key.
extension Settings {
    /// A hash, or *mark*, for each section that must be equal, by the section's name in the file. Nodes whose hashes
    /// differ treat the same event differently. Paths, credentials and a producer's limits may differ between nodes and
    /// are left out.
    package var marks: [(section: String, mark: String)] {
        // A setting that a later release adds must enter the hash only when it is set. Otherwise nodes of different
        // releases would disagree about the same file.
        let rights = producers.map { producer in
            let scopes = [producer.apps, producer.prefixes, producer.devices, producer.starts]
            let topics: [[String]] = producer.topics.map { [["topics"] + $0] } ?? []
            return ("producer.\(producer.name)", Self.mark(scopes + [["\(producer.makesChannels)"]] + topics))
        }
        let phones: [(String, String)] = apps.filter { !$0.phoneKeys.isEmpty }.map {
            ("app.\($0.name).phone_keys", "set")
        }
        return apps.map { app in
            var said = [
                app.bundleID, "\(app.environment)", app.teamID, "\(app.exclusiveChannels)",
                "\(app.deleteChannelsAfterMilliseconds)",
            ]
            said += app.lifecycleValues.map { "\($0)" }
            if app.reusesEventIDs { said.append("reuses IDs") }
            if app.reservesChannels { said.append("reserves channels") }
            if app.tracksCards { said.append("cards \(app.renewAfterMilliseconds)") }
            if !app.cardAttribute.isEmpty { said.append("attribute \(app.cardAttribute)") }
            if app.sendsToAndroid { said.append("android \(app.fcmPerMinute)\(app.fcmToGoogle ? " google" : "")") }
            let ceiling: [String] = clusterPerSecond(of: app) > 0 ? ["\(clusterPerSecond(of: app))"] : []
            return ("app.\(app.name)", Self.mark([said + ceiling, app.attributesTypes]))
        }
            + (rights + phones)
            + admins.map { ("admin.\($0.name)", Self.mark([$0.apps])) }
            + readers.map { ("reader.\($0.name)", Self.mark([["\($0.payloads)"] + ($0.export ? ["export"] : [])])) }
    }

    /// The individual settings that must be equal on all nodes, by their names in the file. The coordinator applies its
    /// own values to the whole cluster, and an owner applies its own to all replicas of its keys.
    package var sharedValues: [(key: String, value: String)] {
        let values = [
            ("cluster.replicas", cluster.replicas),
            ("coordinator.election_ms", coordinator.electionMilliseconds),
            ("coordinator.heartbeat_ms", coordinator.heartbeatMilliseconds),
            ("coordinator.lease_ms", coordinator.leaseMilliseconds),
            ("coordinator.lease_heartbeat_ms", coordinator.leaseHeartbeatMilliseconds),
            ("coordinator.rebalance_after_ms", coordinator.rebalanceAfterMilliseconds),
            ("storage.activity_keep_ms", storage.activityKeepMilliseconds),
            // These two limits must be equal because they also bound the size of a shard that a replica accepts.
            ("limits.device_tokens", limits.deviceTokens),
            ("limits.tokens_per_activity", limits.tokensPerActivity),
        ]
        return values.map { ($0.0, String($0.1)) }
    }

    /// Combines section hashes, as in `Settings.marks`, into one number for a metric. It is never 0, and is below 2^53
    /// because Prometheus stores it in a float.
    package static func fingerprint(of marks: [(String, String)]) -> Int64 {
        // The hashes are sorted because an app that a reload has added has a different index than after a restart.
        Int64(FNV1a.hash(text(marks.sorted { $0.0 < $1.0 }.map { [$0.0, $0.1] }).utf8) >> 11) | 1
    }

    /// A short hash of a file's contents.
    package static func mark(of bytes: some Sequence<UInt8>) -> String { String(FNV1a.hash(bytes), radix: 36) }

    private static func mark(_ lists: [[String]]) -> String { mark(of: text(lists).utf8) }

    private static func text(_ lists: [[String]]) -> String {
        lists.map { $0.joined(separator: "\u{1F}") }.joined(separator: "\u{1E}")
    }
}
