/// Hashes of the settings that must be equal on all nodes, because any node may come to own any name.
extension Settings {
    /// A hash for each such section, by its name in the file. Nodes whose hashes differ treat the same event
    /// differently. Paths, keys and limits may differ between nodes and are left out.
    public var marks: [(section: String, mark: String)] {
        // A setting that is added later may count only when it is set, or neighbouring versions would disagree.
        let rights = producers.map { producer in
            let scopes = [producer.apps, producer.prefixes, producer.devices, producer.starts]
            return ("producer.\(producer.name)", Self.mark(scopes + [["\(producer.makesChannels)"]]))
        }
        return apps.map { app in
            let said = [
                app.bundleID, "\(app.environment)", app.teamID, "\(app.exclusiveChannels)",
                "\(app.deleteChannelsAfterMilliseconds)",
            ]
            return ("app.\(app.name)", Self.mark([said, app.attributesTypes]))
        }
            + rights
            + admins.map { ("admin.\($0.name)", Self.mark([$0.apps])) }
            + readers.map { ("reader.\($0.name)", Self.mark([["\($0.payloads)"]])) }
    }

    /// Short, and the same in every process (FNV-1a).
    private static func mark(_ lists: [[String]]) -> String {
        var hash: UInt64 = 0xcbf2_9ce4_8422_2325
        let text = lists.map { $0.joined(separator: "\u{1F}") }.joined(separator: "\u{1E}")
        for byte in text.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }
        return String(hash, radix: 36)
    }
}
