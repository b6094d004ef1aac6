internal import Codes

/// Refuses a configuration that was written for Carillon 0.1, and says what to write instead.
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

    /// Reads `[storage]`, and refuses the `ended_keep_ms` of 0.1. The producers must have been read already.
    static func readStorage(_ entry: TomlEntry?, into settings: inout Settings, _ reader: inout SettingsReader) {
        // `ended_keep_ms` is read first, so that an explicit `activity_keep_ms` overrides it.
        settings.storage = reader.read(
            "storage", entry, base: settings.storage, fields: [endedKeep] + StorageSettings.fields)
        let key: String = "storage.\(endedKeep.name)"
        guard reader.knows(key) else { return }
        let line: String = "activity_keep_ms = \(settings.storage.activityKeepMilliseconds)"
        var detail: String = "ended_keep_ms is from Carillon 0.1; replace it with \(line)"
        // An environment variable does not show that the file was written for 0.1.
        if entry?.node.table?.contains(where: { $0.key == endedKeep.name }) == true {
            for producer in settings.producers { detail += advice(onRightsOf: producer.name, reader) }
        }
        reader.report(.unknownSetting, detail, at: key)
    }

    /// In 0.1, every producer could register devices and start activities for all users.
    private static func advice(onRightsOf producer: String, _ reader: SettingsReader) -> String {
        let section: String = "producer.\(producer)"
        let missing: [String] = ["devices", "starts"].filter { !reader.knows("\(section).\($0)") }
        guard !missing.isEmpty else { return "" }
        let lines: String = missing.map { "\($0) = [\"\"]" }.joined(separator: " and ")
        return "; if \(producer) needs its rights for all users, add \(lines) to [\(section)]"
    }
}
