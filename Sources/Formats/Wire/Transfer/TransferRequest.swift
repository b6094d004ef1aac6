import LiveActivity

/// One page of an export or one batch of an import. Admins only.
package enum TransferRequest: Hashable, Sendable {
    /// With `namesLeftovers`, the page names the apps that it skipped, which a client before 0.8 cannot read.
    /// With `namesPauses`, it names the paused apps, which a client of 0.10 cannot read.
    case export(ExportCursor, namesLeftovers: Bool = false, namesPauses: Bool = false)
    /// A batch of records to import. It goes to the owner of the first record's shard, which applies all the records
    /// whose shards it owns.
    case restore(JSONLines, ImportOptions)

    init(_ header: inout HeaderReader, _ frames: [[UInt8]], sequence: Int64) throws(WireFault) {
        let text: String = try header.text("cursor", limit: ExportCursor.textBytesMax)
        guard text.isEmpty else {
            guard let cursor = ExportCursor(text: text) else { throw header.fault("cursor", "is not of an export") }
            self = .export(cursor, namesLeftovers: try header.flag("leftovers"), namesPauses: try header.flag("pauses"))
            return
        }
        var options = ImportOptions()
        options.isDryRun = try header.flag("dry_run")
        options.resumes = try header.flag("resume")
        options.opensAudiences = try header.flag("open_audiences")
        options.exportedAt = try header.require("exported_at_ms", in: LineCoder.times)
        self = .restore(try JSONLines(frames: frames[2...], sequence: sequence), options)
    }

    func write(_ header: inout HeaderWriter) {
        switch self {
        case .export(let cursor, let namesLeftovers, let namesPauses):
            header.string("cursor", cursor.text)
            header.flag("leftovers", namesLeftovers)
            header.flag("pauses", namesPauses)
        case .restore(_, let options):
            header.flag("dry_run", options.isDryRun)
            header.flag("resume", options.resumes)
            header.flag("open_audiences", options.opensAudiences)
            header.integer("exported_at_ms", options.exportedAt)
        }
    }

    package var lines: JSONLines? { if case .restore(let lines, _) = self { lines } else { nil } }

    /// Returns the shard whose owner must handle the request: the cursor's for an export, and the first record's for an
    /// import. A record without a key, such as a device, gives `Shard.registry`.
    package func shard(by shardOfKey: (Key) -> UInt16?) -> UInt16 {
        switch self {
        case .export(let cursor, _, _): cursor.shard
        case .restore(let lines, _): (try? TransferRecord(lines[0] ?? []))?.key.flatMap(shardOfKey) ?? Shard.registry
        }
    }
}

/// How records are imported.
package struct ImportOptions: Hashable, Sendable {
    package var isDryRun: Bool = false
    /// Whether the exporting cluster has sent nothing since the export (`--resume`). Unsent events are then delivered,
    /// and starts stay open to new devices.
    package var resumes: Bool = false
    /// Marks the final pass of an import, which resends the audience records to open their starts to new devices. Until
    /// then they are closed, because other records may still be missing.
    package var opensAudiences: Bool = false
    /// When the export was made, in milliseconds since 1970. Data that this cluster got later takes precedence over it.
    package var exportedAt: Int64 = LineCoder.times.upperBound

    package init() {}

    /// Whether an imported event may still be sent. Without `resumes`, only unsent future events may, because phones
    /// may already show something newer than an event that was due.
    package func keepsAlive(_ event: TransferRecord.Event, now: Int64) -> Bool {
        guard event.expiresAt ?? .max > event.acceptedAt else { return false }
        return resumes || event.outcome == "accepted" && !event.mayBeSent && event.notBefore ?? .min > now
    }
}

/// The response to a batch of an import. Lines are counted from 1.
package struct ImportResult: Hashable, Sendable {
    /// The counts and errors of the batch's lines. `created` leaves out accepted lines for which the cluster kept its
    /// own data.
    package var lines = BulkResult()
    /// The numbers of the lines that this node has not applied. The client must send them again, in order.
    package var remaining: [Int] = []
    package var plans: [ImportedPlan] = []

    /// The number of `plans` (scheduled items that were revived or dropped) at which a node stops applying lines and
    /// lists the rest in `remaining`, so that the response stays within its size limit.
    package static let plansMax: Int = 2_000

    package init() {}

    package init?(_ response: GatewayMessage) {
        guard let json = response.devicesDocument, let lines = json["lines"], let rest = json["remaining"]?.array
        else { return nil }
        self.lines = BulkResult(lines)
        remaining = rest.compactMap(\.integer).map { Int($0) }
        plans = (json["plans"]?.array ?? []).map(ImportedPlan.init)
    }

    package func response(sequence: Int64) -> GatewayMessage {
        let rest: [JSONValue] = remaining.sorted().map { .count($0) }
        let json: JSONValue = ["lines": lines.json, "remaining": .array(rest), "plans": .array(plans.map(\.json))]
        return GatewayMessage(devices: json, sequence: sequence)
    }
}
