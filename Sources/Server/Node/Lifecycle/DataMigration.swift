internal import CarillonCluster
package import CarillonConfiguration
internal import CarillonMigration
internal import CarillonStorage
internal import CarillonTelemetry
package import Codes
internal import Loops

/// Migrates the data directories of Carillon 0.1. The first voter gets all data, and the other nodes join it empty.
package struct DataMigration {
    package struct Report: Sendable {
        /// The name of the node that receives all migrated data: the first voter.
        package var node: String
        /// The number of records by type; nil if an earlier run has migrated them.
        package var counts: [String: Int]?
        package var warnings: [String] = []
        /// The paths at which the 0.1 databases are kept for a rollback.
        package var kept: [String] = []
    }

    package var isDryRun: Bool = false
    package var acceptsLoss: Bool = false
    private let settings: Settings

    package init(_ settings: Settings) { self.settings = settings }

    /// Whether the node has data of 0.1 to migrate at startup. Throws if it has such data but is not the cluster's only
    /// node.
    static func isDueAtStart(_ settings: Settings, _ node: NodeSettings) throws(Fault) -> Bool {
        guard LegacyDirectory.exists(at: node.dataDirectory) else { return false }
        guard settings.voters == [node.name], NodeCoreSettings(settings, node).seeds.isEmpty else {
            throw Fault(.storageTooOld, "the cluster's data is from Carillon 0.1", at: node.dataDirectory)
        }
        return true
    }

    static func runAtStart(_ settings: Settings, _ node: NodeSettings, log: Logger) throws(Fault) {
        guard try isDueAtStart(settings, node) else { return }
        log.notice("migrating data of Carillon 0.1", ["directory": .string(node.dataDirectory)])
        let report = try DataMigration(settings).run(others: [])
        for warning in report.warnings { log.warning("data not migrated", ["text": .string(warning)]) }
        log.notice("data migrated", ["kept": .string(report.kept.joined()), "text": .string(keptAdvice)])
    }

    package static let keptAdvice: String =
        "node.0.1.sqlite stays for a rollback, until you delete it or erase a user."

    /// Migrates the 0.1 data directories of the configured nodes that exist on this host, and those at the paths in
    /// `others`. An interrupted run can be repeated.
    package func run(others: [String]) throws(Fault) -> Report {
        guard let node = settings.voters.first.flatMap(settings.node) else {
            throw Fault(.unknownNode, "the first voter has no [node.NAME] section", at: settings.file)
        }
        let isDone = LegacyDirectory.isReplaced(at: node.dataDirectory)
        if !isDone, let path = ([node.dataDirectory] + others).first(where: { !LegacyDirectory.exists(at: $0) }) {
            let advice = path == node.dataDirectory ? "; run this on the host of the first voter, \(node.name)" : ""
            throw Fault(.migrationRefused, "the directory has no node.sqlite of Carillon 0.1" + advice, at: path)
        }
        let directories = try LegacyDirectory.all(
            at: [node.dataDirectory] + settings.nodes.map(\.dataDirectory) + others)
        var report = Report(node: node.name)
        if !isDone { try convert(directories, for: node, &report) }
        guard !isDryRun else { return report }
        for directory in directories.dropFirst(isDone ? 0 : 1) { try directory.retire() }
        report.kept = directories.map { $0.path + "/" + LegacyDirectory.keptName }
        return report
    }

    private func convert(_ directories: [LegacyDirectory], for node: NodeSettings, _ report: inout Report) throws(Fault)
    {
        let data = try ConvertedData(
            directories, NodeCoreSettings(settings, node), NodeDescription(node, producers: node.producers),
            wallMilliseconds: Clock.wallMilliseconds())
        guard data.losses.isEmpty || acceptsLoss else {
            let more = data.losses.count > 5 ? " and \(data.losses.count - 5) more" : ""
            let detail = "data could be lost: \(data.losses.prefix(5).joined(separator: "; "))\(more)"
            throw Fault(.migrationRefused, detail + ". To continue anyway, run carillon migrate --accept-loss")
        }
        report.counts = data.counts
        report.warnings = data.losses + data.ignoredApps.sorted().map { "the app \($0) is not configured" }
        guard !isDryRun else { return }
        try directories.first?.replace { path throws(Fault) in
            let store = try Store.open(directory: path, settings: StoreSettings(settings, acceptsLoss: false))
            try ClusterRescue.write(data.writes, to: store)
        }
    }
}
