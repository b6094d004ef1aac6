internal import CLinux
package import Codes
package import LiveActivity

/// A command's output: data goes to standard output, everything else to standard error.
///
/// Threads: any; whole texts are written at once.
package struct Console: Sendable {
    /// How data is printed.
    package let format: OutputFormat
    /// Colors the text for standard output.
    package let painter: Painter
    /// Whether standard output is a terminal.
    package let isTerminal: Bool
    /// Whether standard error is a terminal.
    package let diagnosticsAreTerminal: Bool
    private let diagnosticsPainter: Painter
    private let output: Int32
    private let diagnostics: Int32
    private let whenLost: @Sendable (Fault) -> Void

    /// Makes a console on two descriptors. `noColor` is the option `--no-color`. `whenLost` is called when data cannot
    /// be written for any reason but a closed pipe, such as a full disk.
    package init(
        format: OutputFormat = .table, environment: [String: String], noColor: Bool = false, output: Int32 = 1,
        diagnostics: Int32 = 2, whenLost: @escaping @Sendable (Fault) -> Void = { _ in }
    ) {
        func painter(_ terminal: Bool) -> Painter {
            Painter(isOn: ColorPolicy.isOn(terminal: terminal, environment: environment, noColor: noColor))
        }
        self.format = format
        self.whenLost = whenLost
        self.output = output
        self.diagnostics = diagnostics
        isTerminal = ColorPolicy.isTerminal(output)
        diagnosticsAreTerminal = ColorPolicy.isTerminal(diagnostics)
        self.painter = painter(isTerminal)
        diagnosticsPainter = painter(diagnosticsAreTerminal)
    }

    /// Prints data as a table or as JSON, depending on `format`. Returns false if the write fails.
    @discardableResult
    package func show(_ table: @autoclosure () -> Table, json: @autoclosure () -> JSONValue) -> Bool {
        switch format {
        case .table: write(table().text(painter: painter))
        case .wide: write(table().text(wide: true, painter: painter))
        case .json: write(json: json().pretty + "\n")
        }
    }

    /// Prints JSON text: as it is for a program, without control characters for a terminal. Returns false if the write
    /// fails.
    @discardableResult
    package func write(json text: String) -> Bool { write(isTerminal ? Printable.json(text) : text) }

    /// Prints text as it is. Returns false if the write fails.
    @discardableResult
    package func write(_ text: String) -> Bool {
        guard !Descriptor.writeAll(output, text) else { return true }
        // A closed pipe is no error: a reader such as head(1) has simply read enough.
        if crl_errno() != EPIPE { whenLost(Fault(.outputUnwritable, Descriptor.errorText(), at: "standard output")) }
        return false
    }

    /// Prints one line on standard error, such as progress or advice.
    package func say(_ line: String) { Descriptor.writeAll(diagnostics, line + "\n") }

    /// Prints a warning on standard error.
    package func warn(_ fault: Fault) { say(fault, "warning", .yellow) }

    /// Prints an error on standard error, and returns the exit status for it.
    @discardableResult
    package func fail(_ fault: Fault) -> ExitStatus {
        say(fault, "error", .red)
        return fault.code.exit
    }

    /// Says what a command has done, on standard error. If the format is JSON, also prints `json` as its data.
    package func report(_ sentence: String, json: JSONValue) {
        say(Printable.text(sentence))
        if format == .json { write(json: json.pretty + "\n") }
    }

    private func say(_ fault: Fault, _ severity: String, _ style: Style) {
        guard format == .json else {
            return say(diagnosticsPainter(severity + ":", style) + " " + Printable.text(fault.description))
        }
        say(Printable.json(fault.json(severity: severity).line))
    }
}

extension Fault {
    /// The fault as `-o json` prints it. `message` is the line that the other formats print.
    package func json(severity: String) -> JSONValue {
        [
            "severity": .string(severity), "code": .string(code.id), "slug": .string(code.slug),
            "place": .string(place), "text": .string(detail), "action": .string(code.action),
            "message": .string("\(severity): \(description)"),
        ]
    }
}
