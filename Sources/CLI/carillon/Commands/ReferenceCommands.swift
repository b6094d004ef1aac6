internal import CarillonNode
internal import CarillonPages
internal import CarillonTerminal
internal import Codes
internal import LiveActivity

/// `carillon version`: what runs.
enum VersionCommand {
    static let command = Command(
        "version", "Print the version.", examples: [CommandExample("carillon version -o json", "Prints it as JSON.")])

    static func run(_ program: Program) -> ExitStatus {
        if program.console.format == .json {
            program.console.write(JSONValue(dictionaryLiteral: ("version", .string(CarillonNode.version))).line + "\n")
        } else {
            program.console.write("carillon \(CarillonNode.version)\n")
        }
        return .success
    }
}

/// `carillon errors`: what the codes mean.
enum ErrorsCommand {
    static let command = Command(
        "errors", "Explain an error code or a reason in the event log, or list all codes.",
        arguments: [
            CommandArgument("CODE", "Code, slug or reason, such as CRL-P104 or unknown-channel.", optional: true)
        ],
        examples: [
            CommandExample("carillon errors CRL-P104", "Shows the code's meaning and remedy."),
            CommandExample("carillon errors BadDeviceToken", "Explains a reason that `carillon log` has printed."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        guard let name = invocation.argument("CODE") else {
            list(program, Code.all)
            return .success
        }
        let reason = LogReason(named: name)
        guard let code = Code.named(name) ?? Code.named(name.uppercased()) else {
            guard let reason else { throw Fault(.unknownCode, "unknown error code '\(Printable.text(name))'") }
            explain(program, reason, named: name)
            return .success
        }
        if program.console.format == .table {
            program.console.write("\(code)\n\(code.meaning)\n\(code.action)\n")
            // A word such as `ended` is both a refusal's code and the reason of a failed start.
            if let reason { program.console.write("\nFor a failed push: \(reason.meaning)\n\(reason.action)\n") }
        } else {
            list(program, [code])
        }
        return .success
    }

    /// A reason has no code, and no command exits with it.
    private static func explain(_ program: Program, _ reason: LogReason, named name: String) {
        guard program.console.format == .json else {
            program.console.write("\(name)\n\(reason.meaning)\n\(reason.action)\n")
            return
        }
        let entry: JSONValue = [
            "slug": .string(name), "meaning": .string(reason.meaning), "action": .string(reason.action),
        ]
        program.console.write(json: JSONValue.array([entry]).pretty + "\n")
    }

    private static func list(_ program: Program, _ codes: [Code]) {
        program.console.show(
            Table([.text("CODE"), .text("SLUG"), .text("MEANING"), .text("ACTION", wide: true)]).with(
                codes.map { [.init($0.id), .init($0.slug), .init($0.meaning), .init($0.action)] }),
            json: .array(
                codes.map {
                    [
                        "code": .string($0.id), "slug": .string($0.slug), "meaning": .string($0.meaning),
                        "action": .string($0.action), "retryable": .bool($0.retryable),
                        "exit": .integer(Int64($0.exit.rawValue)),
                    ]
                }))
    }
}

/// `carillon completion SHELL`.
enum CompletionCommand {
    static let command = Command(
        "completion", "Print a completion script for a shell.",
        arguments: [CommandArgument("SHELL", "bash, zsh or fish.", words: ["bash", "zsh", "fish"])],
        examples: [
            CommandExample("carillon completion bash > /etc/bash_completion.d/carillon", "Installs it for all users."),
            CommandExample("carillon completion zsh > ~/.zfunc/_carillon", "For zsh, where ~/.zfunc is in fpath."),
            CommandExample("carillon completion fish > ~/.config/fish/completions/carillon.fish", "For fish."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let script: String
        switch invocation.argument("SHELL") {
        case "bash": script = Grammar.carillon.bashCompletion()
        case "zsh": script = Grammar.carillon.zshCompletion()
        case "fish": script = Grammar.carillon.fishCompletion()
        default: throw Fault(.badOptionValue, "expected bash, zsh or fish", at: "SHELL")
        }
        let json: JSONValue = ["script": .string(script)]
        program.console.write(invocation.asksForJSON ? json.pretty + "\n" : script)
        return .success
    }
}
