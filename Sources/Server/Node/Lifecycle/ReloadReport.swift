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
        var json = JSONWriter()
        json.beginObject()
        json.member("node", node)
        json.member("taken", isTaken)
        json.member("trial", isTrial)
        json.strings("changed", changed)
        json.strings("needs_restart", waiting)
        json.faults("errors", faults)
        json.faults("warnings", warnings)
        json.endObject()
        return json.bytes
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

    /// Writes the `configuration` object of the status document. `settings` are the ones in effect.
    func write(_ settings: Settings, level: FeatureLevel, gaps: [String], _ json: inout JSONWriter) {
        let marks: [(String, String)] = settings.marks
        let fieldsMax: Int = JSONLimits.nodeReport.keysPerObjectMax
        let values = (settings.sharedValues as [(String, String)]) + (schemaMarks as [(String, String)])
        Metrics.configuration.write(Settings.fingerprint(of: marks + values), &json) { json in
            json.member("since_ms", sinceMilliseconds)
            json.strings("needs_restart", waiting)
            if !gaps.isEmpty { json.strings("differing", gaps) }
            json.object("sections") { json in
                for (section, mark) in marks.prefix(fieldsMax) { json.member(section, mark) }
            }
            // `values` is separate from `sections` because nodes compare them differently. A section that one node
            // lacks is a difference, but a value that it does not report is not.
            json.object("values") { json in
                // Release 0.2 has lower default limits, so `limits.*` is reported only once the whole cluster is
                // upgraded.
                let hasLimits: Bool = level.supports(.raisedLimits)
                for (key, value) in values.prefix(fieldsMax) where hasLimits || !key.hasPrefix("limits.") {
                    json.member(key, value)
                }
            }
            guard let refusal else { return }
            json.member("refused_at_ms", refusal.atMilliseconds)
            json.faults("errors", refusal.faults)
        }
    }
}

extension JSONWriter {
    /// The most entries written for one list, which keeps a JSON document within the protocol's size limit.
    fileprivate static let listMax = 1000

    fileprivate mutating func strings(_ name: String, _ texts: [String]) {
        self.name(name)
        beginArray()
        for text in texts.prefix(Self.listMax) { string(text) }
        endArray()
    }

    fileprivate mutating func faults(_ name: String, _ faults: [Fault]) {
        self.name(name)
        beginArray()
        for fault in faults.prefix(Self.listMax) {
            beginObject()
            member("code", fault.code.id)
            member("slug", fault.code.slug)
            member("place", fault.place)
            member("text", fault.detail.isEmpty ? fault.code.meaning : fault.detail)
            member("action", fault.code.action)
            endObject()
        }
        endArray()
    }
}
