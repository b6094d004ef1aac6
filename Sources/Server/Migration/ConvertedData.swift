import CarillonActivityTypes
package import CarillonCluster
package import CarillonCoreTypes
package import CarillonStorage
package import Codes
import Wire

/// The data of a stopped 0.1 cluster, as the rows of a new cluster's first node.
package struct ConvertedData {
    package let writes: [StoreWrite]
    /// How many records of each type were read.
    package private(set) var counts: [String: Int] = [:]
    /// A message for each kind of data that is, or may be, missing from `writes`, such as corrupt rows.
    package private(set) var losses: [String] = []
    /// Apps that have data but are not configured. 0.1 ignored that data too.
    package private(set) var ignoredApps: Set<String> = []

    package init(
        _ directories: [LegacyDirectory], _ settings: NodeCoreSettings, _ node: NodeDescription, wallMilliseconds: Int64
    ) throws(Fault) {
        var cluster = LegacyCluster()
        for directory in directories { try cluster.add(directory) }
        let old = LegacyRecords(cluster, wallMilliseconds: wallMilliseconds)
        losses = cluster.missingNodes.map { "the directory of node \($0) is missing" }
        if old.corruptRows > 0 { losses.append("\(old.corruptRows) rows are corrupt") }

        let target = try OfflineImport(settings, node, wallMilliseconds: wallMilliseconds)
        var records: [TransferRecord] = []
        var audiences: [TransferRecord] = []
        for record in old.channels.values.map(TransferRecord.channel) + old.records {
            let (type, app) = Self.describe(record)
            guard let index = settings.core.apps.firstIndex(of: app) else {
                ignoredApps.insert(app)
                continue
            }
            if case .audience = record { audiences.append(record) } else { counts[type, default: 0] += 1 }
            if case .channel(let channel) = record {
                try target.add(channel, app: UInt16(index))
            } else {
                records.append(record)
            }
        }
        var options = ImportOptions()
        options.resumes = true
        try target.add(records, options)
        options.opensAudiences = true
        try target.add(audiences, options)
        writes = target.writes
        losses += target.refusals
    }

    private static func describe(_ record: TransferRecord) -> (type: String, app: String) {
        switch record {
        case .channel(let channel): ("channels", channel.key.app)
        case .device(let device): ("devices", device.app)
        case .token(let token): ("tokens", token.key.app)
        case .start(let start): ("starts", start.key.app)
        default: ("states", record.key?.app ?? "")
        }
    }
}
