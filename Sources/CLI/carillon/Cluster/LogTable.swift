internal import CarillonAPI
internal import CarillonTerminal
internal import LiveActivity
internal import Wire

/// The output of `carillon log`.
enum LogTable {
    static func entries(_ entries: [LoggedEvent]) -> Table {
        var table = Table([
            .text("TIME"), .text("KIND"), .number("COUNT"), .text("PRODUCER"), .text("REQUEST"), .text("APP"),
            .text("NAME"), .text("USER"), .text("REASON"), .text("NODE", wide: true),
        ])
        for entry in entries { table.append((texts(of: entry) + [entry.node]).map { Table.Cell(shown($0)) }) }
        return table
    }

    static func totals(_ totals: [LogCount]) -> Table {
        var table = Table([.text("KIND"), .number("COUNT"), .text("PRODUCER"), .text("REASON")])
        for total in totals {
            let cause: LogCause = total.cause
            let texts: [String] = [cause.kind.rawValue, Humanized.count(total.count), cause.producer, cause.reason]
            table.append(texts.map { Table.Cell(shown($0)) })
        }
        return table
    }

    /// One entry as `--follow` prints it.
    static func line(_ entry: LoggedEvent, isJSON: Bool) -> String {
        (isJSON ? Printable.json(entry.json.line) : texts(of: entry).map(shown).joined(separator: "  ")) + "\n"
    }

    private static func texts(of entry: LoggedEvent) -> [String] {
        let cause: LogCause = entry.cause
        return [
            String(TimeText.utc(milliseconds: entry.time).prefix(19)) + "Z", cause.kind.rawValue,
            Humanized.count(entry.count), cause.producer, cause.request, cause.app,
            entry.name.isEmpty ? entry.about : entry.name, entry.user, cause.fullReason,
        ]
    }

    private static func shown(_ text: String) -> String { text.isEmpty ? "-" : Printable.text(text) }
}
