internal import CLinux
internal import CarillonClient
internal import CarillonConfiguration
internal import CarillonDeviceCSV
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops
internal import Wire

/// `carillon import` for a CSV file: sends its rows through the bulk device upload, and names each refused line.
final class CSVImport {
    static let options: [CommandOption] = [
        .word("format", ["ndjson", "csv"], "The file's format. Detected by default; a pipe is CSV if --app is given."),
        .text("app", "APP", "For CSV: the app of the devices.").variable("CARILLON_APP"),
        .text("column", "FIELD=HEADER", "For CSV: the header or number of the column that has a field.").repeatable(),
        .word("kind", ["start", "ordinary"], "For CSV: whether a plain token column is for push-to-start or alerts."),
    ]
    static let ownOptions: [String] = ["app", "column", "kind"]
    private static let previewMax: Int = 10

    private let reader: CSVDeviceReader
    private let console: Console
    private var progress: ProgressLine
    private var total: BulkResult = BulkResult()
    /// Rows that count as accepted, but yield to another row or to what the cluster knows.
    private var superseded: Int = 0
    /// Whether the cluster has shown that the app sends to Android.
    private var sendsToAndroid: Bool = false

    /// Whether the input is CSV. A pipe can be read only once, so the options decide for it.
    static func handles(_ invocation: Invocation) throws(Fault) -> Bool {
        if let format = invocation.text("format") { return format == "csv" }
        let path: String = invocation.argument("FILE") ?? "-"
        guard isRegularFile(path) else {
            return ownOptions.contains { invocation.origin($0) == .commandLine }
        }
        if path.lowercased().hasSuffix(".csv") { return true }
        if [".ndjson", ".jsonl", ".json"].contains(where: path.hasSuffix) { return false }
        return try ChunkReader(path).next().first { $0 > 0x20 && $0 < 0x80 }.map { !"{[".utf8.contains($0) } ?? false
    }

    private static func isRegularFile(_ path: String) -> Bool {
        var status = stat()
        return path != "-" && stat(path, &status) == 0 && status.st_mode & mode_t(S_IFMT) == mode_t(S_IFREG)
    }

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        try invocation.refuse(["resume"], because: "does not apply to CSV files")
        let console = program.console
        let (result, skippedAndroid): (BulkResult, Int)
        if invocation.flag("dry-run") {
            let trial: CSVImport = try CSVImport(invocation, console)
            result = try trial.check(sendsToAndroid: configuredForAndroid(program, invocation))
            skippedAndroid = trial.reader.skippedAndroid
        } else {
            guard let app = invocation.text("app") else {
                throw Fault(.argumentMissing, "name the app that the devices in the CSV file belong to", at: "--app")
            }
            (result, skippedAndroid) = try program.ask(invocation) { client throws(Refusal) in
                let upload: CSVImport
                do throws(Fault) { upload = try CSVImport(invocation, console) } catch { throw Refusal(error) }
                return (try await upload.send(client, app: app), upload.reader.skippedAndroid)
            }
        }
        guard result.accepted + result.refused > 0 else {
            let hint: String =
                skippedAndroid > 0 ? "; Android devices need an FCM token and the app's fcm_key_file" : ""
            throw Fault(.badCSV, "the file has no active iOS devices" + hint)
        }
        FileUpload.showCounts(result, console)
        return result.refused == 0 ? .success : .data
    }

    /// A dry run asks no cluster, so it reads the local configuration. Nil if that does not describe the app.
    private static func configuredForAndroid(_ program: Program, _ invocation: Invocation) -> Bool? {
        guard (try? RemoteCluster(program, invocation)) == nil, let settings = try? program.settingsToAsk() else {
            return nil
        }
        let apps: [AppSettings] = settings.apps.filter { $0.name == invocation.text("app") ?? $0.name }
        return apps.isEmpty ? nil : apps.contains(where: \.sendsToAndroid)
    }

    private init(_ invocation: Invocation, _ console: Console) throws(Fault) {
        let mapping = try CSVColumns.mapping(invocation.all("column"))
        let path: String = invocation.argument("FILE") ?? "-"
        func open() throws(Fault) -> CSVDeviceReader {
            let file = try ChunkReader(path)
            return try CSVDeviceReader(CSVLines(read: file.next), mapping: mapping, kind: invocation.text("kind"))
        }
        reader = try open()
        self.console = console
        progress = ProgressLine("Devices", isTerminal: console.diagnosticsAreTerminal, at: Clock.bootMilliseconds())
        say(reader.columns.summary)
        if let warning = reader.columns.warning { say(warning) }
        if Self.isRegularFile(path) { try reader.survey(try open()) }
    }

    /// Checks every row as a node would, except for rights and limits, and shows how the first ones were read.
    private func check(sendsToAndroid: Bool?) throws(Fault) -> BulkResult {
        if sendsToAndroid == false { reader.skipAndroid() }
        var androidCount: Int = 0
        while let row = try next() {
            guard let device = report(row) else { continue }
            total.accepted += 1
            if row.isAndroid { androidCount += 1 }
            if total.accepted - superseded <= Self.previewMax { say(Self.preview(device)) }
        }
        if androidCount > 0 {
            let condition: String = sendsToAndroid == nil ? " They are skipped if the app has no fcm_key_file." : ""
            say("Android devices: \(androidCount).\(condition)")
        }
        say("Dry run: nothing was imported, so no device counts as created.")
        return finish()
    }

    private func send(_ client: CarillonProducer, app: String) async throws(Refusal) -> BulkResult {
        var (ios, android): (CSVBatch, CSVBatch) = (CSVBatch(), CSVBatch())
        var androidRows: [CSVDeviceReader.Row] = []
        while true {
            let row: CSVDeviceReader.Row?
            do throws(Fault) { row = try next() } catch { throw Refusal(error) }
            if let row, row.isAndroid {
                android.append(row)
                androidRows.append(row)
            } else if let row, report(row) != nil {
                ios.append(row)
            }
            if row == nil || ios.lines.isFull {
                add(try await upload(ios, client, app: app), of: ios)
                ios = CSVBatch()
            }
            if row == nil || android.lines.isFull {
                try await send(android, of: androidRows, client, app: app)
                (android, androidRows) = (CSVBatch(), [])
            }
            if row == nil { return finish() }
        }
    }

    /// Only the response tells every caller whether the app sends to Android, so the rows are reported after it.
    private func send(
        _ batch: CSVBatch, of rows: [CSVDeviceReader.Row], _ client: CarillonProducer, app: String
    ) async throws(Refusal) {
        let result: BulkResult
        do { result = try await upload(batch, client, app: app) } catch {
            guard error.fault.code == .upgradeIncomplete, !sendsToAndroid else { throw error }
            say("\(error.fault.detail).")
            return reader.skipAndroid(returned: rows.count)
        }
        if !sendsToAndroid, batch.numbers.isEmpty || CSVBatch.refusesAndroid(result) {
            // Without a row to ask with, opt-outs stay opt-outs.
            if !rows.isEmpty { reader.skipAndroid(returned: rows.count) }
            return
        }
        sendsToAndroid = true
        for row in rows { report(row) }
        add(result, of: batch)
    }

    private func upload(_ batch: CSVBatch, _ client: CarillonProducer, app: String) async throws(Refusal) -> BulkResult
    {
        guard let first = batch.numbers.first else { return BulkResult() }
        var request = DeviceRequest(app: app, .update(batch.lines))
        request.keepsOwners = true
        do { return try await client.upload(request) } catch {
            if total.accepted > 0, error.fault.code != .upgradeIncomplete {
                say("Stopped at line \(first). It is safe to import the whole file again.")
            }
            throw error
        }
    }

    private func add(_ result: BulkResult, of batch: CSVBatch) {
        total.accepted += result.accepted
        total.created += result.created
        for entry in result.ignored where batch.numbers.indices.contains(entry.line - 1) {
            ignore(batch.numbers[entry.line - 1], entry.fault)
            superseded += 1
        }
        for error in result.errors where batch.numbers.indices.contains(error.line - 1) {
            refuse(batch.numbers[error.line - 1], error.fault)
        }
    }

    private func next() throws(Fault) -> CSVDeviceReader.Row? {
        if let text = progress.update(done: total.accepted, total: nil, at: Clock.bootMilliseconds()) {
            Descriptor.writeAll(2, text)
        }
        return try reader.next()
    }

    /// Names what is wrong with a row, and returns its device if that is to be stored.
    @discardableResult
    private func report(_ row: CSVDeviceReader.Row) -> DeviceRegistration? {
        do throws(Fault) {
            let record: CSVRecord = try row.record.get()
            for fault in record.ignored { ignore(row.line, fault) }
            guard record.isSuperseded else { return record.device }
            total.accepted += 1
            superseded += 1
        } catch { refuse(row.line, error) }
        return nil
    }

    private func finish() -> BulkResult {
        Descriptor.writeAll(2, progress.finish() ?? "")
        for reason in CSVExclusion.allCases {
            if let count = reader.skipped[reason] { say("Rows skipped because they are \(reason.rawValue): \(count).") }
        }
        if superseded > 0 { say("Rows accepted but not stored: \(superseded).") }
        return total
    }

    private func refuse(_ line: Int, _ fault: Fault) {
        total.refuse(line: line, fault)
        say("line \(line): \(fault.detail)")
    }

    private func ignore(_ line: Int, _ fault: Fault) {
        total.ignore(line: line, fault)
        say("line \(line): ignored: \(fault.detail)")
    }

    private func say(_ text: String) { console.say((progress.finish() ?? "") + Printable.text(text)) }

    private static func preview(_ device: DeviceRegistration) -> String {
        let fields: [(CSVColumns.Field, String?)] = [
            (.user, device.user), (.device, device.device), (.startToken, device.startToken?.description),
            (.attributesType, device.attributesType), (.ordinaryToken, device.ordinaryToken?.description),
            (.fcmToken, device.fcmToken?.description), (.osVersion, device.osVersion), (.language, device.language),
            (.environment, device.environment?.rawValue),
            (.topics, device.addTopics.map { $0.contains(",") ? "\"\($0)\"" : $0 }.joined(separator: ",")),
        ]
        return fields.filter { $0.1?.isEmpty == false }.map { "  \($0.0.rawValue)=\($0.1 ?? "")" }.joined()
    }
}
