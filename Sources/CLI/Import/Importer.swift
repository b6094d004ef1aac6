package import CarillonClient
package import CarillonTerminal
internal import Codes
internal import Loops
package import Wire

/// Sends export records to a cluster batch by batch, and names each refused line on standard error.
package final class Importer {
    /// One batch holds records of one group, so that the groups are stored in the order of the file.
    private enum Group {
        case channels, keys, devices
    }

    /// Each channel is looked up at APNs, so several are in flight.
    private static let channelsAtOnce: Int = 32
    /// A pause holds on all nodes after this time (guarantee 14).
    private static let pauseDelay: Duration = .seconds(2)

    private(set) var result = BulkResult()
    package private(set) var plans = PlanList()
    private let console: Console
    private let client: CarillonProducer
    private var options: ImportOptions
    private let progress: TransferProgress
    private var group: Group = .channels
    private var lines = JSONLines()
    private var numbers: [Int] = []
    /// The audiences to open at the end; nil if there are none.
    private var audiences: Spool?
    /// Whether a refused line may have been a start record.
    private var mayLackStarts: Bool = false

    package init(_ client: CarillonProducer, _ options: ImportOptions, _ console: Console, total: Int? = nil) {
        self.client = client
        self.options = options
        self.console = console
        progress = TransferProgress(options.isDryRun ? "Checked" : "Imported", console, total: total)
    }

    package func addAll(from reader: inout ExportReader) async throws(Refusal) -> BulkResult {
        defer { progress.clear() }
        do throws(Refusal) {
            try await pause(reader.header.pausedApps.map { String(decoding: $0, as: UTF8.self) })
            while let (line, number) = try locally({ () throws(Fault) in try reader.next() }) {
                try await add(line, number: number)
            }
            try await finish()
            return result
        } catch {
            if result.accepted > 0, !options.isDryRun {
                progress.say("Stopped after record \(result.accepted). Import the whole file again before publishing.")
                if !options.opensAudiences { plans.loseStarts() }
                plans.show(on: console)
            }
            throw error
        }
    }

    /// Pauses the apps whose held events the file has, before any of those is stored.
    private func pause(_ apps: [String]) async throws(Refusal) {
        for app in apps {
            guard !options.isDryRun else {
                progress.say("\(app) was paused at the export, so the import would pause it.")
                continue
            }
            do throws(Refusal) {
                _ = try await client.requestDocument { sequence in
                    var request = PlacementRequest(.pauseApp, app: app)
                    request.sequence = sequence
                    return .placement(request)
                }
                progress.say("\(app) is paused, as at the export. To send its events, run: carillon app resume \(app)")
            } catch {
                // The app's lines are refused too, each with that cause.
                guard error.fault.code == .unknownApp else { throw error }
            }
        }
        guard !apps.isEmpty, !options.isDryRun else { return }
        do { try await Task.sleep(for: Self.pauseDelay) } catch { throw Refusal(Fault(.clientClosed)) }
    }

    /// Takes any line but the header and the trailer.
    func add(_ line: [UInt8], number: Int) async throws(Refusal) {
        let kind: TransferRecord.Kind? = try? TransferRecord.Kind(of: line)
        let next: Group = kind == .channel ? .channels : kind == .device ? .devices : .keys
        if next == .keys, group == .keys, lines.isFull { try await flush(keepingKeyOf: line) }
        if next != group || lines.isFull || group == .channels && lines.count == Self.channelsAtOnce {
            try await flush()
        }
        group = next
        lines.append(line)
        numbers.append(number)
        guard kind == .audience, !options.isDryRun, !options.opensAudiences,
            case .audience(let audience)? = try? TransferRecord(line),
            options.keepsAlive(audience.event, now: Clock.wallMilliseconds())
        else { return }
        audiences = audiences ?? Spool()
        try locally { () throws(Fault) in try audiences?.append(line + [0x0A]) }
    }

    /// Sends the last batch, and opens the audiences that are still to start devices.
    func finish() async throws(Refusal) {
        try await flush()
        guard let audiences else { return }
        guard !mayLackStarts else {
            plans.loseStarts()
            return progress.say(
                "Audiences stay closed and scheduled starts unsent until the refused lines are imported.")
        }
        options.opensAudiences = true
        var reader = RecordReader { () throws(Fault) in try audiences.next() }
        while let (line, number) = try locally({ () throws(Fault) in try reader.next() }) {
            try await add(line, number: number)
        }
        try await flush()
    }

    /// Sends the batch, except for its last lines if they are of the same key as `next` and not the only ones. A node
    /// must see all lines of an activity together to tell whether it was an erased user's alone.
    private func flush(keepingKeyOf next: [UInt8]) async throws(Refusal) {
        let all = lines
        let allNumbers = numbers
        let key = (try? TransferRecord(next))?.key
        func isOfKey(_ index: Int) -> Bool { (try? TransferRecord(all[index] ?? []))?.key == key }
        guard key != nil, !isOfKey(0), let last = (0..<all.count).last(where: { !isOfKey($0) }) else { return }
        func load(_ range: Range<Int>) {
            lines = JSONLines()
            numbers = Array(allNumbers[range])
            for index in range { lines.append(all[index] ?? []) }
        }
        load(0..<last + 1)
        try await flush()
        load(last + 1..<all.count)
    }

    private func flush() async throws(Refusal) {
        while !numbers.isEmpty {
            let batch: ImportResult =
                group == .channels
                ? try await ChannelImporter(client: client, isDryRun: options.isDryRun).add(lines)
                : try await client.restore(lines, options)
            for plan in batch.plans {
                if let key = (try? TransferRecord(lines[plan.line - 1] ?? []))?.key { plans.add(plan, of: key) }
            }
            try record(batch.lines)
            var rest = JSONLines()
            for line in batch.remaining { rest.append(lines[line - 1] ?? []) }
            lines = rest
            numbers = batch.remaining.map { numbers[$0 - 1] }
        }
    }

    private func record(_ batch: BulkResult) throws(Refusal) {
        guard !options.opensAudiences else {
            if let error = batch.errors.first { throw Refusal(error.fault) }
            return
        }
        result.add(batch, numbers: numbers)
        if group == .keys, batch.refused > 0 { mayLackStarts = true }
        for error in batch.errors + batch.ignored where numbers.indices.contains(error.line - 1) {
            progress.say("line \(numbers[error.line - 1]): \(error.fault.detail)")
        }
        progress.show(result.accepted + result.refused)
    }
}
