internal import Codes

/// Reads `[storage]`, where `ended_keep_ms` marks a file written for Carillon 0.1.
enum LegacySettings {
    private static let endedKeep: Field<StorageSettings> = Field(
        name: "ended_keep_ms", type: .integer(60_000...2_592_000_000), meaning: "", required: false
    ) { storage, value in
        // The old setting never expired a running activity, so a short time must not start doing that.
        guard case .integer(let time) = value else { return }
        storage.activityKeepMilliseconds = max(storage.activityKeepMilliseconds, Int(time))
    } get: {
        .integer(Int64($0.activityKeepMilliseconds))
    }

    /// Call this after the producers are read. In 0.1 every producer could register devices and start activities.
    static func readStorage(_ entry: TomlEntry?, into settings: inout Settings, _ reader: inout SettingsReader) {
        // The old field comes first, so that an explicit activity_keep_ms wins.
        settings.storage = reader.read(
            "storage", entry, base: settings.storage, fields: [endedKeep] + StorageSettings.fields)
        let key: String = "storage.\(endedKeep.name)"
        guard reader.knows(key) else { return }
        // A leftover variable says nothing about the age of the file, so it grants no rights.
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
