internal import Codes

/// Reads `[storage]`, where `ended_keep_ms` marks a file written for Carillon 0.1.
enum LegacySettings {
    private static let endedKeep = Field<StorageSettings>(
        name: "ended_keep_ms", type: .integer(60_000...2_592_000_000), meaning: "", required: false
    ) { storage, value in
        // `ended_keep_ms` never expired a running activity, so it may only raise `activity_keep_ms`, not lower it.
        guard case .integer(let time) = value else { return }
        storage.activityKeepMilliseconds = max(storage.activityKeepMilliseconds, Int(time))
    } get: {
        .integer(Int64($0.activityKeepMilliseconds))
    }

    /// Reads `[storage]`, accepting the `ended_keep_ms` of 0.1. If the file has that setting, producers get the
    /// `devices` and `starts` rights by default, as in 0.1, so they must have been read already.
    static func readStorage(_ entry: TomlEntry?, into settings: inout Settings, _ reader: inout SettingsReader) {
        // `ended_keep_ms` is read first, so that an explicit `activity_keep_ms` overrides it.
        settings.storage = reader.read(
            "storage", entry, base: settings.storage, fields: [endedKeep] + StorageSettings.fields)
        let key: String = "storage.\(endedKeep.name)"
        guard reader.knows(key) else { return }
        // Producers get their 0.1 rights only if `ended_keep_ms` is in the file. An environment variable that sets it
        // does not show that the file was written for 0.1.
        if entry?.node.table?.contains(where: { $0.key == endedKeep.name }) == true {
            for index in settings.producers.indices { restoreRights(&settings.producers[index], &reader) }
        }
        let line: String = "activity_keep_ms = \(settings.storage.activityKeepMilliseconds)"
        reader.warn(.deprecatedSetting, "ended_keep_ms is from Carillon 0.1; replace it with \(line)", at: key)
    }

    private static func restoreRights(_ producer: inout ProducerSettings, _ reader: inout SettingsReader) {
        let section: String = "producer.\(producer.name)"
        var lines: [String] = []
        for (name, right) in [("devices", \ProducerSettings.devices), ("starts", \.starts)]
        where !reader.knows("\(section).\(name)") {
            producer[keyPath: right] = [""]
            lines.append("\(name) = [\"\"]")
        }
        guard !lines.isEmpty else { return }
        reader.warn(
            .deprecatedSetting,
            "producer \(producer.name) keeps its 0.1 rights for all users because the file has ended_keep_ms; before "
                + "you remove that setting, add \(lines.joined(separator: " and ")) to [\(section)]", at: section)
    }
}
