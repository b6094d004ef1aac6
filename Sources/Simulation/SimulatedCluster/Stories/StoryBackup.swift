internal import Codes
internal import LiveActivity
internal import Wire

/// One export and its import, by the requests that `carillon export` and `carillon import` make.
final class StoryBackup {
    let beganAt: Int64
    private(set) var records: [JSONValue] = []
    private(set) var isComplete: Bool = false
    private(set) var isImporting: Bool = false
    private(set) var isImported: Bool = false
    private var plans: [(activity: String, plan: ImportedPlan)] = []
    private let client: StoryClient

    /// Begins the export. It skips all but `shards`, because most worlds place only a few.
    init(of shards: [UInt16], client: StoryClient) {
        self.client = client
        beganAt = client.now
        export(from: ExportCursor(), Set(shards))
    }

    func records(of types: String...) -> [JSONValue] { records.filter { types.contains($0["type"]?.string ?? "") } }

    var partitionShards: [UInt16] {
        records.flatMap { $0["partitions"]?.array ?? $0["partition"].map { [$0] } ?? [] }.map {
            UInt16($0.integer ?? 0)
        }
    }

    private func export(from cursor: ExportCursor, _ shards: Set<UInt16>) {
        send(.export(cursor)) { [unowned self] response in
            guard case .devices(_, let document) = response, let page = ExportPage(document: document) else { return }
            guard cursor.phase != .finished else { return isComplete = true }
            for line in page.lines.split(separator: 0x0A).map(Array.init) {
                records.append((try? JSONValue(parsing: line.span)) ?? .null)
            }
            var next: ExportCursor = page.next
            while next.phase == .shards, !shards.contains(next.shard) { next.advance { _ in true } }
            export(from: next, shards)
        }
    }

    /// Imports the channels, the keys and the devices, and then opens the audiences if either flag is set.
    func restore(resumes: Bool, opensAudiences: Bool = false) {
        isImporting = true
        var options = ImportOptions()
        options.resumes = resumes
        options.exportedAt = SimulatedClock.start + beganAt
        adopt(records(of: "channel")[...]) { [unowned self] in
            restore(records(of: "split", "token", "state", "audience", "start", "activity_channel"), options) {
                [unowned self] in
                restore(records(of: "device"), options) { [unowned self] in
                    options.opensAudiences = true
                    let audiences: [JSONValue] = resumes || opensAudiences ? records(of: "audience") : []
                    restore(audiences, options) { [unowned self] in isImported = true }
                }
            }
        }
    }

    /// What the import has named since the last call.
    func takePlans() -> [(activity: String, plan: ImportedPlan)] {
        defer { plans = [] }
        return plans
    }

    private func adopt(_ channels: ArraySlice<JSONValue>, completion: @escaping () -> Void) {
        guard let name = channels.first?["channel"]?.string, let id = channels.first?["channel_id"]?.string else {
            return completion()
        }
        client.send(isAdmin: true) {
            .channel(ChannelRequest(sequence: $0, action: .create, app: Story.app, channel: name, channelID: id))
        } completion: { [unowned self] _ in
            adopt(channels.dropFirst(), completion: completion)
        }
    }

    private func restore(_ batch: [JSONValue], _ options: ImportOptions, completion: @escaping () -> Void) {
        guard !batch.isEmpty else { return completion() }
        var lines = JSONLines()
        for record in batch { lines.append(Array(record.line.utf8)) }
        send(.restore(lines, options)) { [unowned self] response in
            guard let result = ImportResult(response) else { return }
            plans += result.plans.map { (batch[$0.line - 1]["activity"]?.string ?? "", $0) }
            restore(result.remaining.map { batch[$0 - 1] }, options, completion: completion)
        }
    }

    private func send(_ request: TransferRequest, completion: @escaping (GatewayMessage) -> Void) {
        client.send(
            isAdmin: true, { .devices(DeviceRequest(sequence: $0, app: "*", .transfer(request))) },
            completion: completion)
    }
}
