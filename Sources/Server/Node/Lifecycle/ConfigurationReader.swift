internal import CarillonAPNs
internal import CarillonConfiguration
internal import CarillonWeb
internal import Codes

/// Reads and validates the configuration for one reload. It changes only a container's credentials, once all is valid.
///
/// Threads: any.
struct ConfigurationReader: Sendable {
    /// A validated configuration with the schemas and keys that it names, ready to be applied.
    struct Reading: Sendable {
        /// How many apps the node had when this reload began. If another reload has added one since, this one is
        /// repeated.
        let appsBefore: Int
        let change: SettingsChange
        let schemas: AppSchemas
        let keys: ProviderService.Keys
        let appFiles: StartFiles
        let phoneKeys: PhoneKeys
    }

    private let running: Settings
    private let nodeName: String
    private let startFiles: StartFiles
    private let filesBefore: StartFiles
    private let apns: ProviderService
    private let credentials: NodeCredentials
    private let readSettings: ReadSettings

    init(
        running: Settings, nodeName: String, startFiles: StartFiles, filesBefore: StartFiles, apns: ProviderService,
        credentials: NodeCredentials, readSettings: @escaping ReadSettings
    ) {
        self.credentials = credentials
        self.running = running
        self.nodeName = nodeName
        self.startFiles = startFiles
        self.filesBefore = filesBefore
        self.apns = apns
        self.readSettings = readSettings
    }

    /// Reads the configuration and the files that it names, and notes changes and errors in `report`. Returns what to
    /// apply, or nil if there are errors.
    func read(_ report: inout ReloadReport) -> Reading? {
        switch readSettings() {
        case .failure(let problems):
            report.faults = problems.faults
            report.warnings = problems.warnings
            return nil
        case .success(let loaded):
            report.warnings = loaded.warnings
            report.faults = AppSchemas.faults(loaded.settings)
            let change = SettingsChange(from: running, to: loaded.settings, node: nodeName)
            let heldKeys = change.moving.flatMap { app in
                ["key_file", "other_environment_key_file", "fcm_key_file"].map { "app.\(app.name).\($0)" }
            }
            var filesNow = StartFiles(appsOf: change.settings)
            let replaced = filesBefore.changed().filter { !change.changed.contains($0) }
            let files = startFiles.changed() + replaced.filter(heldKeys.contains)
            report.changed = change.changed + replaced.filter { !heldKeys.contains($0) }
            report.waiting = change.waiting + files.filter { !change.waiting.contains($0) }
            do throws(Fault) {
                for webhook in loaded.settings.webhooks { _ = try webhook.loadKeys() }
                let keys = try readKeys(change)
                guard report.isTaken else { return nil }
                let schemas = try AppSchemas(change.settings)
                var phoneKeys = try PhoneKeys(change.settings, node: nodeName)
                let node: NodeCredentials? = report.isTrial ? nil : credentials
                let rotated: NodeCredentials.Changes = try credentials.reread(loaded.settings, node) {
                    () throws(Fault) in
                    filesNow = StartFiles(appsOf: change.settings)
                    phoneKeys = try PhoneKeys(change.settings, node: nodeName)
                }
                report.changed += rotated.variables
                report.warnings += rotated.warnings
                return Reading(
                    appsBefore: running.apps.count, change: change, schemas: schemas, keys: keys,
                    appFiles: filesNow.keeping(heldKeys, of: filesBefore), phoneKeys: phoneKeys)
            } catch {
                report.faults.append(error)
                return nil
            }
        }
    }

    /// Loads the APNs and FCM keys of all apps. An app whose change of environment waits for a restart keeps the keys
    /// in use, because their files may already hold those for the new environment.
    private func readKeys(_ change: SettingsChange) throws(Fault) -> ProviderService.Keys {
        // Also validate the APNs keys that apply only after a restart, because the node could not start with a bad one.
        for app in change.moving + change.moving.compactMap(change.settings.inOtherEnvironment) {
            _ = try ProviderKey.load(for: APNsApp(app, change.settings))
        }
        let kept = change.moving.compactMap { app in change.settings.apps.firstIndex { $0.name == app.name } }
        let read = APNsSettings(change.settings)
        var keys: ProviderService.Keys = try apns.readKeys(
            read.apps, otherEnvironments: read.otherEnvironments, keeping: Set(kept))
        keys.fcm = apns.fcm.keeping(kept, in: try FCMService.Keys(read.android))
        return keys
    }
}
