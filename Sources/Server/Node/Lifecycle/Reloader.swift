internal import CarillonAPNs
internal import CarillonConfiguration
internal import CarillonGateway
internal import CarillonTelemetry
internal import Codes
internal import Loops

/// Reloads the configuration while the node runs. Apps, rights, limits, schemas and provider keys take effect at once.
/// A reload applies either completely or not at all.
///
/// Invariants:
/// - `settings` and `rules` change together, and only in `finishReading`. A reading with errors changes neither.
/// - `configuration.readingTaken` only grows, so a reading never replaces one that began later.
/// - A reading is applied only if no app was added since it began, so an app's index never changes.
final class Reloader {
    /// The settings from start-up, plus the reloaded ones that need no restart.
    private(set) var settings: Settings
    /// Reads the configuration again.
    private let readSettings: ReadSettings
    private let credentials: NodeCredentials
    private let startFiles: StartFiles
    /// The hashes of the provider keys and schemas in effect, so that a reload can name the files that were replaced.
    private var appFiles: StartFiles
    private(set) var configuration: ConfigurationState
    let nodeName: String
    private let log: Logger
    private let apns: ProviderService
    /// The gateway's settings, shared with the web thread, which also lints payloads.
    private let rules: Lock<GatewaySettings>

    init(
        settings: Settings, schemas: AppSchemas, nodeName: String, rules: Lock<GatewaySettings>, apns: ProviderService,
        log: Logger, credentials: NodeCredentials = NodeCredentials(), readSettings: @escaping ReadSettings
    ) {
        self.credentials = credentials
        self.settings = settings
        self.nodeName = nodeName
        self.rules = rules
        self.apns = apns
        self.log = log
        self.readSettings = readSettings
        appFiles = StartFiles(appsOf: settings)
        startFiles = StartFiles(settings, node: nodeName)
        configuration = ConfigurationState(schemaMarks: schemas.marks)
    }

    var gatewaySettings: GatewaySettings { rules.withLock { $0 } }

    /// Starts a reload, and returns its number and a reader for the files. Run the reader off the core thread, then
    /// pass its result and the number to `finishReading`.
    func beginReading() -> (number: UInt64, reader: ConfigurationReader) {
        configuration.readingsBegun += 1
        let reader = ConfigurationReader(
            running: settings, nodeName: nodeName, startFiles: startFiles, filesBefore: appFiles, apns: apns,
            credentials: credentials, readSettings: readSettings)
        return (configuration.readingsBegun, reader)
    }

    /// Records a reload's result, unless a later reload has finished. `apply` runs once new settings are in effect.
    /// Returns false when the files must be read again, because another reload has added apps meanwhile.
    func finishReading(
        _ number: UInt64, _ reading: ConfigurationReader.Reading?, _ report: ReloadReport,
        apply: (ProviderService.Keys) -> Void
    ) -> Bool {
        guard number > configuration.readingTaken else { return true }
        if let reading, reading.appsBefore != settings.apps.count { return false }
        configuration.readingTaken = number
        let now = Clock.wallMilliseconds()
        guard let reading else {
            configuration.refusal = (now, report.faults)
            for fault in report.faults {
                log.error("configuration refused", ["code": .string(fault.code.id), "error": .text(fault)])
            }
            return true
        }
        settings = reading.change.settings
        configuration.schemaMarks = reading.schemas.marks
        let new = GatewaySettings(settings, node: nodeName, reading.schemas)
        rules.withLock { $0 = new }
        apply(reading.keys)
        // A difference between nodes' settings is only a warning for ten minutes after `sinceMilliseconds`, so a reload
        // that changes nothing must not reset that time.
        if !report.changed.isEmpty || report.waiting != configuration.waiting { configuration.sinceMilliseconds = now }
        configuration.refusal = nil
        appFiles = reading.appFiles
        configuration.waiting = report.waiting
        for warning in report.warnings {
            log.warning("configuration", ["code": .string(warning.code.id), "text": .text(warning)])
        }
        log.notice(
            "configuration reloaded",
            [
                "changed": .string(report.changed.joined(separator: ", ")),
                "needs_restart": .string(report.waiting.joined(separator: ", ")),
            ])
        return true
    }
}
