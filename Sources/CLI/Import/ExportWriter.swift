package import CarillonClient
internal import CarillonTerminal
internal import Codes
internal import Loops
internal import Wire

/// Writes an export page by page.
package enum ExportWriter {
    /// Returns the number of records.
    package static func export(
        from client: CarillonProducer, to path: String, _ progress: TransferProgress
    ) async throws(Refusal) -> Int {
        defer { progress.clear() }
        let output: PrivateOutput = try locally { () throws(Fault) in try PrivateOutput(path) }
        var header = TransferRecord.Header()
        var trailer = TransferRecord.Trailer()
        var cursor = ExportCursor()
        header.exportedAt = Clock.wallMilliseconds()
        var isFirstPage: Bool = true
        var leftovers: Set<String> = []
        while cursor.phase != .finished {
            let page: ExportPage = try await client.exportPage(at: cursor)
            if isFirstPage { header.pausedApps = page.pausedApps.map { Array($0.utf8) } }
            let lines: [UInt8] = isFirstPage ? TransferRecord.header(header).line + [0x0A] + page.lines : page.lines
            try locally { () throws(Fault) in try output.write(lines) }
            cursor = page.next
            isFirstPage = false
            trailer.records += page.count
            leftovers.formUnion(page.skipped.apps)
            progress.show(trailer.records)
        }
        try locally { () throws(Fault) in
            try output.write(TransferRecord.trailer(trailer).line + [0x0A])
            try output.finish()
        }
        for app in header.pausedApps {
            progress.say("\(String(decoding: app, as: UTF8.self)) is paused. An import of this file pauses it too.")
        }
        for app in leftovers.sorted() {
            progress.say("warning: the export leaves out stored data of the app \(app), which is no longer configured")
        }
        // A request with the finished cursor tells the cluster that the backup is stored.
        do throws(Refusal) { _ = try await client.exportPage(at: cursor) } catch {
            progress.say("The export is complete, but the cluster's metrics do not show it: \(error.fault.detail)")
        }
        return trailer.records
    }
}
