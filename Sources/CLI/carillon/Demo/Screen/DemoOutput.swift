internal import CarillonTerminal

/// Where the demo writes: frames on a terminal, and lines with `--plain` or on a pipe.
struct DemoOutput {
    private let screen: Screen
    private let paint: Painter

    init(_ screen: Screen, painter: Painter) {
        self.screen = screen
        paint = Painter(isOn: painter.isOn && screen.isLive)
    }

    var isLive: Bool { screen.isLive }

    func draw(_ scene: DemoScene) {
        if isLive { screen.draw(DemoFrame(scene: scene, paint: paint).lines) }
    }

    /// Prints a line of the plain output only.
    func log(_ line: String) {
        if !isLive { screen.printLine(line) }
    }

    /// Prints a lasting line, which a live screen breaks between words.
    func printLine(_ line: String) {
        let columns: Int = screen.terminalSize.columns
        guard isLive, TextWidth.columns(line) > columns else { return screen.printLine(line) }
        TextWidth.wrapped(line, to: columns).forEach(screen.printLine)
    }

    func printCheck(_ text: String, holds: Bool) {
        let mark: String = holds ? paint("PASS", .green) : paint("FAIL", .red)
        let lines: [String] = isLive ? TextWidth.wrapped(text, to: screen.terminalSize.columns - 8) : [text]
        screen.printLine("  \(mark)  " + lines.joined(separator: "\n      "))
    }

    func printNextStep(program: String, wentAsPlanned: Bool) {
        guard isLive else { return }
        DemoFrame.nextStep(program: program, wentAsPlanned: wentAsPlanned, paint: paint).forEach(screen.printLine)
    }

    /// Leaves the last frame in place. Later lines come below it.
    func close() { screen.close() }
}
