import CarillonAPI
import Codes
import LiveActivity
import Wire

/// An operator, who has only the command line.
@MainActor final class StoryAdmin {
    private let timeline: Timeline
    private let node: StoryNode
    private var backup: (records: [JSONValue], at: Int64)?

    init(_ timeline: Timeline, _ node: StoryNode) { (self.timeline, self.node) = (timeline, node) }

    /// What `carillon why` prints.
    func why(_ text: String) -> String {
        let printed = StoryConsole(node).why(text).text
        timeline.trace("why \(text)\n\(printed)")
        return printed
    }

    /// The first whole command in a text that changes an activity or a card.
    static func command(in text: String) -> String? {
        text.split(separator: "`").first { $0.hasPrefix("carillon ") && $0.hasSuffix(" \(Incident.name)") }.map(
            String.init)
    }

    /// Sends the request of a command line. `test_repairs.py` gives such lines to the real program.
    func run(_ command: String) async {
        let words = command.split(separator: " ").map(String.init)
        func option(_ name: String) -> String { words.firstIndex(of: "--\(name)").map { words[$0 + 1] } ?? "" }
        let cards = #""command":"cards","app":"\#(option("app"))","activity":"\#(words.last ?? "")""#
        let fields: String
        switch (words[1], words[2]) {
        case ("app", let verb): fields = #""command":"placement","action":"\#(verb)-app","app":"\#(words[3])""#
        case ("activity", let verb) where words.contains("--yes"):
            let action = verb == "end" ? #""end-all""# : #""reset","skip_ended":\#(words.contains("--prefix"))"#
            fields = #"\#(cards),"action":\#(action),"remove":\#(words.contains("--remove"))"#
        case ("card", let verb):
            let device = option("device").isEmpty ? "" : #","device":"\#(option("device"))""#
            fields = #"\#(cards),"action":"\#(verb)","user":"\#(option("user"))"\#(device)"#
        default: return timeline.fail("`\(command)` changes nothing")
        }
        func message(_ number: Int64) -> ProducerMessage? {
            try? ProducerMessage.decode(["CRL1", #"{"seq":\#(number),\#(fields)}"#].map { Array($0.utf8) }).get()
        }
        guard let first = message(1) else { return timeline.fail("`\(command)` is no command") }
        let response = await ask { message($0) ?? first }
        timeline.trace("\(command) -> \(String(describing: response))")
    }

    /// Follows a refusal's retry time, as the commands do.
    @discardableResult private func ask(_ request: (Int64) -> ProducerMessage) async -> GatewayMessage? {
        for _ in 0..<10 {
            let response = await node.administer(request)
            guard case .nack(let nack) = response, let wait = nack.retryMilliseconds else { return response }
            await timeline.run(for: wait)
        }
        timeline.fail("an admin's request keeps being deferred")
        return nil
    }

    // MARK: Backups

    var hasBackup: Bool { backup != nil }

    func export() async {
        var (cursor, records) = (ExportCursor(), [JSONValue]())
        while cursor.phase != .finished {
            guard case .devices(_, let document) = await transfer(.export(cursor)),
                let page = ExportPage(document: document)
            else { return timeline.fail("the export fails") }
            for line in page.lines.split(separator: 0x0A).map(Array.init) {
                records.append((try? JSONValue(parsing: line.span)) ?? .null)
            }
            cursor = page.next
            while cursor.phase == .shards, !node.shards.contains(cursor.shard) { cursor.advance { _ in true } }
        }
        backup = (records, timeline.now)
    }

    func importBackup() async {
        guard let backup else { return }
        var options = ImportOptions()
        options.exportedAt = backup.at
        for record in backup.records {
            if record["type"] == "channel", let name = record["channel"]?.string, let id = record["channel_id"]?.string
            {
                await ask {
                    .channel(
                        ChannelRequest(sequence: $0, action: .create, app: StoryNode.app, channel: name, channelID: id))
                }
                continue
            }
            var lines = JSONLines()
            lines.append(Array(record.line.utf8))
            let result = await transfer(.restore(lines, options)).flatMap { ImportResult($0) }
            if result?.lines.errors.isEmpty != true {
                timeline.fail("the import refuses \(record.line): \(result as Any)")
            }
        }
    }

    private func transfer(_ request: TransferRequest) async -> GatewayMessage? {
        await ask { .devices(DeviceRequest(sequence: $0, app: "*", .transfer(request))) }
    }
}
