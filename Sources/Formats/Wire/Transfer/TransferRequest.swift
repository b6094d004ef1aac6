import LiveActivity

/// One page of an export or one batch of an import. Admins only.
package enum TransferRequest: Hashable, Sendable {
    case export(ExportCursor)
    /// Goes to the owner of the first line, which applies all lines of its own shards.
    case restore(JSONLines, ImportOptions)

    init(_ header: inout HeaderReader, _ frames: [[UInt8]], sequence: Int64) throws(WireFault) {
        let text: String = try header.text("cursor", limit: ExportCursor.textBytesMax)
        guard text.isEmpty else {
            guard let cursor = ExportCursor(text: text) else { throw header.fault("cursor", "is not of an export") }
            self = .export(cursor)
            return
        }
        var options = ImportOptions()
        (options.isDryRun, options.resumes) = (try header.flag("dry_run"), try header.flag("resume"))
        options.opensAudiences = try header.flag("open_audiences")
        options.exportedAt = try header.require("exported_at_ms", in: LineCoder.times)
        self = .restore(try JSONLines(frames: frames[2...], sequence: sequence), options)
    }

    func write(_ header: inout HeaderWriter) {
        switch self {
        case .export(let cursor): header.string("cursor", cursor.text)
        case .restore(_, let options):
            header.flag("dry_run", options.isDryRun)
            header.flag("resume", options.resumes)
            header.flag("open_audiences", options.opensAudiences)
            header.integer("exported_at_ms", options.exportedAt)
        }
    }

    package var lines: JSONLines? { if case .restore(let lines, _) = self { lines } else { nil } }

    /// The shard whose owner responds.
    package func shard(by shardOfKey: (Key) -> UInt16?) -> UInt16 {
        switch self {
        case .export(let cursor): cursor.shard
        case .restore(let lines, _): (try? TransferRecord(lines[0] ?? []))?.key.flatMap(shardOfKey) ?? Shard.registry
        }
    }
}

/// How records are imported.
package struct ImportOptions: Hashable, Sendable {
    package var isDryRun: Bool = false
    /// The source has sent nothing since the export, so unsent events go out and audiences stay open.
    package var resumes: Bool = false
    /// Audiences are imported closed. They are sent again with this flag once all other records are stored.
    package var opensAudiences: Bool = false
    /// What the cluster has learned after this time takes precedence over the records.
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
    /// Accepted lines count as created unless the cluster has kept its own data.
    package var lines: BulkResult = BulkResult()
    /// The lines that this node has not applied. They are to be sent again, in their order.
    package var remaining: [Int] = []
    package var plans: [ImportedPlan] = []

    /// After this many `plans`, the further lines go into `remaining`, so that the response fits a document.
    package static let plansMax: Int = 2_000

    package init() {}

    package init?(_ response: GatewayMessage) {
        guard let json = response.devicesDocument, let lines = json["lines"], let rest = json["remaining"]?.array
        else { return nil }
        (self.lines, remaining) = (BulkResult(lines), rest.compactMap(\.integer).map { Int($0) })
        plans = (json["plans"]?.array ?? []).map(ImportedPlan.init)
    }

    package func response(sequence: Int64) -> GatewayMessage {
        let rest: [JSONValue] = remaining.sorted().map { .count($0) }
        let json: JSONValue = ["lines": lines.json, "remaining": .array(rest), "plans": .array(plans.map(\.json))]
        return GatewayMessage(devices: json, sequence: sequence)
    }
}
