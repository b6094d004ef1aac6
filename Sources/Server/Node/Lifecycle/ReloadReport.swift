internal import CarillonAPI
package import CarillonConfiguration
import CarillonCoreTypes
package import Codes
internal import LiveActivity
internal import Loops

/// A function that reads the configuration again for a reload, from the same file and variables as at startup.
package typealias ReadSettings = @Sendable () -> Result<LoadedSettings, SettingsProblems>

/// The result of a reload, which applies either completely or not at all.
package struct ReloadReport: Sendable, Hashable {
    /// Whether the files were only checked, not applied.
    package var isTrial = false
    /// The faults, as `carillon config check` and `carillon node --check` report them. If there are any, the node keeps
    /// its previous settings.
    package var faults: [Fault] = []
    /// Problems that do not prevent the reload.
    package var warnings: [Fault] = []
    /// Settings that changed and take effect at once.
    package var changed: [String] = []
    /// Settings that changed and wait for the node's next start.
    package var waiting: [String] = []

    /// Whether the configuration was applied or, in a trial, would be.
    package var isTaken: Bool { faults.isEmpty }

    /// The JSON response to a `reload` command.
    func document(node: String) -> [UInt8] {
        var response = ReloadResponse()
        response.node = node
        response.isTaken = isTaken
        response.isTrial = isTrial
        response.changed = changed.capped
        response.needsRestart = waiting.capped
        response.errors = faults.capped.map { ReportedFault($0) }
        response.warnings = warnings.capped.map { ReportedFault($0) }
        return response.bytes
    }
}

/// When a node's settings took effect, and what later reloads have found.
struct ConfigurationState {
    /// When the node started, or a reload last found a changed setting or file, in milliseconds since 1970.
    var sinceMilliseconds = Clock.wallMilliseconds()
    /// The hashes of the schema files in effect.
    var schemaMarks: [(key: String, mark: String)] = []
    /// Changed settings that need a restart.
    var waiting: [String] = []
    /// The time and the faults of the last reload, if it was refused.
    var refusal: (atMilliseconds: Int64, faults: [Fault])?
    /// The number of the last reload that began, and of the last one whose result was recorded. Of two reloads that
    /// overlap, the one that began later wins.
    var readingsBegun: UInt64 = 0
    var readingTaken: UInt64 = 0

    /// The `configuration` object of the status document. `settings` are the ones in effect.
    ///
    /// - Parameter sharesDefaults: whether all members have this release's built-in defaults. If not, the same file
    ///   gives them different hashes, so this node offers none for comparison.
    func report(
        _ settings: Settings, sharesDefaults: Bool, gaps: [String]
    ) -> StatusReport.Configuration {
        let marks: [(String, String)] = settings.marks
        let fieldsMax: Int = JSONLimits.nodeReport.keysPerObjectMax
        let values = (settings.sharedValues as [(String, String)]) + (schemaMarks as [(String, String)])
        var report = StatusReport.Configuration()
        report.metrics = Metrics.configuration.values(sharesDefaults ? Settings.fingerprint(of: marks + values) : 0)
        report.sinceMilliseconds = sinceMilliseconds
        report.needsRestart = waiting.capped
        report.differing = gaps.capped
        if sharesDefaults { report.sections = ReportMap(marks.prefix(fieldsMax).map { ($0.0, $0.1) }) }
        report.values = ReportMap(values.prefix(fieldsMax).map { ($0.0, $0.1) })
        report.refusedAtMilliseconds = refusal?.atMilliseconds
        report.errors = refusal?.faults.capped.map { ReportedFault($0) }
        return report
    }
}

extension Array {
    /// At most as many entries as keep a report within the protocol's size limit.
    fileprivate var capped: [Element] { Array(prefix(1000)) }
}
