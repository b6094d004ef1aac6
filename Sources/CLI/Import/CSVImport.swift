package import CarillonClient
internal import CarillonDeviceCSV
package import CarillonTerminal
package import Codes
internal import LiveActivity
internal import Loops
package import Wire

/// Sends a CSV file's rows through the bulk device upload, and names each line that is refused for what it says.
package final class CSVImport {
    private static let previewMax: Int = 10

    private let reader: CSVDeviceReader
    private let console: Console
    private var progress: ProgressLine
    private var total = BulkResult()
    private var capacityRefusals = CapacityRefusals()
    /// Rows that count as accepted, but yield to another row or to what the cluster knows.
    private var superseded: Int = 0
    /// Whether the cluster has shown that the app sends to Android.
    private var sendsToAndroid: Bool = false
    /// The same according to the local configuration; nil if that does not describe the app.
    private let isConfiguredForAndroid: Bool?
    /// Rows that count as Android only because they have an FCM token.
    private var presumedAndroid: Int = 0

    package var skippedAndroid: Int { reader.skippedAndroid }

    package init(_ invocation: Invocation, _ console: Console, isConfiguredForAndroid: Bool?) throws(Fault) {
        let mapping = try CSVColumns.mapping(invocation.all("column"))
        let path: String = invocation.argument("FILE") ?? "-"
        func open() throws(Fault) -> CSVDeviceReader {
            let lines = CSVLines(read: try ChunkReader(path).next)
            var memory = ImportMemory()
            return try CSVDeviceReader(lines, mapping: mapping, kind: invocation.text("kind")) { line throws(Fault) in
                try memory.admit(line: line)
            }
        }
        reader = try open()
        self.console = console
        self.isConfiguredForAndroid = isConfiguredForAndroid
        progress = ProgressLine("Devices", isTerminal: console.diagnosticsAreTerminal, at: Clock.bootMilliseconds())
        say(reader.columns.summary)
        if let warning = reader.columns.warning { say(warning) }
        if ChunkReader.isRegularFile(path) { try reader.survey(try open()) }
    }

    /// Checks every row as a node would, except for rights and for what the cluster has or can hold, and shows how the
    /// first ones were read.
    package func check() throws(Fault) -> BulkResult {
        if isConfiguredForAndroid == false { reader.skipAndroid() }
        var androidCount: Int = 0
        var devices = DevicesPerUser()
        while let row = try next() {
            guard let device = report(row) else { continue }
            guard devices.admit(device) else {
                refuse(row.line, .tooManyDevices)
                continue
            }
            total.accepted += 1
            if row.isAndroid { androidCount += 1 }
            if total.accepted - superseded <= Self.previewMax { say(Self.preview(device)) }
        }
        for message in capacityRefusals.messages { say(message) }
        if androidCount > 0 {
            let isUnknown: Bool = isConfiguredForAndroid == nil
            let condition: String = isUnknown ? " They are skipped if the app has no fcm_key_file." : ""
            say("Android devices: \(androidCount).\(condition)")
        }
        say("Dry run: nothing was imported, so no device counts as created.")
        return finish()
    }

    package func send(_ client: CarillonProducer, app: String) async throws(Refusal) -> BulkResult {
        defer {
            Descriptor.writeAll(2, progress.finish() ?? "")
            for message in capacityRefusals.messages { say(message) }
        }
        var ios = CSVBatch()
        var android = CSVBatch()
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
            if row == nil || isDue(android, rowCount: androidRows.count) {
                try await send(android, of: androidRows, client, app: app)
                android = CSVBatch()
                androidRows = []
            }
            if row == nil { return finish() }
        }
    }

    /// Refused and superseded rows fill no batch, but must not pile up. They have to wait only for the first row that
    /// can be sent, and only while it is in doubt whether the app sends to Android.
    private func isDue(_ android: CSVBatch, rowCount: Int) -> Bool {
        let canReport: Bool = !android.numbers.isEmpty || sendsToAndroid || isConfiguredForAndroid == true
        return android.lines.isFull || rowCount >= JSONLines.countMax && canReport
    }

    /// Only the response tells every caller whether the app sends to Android, so the rows are reported after it.
    private func send(
        _ batch: CSVBatch, of rows: [CSVDeviceReader.Row], _ client: CarillonProducer, app: String
    ) async throws(Refusal) {
        guard sendsToAndroid || !batch.numbers.isEmpty else { return reportWithoutAsking(rows) }
        let result: BulkResult = try await upload(batch, client, app: app)
        if !sendsToAndroid, CSVBatch.refusesAndroid(result) { return reader.skipAndroid(returned: rows.count) }
        sendsToAndroid = true
        for row in rows { report(row) }
        add(result, of: batch)
    }

    /// Reports Android rows of which none can be sent. They are no error in an app that does not send to Android.
    private func reportWithoutAsking(_ rows: [CSVDeviceReader.Row]) {
        for row in rows {
            if isConfiguredForAndroid == true {
                report(row)
            } else if isConfiguredForAndroid == nil, case .failure(let fault) = row.record {
                ignore(row.line, fault)
            }
        }
        // Without any row, opt-outs stay opt-outs.
        if isConfiguredForAndroid != true, !rows.isEmpty { reader.skipAndroid(returned: rows.count) }
    }

    private func upload(_ batch: CSVBatch, _ client: CarillonProducer, app: String) async throws(Refusal) -> BulkResult
    {
        guard let first = batch.numbers.first else { return BulkResult() }
        var request = DeviceRequest(app: app, .update(batch.lines))
        request.keepsOwners = true
        do { return try await client.upload(request) } catch {
            if total.accepted > 0 {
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
            if !CSVBatch.concernsOneToken(entry) { superseded += 1 }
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
            if row.isAndroid, !record.namesAndroid, !record.isSuperseded { presumedAndroid += 1 }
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
        if presumedAndroid > 0 {
            say(
                "Rows that count as Android only because of their FCM token: \(presumedAndroid). iOS apps and browsers "
                    + "have such tokens too; if a column has the platform, name it with --column platform=HEADER.")
        }
        if superseded > 0 { say("Rows accepted but not stored: \(superseded).") }
        return total
    }

    private func refuse(_ line: Int, _ fault: Fault) {
        total.refuse(line: line, fault)
        if !capacityRefusals.count(line: line, fault) { say("line \(line): \(fault.detail)") }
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
