internal import CarillonClient
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops
internal import Wire

/// Loads a file of devices or update tokens batch by batch, and names each refused line on standard error.
struct FileUpload: Sendable {
    let path: String
    let app: String
    let action: @Sendable (JSONLines) -> DeviceRequest.Action

    func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let console = program.console
        let (result, failure) = try program.ask(invocation) { client throws(Refusal) in try await send(client, console)
        }
        if let failure {
            Self.show(result, console)
            throw Fault(failure.code, failure.detail, at: path == "-" ? "standard input" : path)
        }
        guard result.accepted + result.refused > 0 else {
            throw Fault(.inputUnreadable, "the input is empty; expected one JSON object per line", at: path)
        }
        Self.show(result, console)
        return result.refused == 0 ? .success : .data
    }

    static func show(_ result: BulkResult, _ console: Console) {
        for entry in result.ignored {
            console.say(Printable.text("line \(entry.line): ignored: \(entry.fault.detail)"))
        }
        if result.ignored.count == BulkResult.errorsMax { console.say("Later lines may have ignored data too.") }
        showCounts(result, console)
    }

    static func showCounts(_ result: BulkResult, _ console: Console) {
        let cells: [Table.Cell] = [result.accepted, result.created, result.refused].map { Table.Cell("\($0)") }
        console.show(
            Table([.number("ACCEPTED"), .number("CREATED"), .number("REFUSED")]).with([cells]), json: result.json)
    }

    /// Returns the result, and why the file must be loaded again.
    private func send(_ client: CarillonProducer, _ console: Console) async throws(Refusal) -> (BulkResult, Fault?) {
        let reader: ChunkReader
        do { reader = try ChunkReader(path) } catch { throw Refusal(error) }
        var splitter = RecordSplitter()
        var total = BulkResult()
        var isLast = false
        var shortage: Fault?
        var progress = ProgressLine(
            "Registered", isTerminal: console.diagnosticsAreTerminal, at: Clock.bootMilliseconds())
        defer { Descriptor.writeAll(2, progress.finish() ?? "") }
        while !isLast, splitter.unread == nil {
            var chunk: ArraySlice<UInt8>
            do { chunk = try reader.next()[...] } catch { throw Refusal(error) }
            isLast = chunk.isEmpty
            while let batch = splitter.next(from: &chunk, isLast: isLast) {
                let result: BulkResult
                do { result = try await client.upload(DeviceRequest(app: app, action(batch.lines))) } catch {
                    let advice = "Stopped at line \(batch.numbers[0]). It is safe to load the whole file again."
                    if total.accepted > 0 { console.say((progress.finish() ?? "") + advice) }
                    throw error
                }
                total.add(result, numbers: batch.numbers)
                for error in result.errors where batch.numbers.indices.contains(error.line - 1) {
                    guard error.fault.code != .memoryLimit else {
                        shortage = error.fault
                        continue
                    }
                    let place = "\(splitter.isArray ? "item" : "line") \(batch.numbers[error.line - 1])"
                    console.say((progress.finish() ?? "") + Printable.text("\(place): \(error.fault.detail)"))
                }
                Descriptor.writeAll(
                    2, progress.update(done: total.accepted, total: nil, at: Clock.bootMilliseconds()) ?? "")
            }
        }
        return (total, splitter.unread?.fault ?? shortage)
    }
}
