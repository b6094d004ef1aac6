internal import Codes
internal import LiveActivity
internal import Overview
internal import Pages
internal import Terminal
internal import Wire

/// `carillon why`: why a phone shows something wrong.
enum WhyCommand {
    static let command = Command(
        "why", "Say why a phone shows something wrong, and what to do.",
        details: "Asks every node. Ends with 1 when it finds a cause, or nothing at all, or a node does not answer.",
        arguments: [CommandArgument("PHONE", "A token, or the name of a user, a device or an activity.")],
        options: Program.askingOptions,
        examples: [
            CommandExample("carillon why ann", "Looks at all phones of a user."),
            CommandExample("carillon why order/17 -o json", "Looks at an activity, for a program."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let text = invocation.argument("PHONE") ?? ""
        guard !text.isEmpty, text.utf8.count <= ProducerProtocol.tokenDigitsMax else {
            throw Fault(.badOptionValue, "1 to \(ProducerProtocol.tokenDigitsMax) bytes", at: "PHONE")
        }
        let circle = try NodeCircle(program, invocation)
        defer { circle.close() }
        let answers = circle.ask(.phone(text))
        _ = try answers.documents()
        for answer in answers {
            if case .failure(let fault) = answer.result { program.console.say("\(answer.name): \(fault)") }
        }
        let why = PlainAnswer.why(text, answers)
        program.console.write(program.console.format == .json ? why.json.pretty + "\n" : why.text)
        return why.isWell ? .success : .failed
    }
}
