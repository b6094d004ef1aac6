internal import Codes

/// Chooses between file and environment variable for an app's APNs and FCM keys. Also reports a `bundle_id` that is
/// really an APNs topic or starts with the team ID.
enum AppCredentials {
    static func read(_ app: inout AppSettings, _ reader: inout SettingsReader) {
        let section: String = "app.\(app.name)"
        let variable: String = Variables.name(of: "\(section).key")
        app.key = reader.secret("\(section).key")
        if app.key != nil {
            app.keyFile = ""
        } else if app.keyFile.isEmpty, !reader.hasRejected("\(section).key_file") {
            reader.report(
                .settingMissing, "key 'key_file' is missing in [\(section)], and \(variable) is not set", at: section)
        }
        readOtherKey(&app, &reader)
        app.fcmKey = reader.secret("\(section).fcm_key")
        if app.fcmKey != nil { app.fcmKeyFile = "" }
        var mistake: String?
        if let suffix = app.bundleID.lowercased().firstRange(of: ".push-type.") {
            let bundleID: Substring = app.bundleID[..<suffix.lowerBound]
            mistake = "is an APNs topic; use \"\(bundleID)\", because Carillon adds the suffix"
        } else if !app.teamID.isEmpty, app.bundleID.hasPrefix(app.teamID + ".") {
            mistake = "starts with the team ID; use \"\(app.bundleID.dropFirst(app.teamID.count + 1))\""
        }
        guard let mistake else { return }
        reader.report(.badValue, "bundle_id: '\(app.bundleID)' \(mistake)", at: "\(section).bundle_id")
    }

    /// Whether an app that has left the simulator still names the simulator's service account, as `init` wrote it.
    /// Google would refuse that account.
    static func hasSimulatedAccount(_ app: AppSettings, _ settings: Settings) -> Bool {
        let path: String = settings.simulator.credentialsDirectory + "/service-account.json"
        guard app.environment != .simulator, app.fcmKeyFile == path else { return false }
        guard let account = try? ConfigurationFile.read(path).get() else { return true }
        return String(decoding: account, as: UTF8.self).contains("\"carillon-simulator\"")
    }

    private static func readOtherKey(_ app: inout AppSettings, _ reader: inout SettingsReader) {
        let section: String = "app.\(app.name)"
        app.otherKey = reader.secret("\(section).other_environment_key")
        if app.otherKey != nil { app.otherKeyFile = "" }
        let hasKey: Bool = app.otherKey != nil || !app.otherKeyFile.isEmpty
        let missing: String = hasKey ? "other_environment_key_id" : "other_environment_key_file"
        guard hasKey == app.otherKeyID.isEmpty, !reader.hasRejected("\(section).\(missing)") else { return }
        let detail: String = "key '\(missing)' is missing in [\(section)]; a second APNs key needs an ID and a file"
        reader.report(.settingMissing, detail, at: section)
    }
}
