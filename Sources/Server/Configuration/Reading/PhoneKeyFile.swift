import Codes

/// An entry of an app's `phone_keys`.
package struct PhoneKeyFile: Sendable {
    private static let algorithms: [String] = ["HS256", "ES256", "RS256", "EdDSA"]

    package let algorithm: String
    package let path: String
    /// The entry's name in error messages, such as `app.cricket.phone_keys[0]`. Messages never quote the entry itself,
    /// because it may be a misplaced secret.
    package let setting: String

    fileprivate init?(_ index: Int, of app: AppSettings, directory: String) {
        let sides: [String] = app.phoneKeys[index].split(separator: "=", maxSplits: 1).map(String.init)
        guard sides.count == 2, Self.algorithms.contains(sides[0]) else { return nil }
        algorithm = sides[0]
        path = sides[1].hasPrefix("/") ? sides[1] : directory + sides[1]
        setting = "app.\(app.name).phone_keys[\(index)]"
    }

    static func check(_ settings: Settings, _ reader: inout SettingsReader) {
        for app in settings.apps where settings.phoneKeyFiles(of: app).count < app.phoneKeys.count {
            let detail =
                "phone_keys: write each key as ALGORITHM=FILE, with one of " + algorithms.joined(separator: ", ")
            reader.report(.badValue, detail, at: "app.\(app.name).phone_keys")
        }
        guard settings.apps.allSatisfy(\.phoneKeys.isEmpty),
            let node = settings.nodes.first(where: { !$0.phones.isEmpty })
        else { return }
        let detail = "phones: no app has phone_keys, so every phone is refused"
        reader.warn(.settingMissing, detail, at: "\(settings.section(of: node)).phones")
    }
}

extension Settings {
    /// The app's phone keys, with relative paths resolved.
    package func phoneKeyFiles(of app: AppSettings) -> [PhoneKeyFile] {
        let directory: String = file.lastIndex(of: "/").map { String(file[...$0]) } ?? ""
        return app.phoneKeys.indices.compactMap { PhoneKeyFile($0, of: app, directory: directory) }
    }
}
