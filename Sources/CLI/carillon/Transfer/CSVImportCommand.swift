internal import CarillonClient
internal import CarillonConfiguration
internal import CarillonImport
internal import CarillonTerminal
internal import Codes
internal import Wire

/// `carillon import` for a CSV file.
enum CSVImportCommand {
    static let options: [CommandOption] = [
        .word("format", ["ndjson", "csv"], "The file's format. Detected by default; a pipe is CSV if --app is given."),
        .text("app", "APP", "For CSV: the app of the devices. Optional if you may use only one.")
            .variable("CARILLON_APP"),
        .text("column", "FIELD=HEADER", "For CSV: the header or number of the column that has a field.").repeatable(),
        .word("kind", ["start", "ordinary"], "For CSV: whether a plain token column is for push-to-start or alerts."),
    ]
    static let ownOptions: [String] = ["app", "column", "kind"]

    /// Whether the input is CSV. A pipe can be read only once, so the options decide for it.
    static func handles(_ invocation: Invocation) throws(Fault) -> Bool {
        if let format = invocation.text("format") { return format == "csv" }
        let path: String = invocation.argument("FILE") ?? "-"
        guard ChunkReader.isRegularFile(path) else {
            return ownOptions.contains { invocation.origin($0) == .commandLine }
        }
        if path.lowercased().hasSuffix(".csv") { return true }
        if [".ndjson", ".jsonl", ".json"].contains(where: path.hasSuffix) { return false }
        return try ChunkReader(path).next().first { $0 > 0x20 && $0 < 0x80 }.map { !"{[".utf8.contains($0) } ?? false
    }

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        try invocation.refuse(["resume"], because: "does not apply to CSV files")
        let console = program.console
        let (result, skippedAndroid): (BulkResult, Int)
        let android: Bool? = configuredForAndroid(program, invocation)
        if invocation.flag("dry-run") {
            let trial = try CSVImport(invocation, console, isConfiguredForAndroid: android)
            result = try trial.check()
            skippedAndroid = trial.skippedAndroid
        } else {
            let app: String = try program.app(invocation)
            (result, skippedAndroid) = try program.ask(invocation) { client throws(Refusal) in
                let upload: CSVImport
                do throws(Fault) { upload = try CSVImport(invocation, console, isConfiguredForAndroid: android) } catch
                {
                    throw Refusal(error)
                }
                return (try await upload.send(client, app: app), upload.skippedAndroid)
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

    private static func configuredForAndroid(_ program: Program, _ invocation: Invocation) -> Bool? {
        guard (try? RemoteCluster(program, invocation)) == nil, let settings = try? program.settingsToAsk() else {
            return nil
        }
        let apps: [AppSettings] = settings.apps.filter { $0.name == invocation.text("app") ?? $0.name }
        return apps.isEmpty ? nil : apps.contains(where: \.sendsToAndroid)
    }
}
