package import CarillonTerminal
internal import Loops

/// Shows progress on standard error: one line that updates on a terminal, and otherwise a line every five seconds.
package final class TransferProgress {
    private let label: String
    private let console: Console
    private let total: Int?
    private var line: ProgressLine
    private var loggedAt: Int64 = Clock.bootMilliseconds()

    package init(_ label: String, _ console: Console, total: Int? = nil) {
        self.label = label
        self.console = console
        self.total = total
        line = ProgressLine(label, isTerminal: console.diagnosticsAreTerminal, at: Clock.bootMilliseconds())
    }

    package func show(_ done: Int) {
        let now: Int64 = Clock.bootMilliseconds()
        Descriptor.writeAll(2, line.update(done: done, total: total, at: now) ?? "")
        guard !console.diagnosticsAreTerminal, now - loggedAt >= 5_000 else { return }
        loggedAt = now
        console.say("\(label) \(Humanized.count(done))\(total.map { " of " + Humanized.count($0) } ?? "") records")
    }

    package func say(_ text: String) {
        clear()
        console.say(Printable.text(text))
    }

    package func clear() { Descriptor.writeAll(2, line.finish() ?? "") }
}
