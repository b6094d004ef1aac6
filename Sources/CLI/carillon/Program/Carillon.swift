internal import CLinux
internal import CarillonConfiguration
internal import CarillonTerminal
internal import Codes

/// The `carillon` command: arguments in, calls out, an exit status.
@main
struct Carillon {
    static func main() {
        let environment = ProcessEnvironment.read()
        let status = run(Array(CommandLine.arguments.dropFirst()), environment)
        exit(status.rawValue)
    }

    static func run(_ arguments: [String], _ environment: [String: String]) -> ExitStatus {
        crl_survive_failed_writes()
        let (environment, warnings): ([String: String], [Fault]) = ProcessEnvironment.unquoted(environment)
        let console = Console(format: format(arguments, environment), environment: environment)
        if let fault = misplacedSecret(arguments, environment) { return console.fail(fault) }
        for warning in warnings + strayText(in: arguments) { console.warn(warning) }
        switch Grammar.carillon.parse(arguments, environment: environment) {
        case .success(.help(let text)):
            let program = Program(environment: environment, invocation: nil)
            program.console.write(text)
            return program.end(.success)
        case .success(.version):
            let program = Program(environment: environment, invocation: nil)
            return program.end(VersionCommand.run(program))
        case .success(.run(let invocation)):
            let mistakes = SetupMistakes(environment)
            if ["node", "config check"].contains(invocation.command) { mistakes.warnings.forEach(console.warn) }
            if invocation.command == "status" { mistakes.portWarnings.forEach(console.warn) }
            StartingContainer.awaitConfiguration(for: invocation)
            return perform(invocation, Program(environment: environment, invocation: invocation))
        case .failure(let fault):
            let status = console.fail(fault.namingStrayText(in: environment))
            if console.format != .json, !fault.code.action.contains("--help") {
                console.say("Try '\(helpCommand(for: arguments))'.")
            }
            return status
        }
    }

    /// Names that come from a file, as through xargs, may bring its invisible bytes along. JSON may have them.
    private static func strayText(in arguments: [String]) -> [Fault] {
        for (index, word) in arguments.enumerated() where !word.contains("{") {
            guard let stray = StrayText(inArgument: word),
                [.carriageReturn, .byteOrderMark, .escapedLineBreak, .quotes].contains(stray)
            else { continue }
            return [Fault(.badOptionValue, stray.rawValue, at: "argument \(index + 1)")]
        }
        return []
    }

    private static func helpCommand(for arguments: [String]) -> String {
        let names: [String] = Grammar.carillon.commands.map(\.name)
        let name: String? = [2, 1].map { arguments.prefix($0).joined(separator: " ") }.first(where: names.contains)
        return "carillon \(name.map { $0 + " " } ?? "")--help"
    }

    /// The output format of a command line that may not parse.
    private static func format(_ arguments: [String], _ environment: [String: String]) -> OutputFormat {
        let words: [String] = arguments.flatMap { $0.split(separator: "=", maxSplits: 1).map(String.init) }
        let given: String? = zip(words, words.dropFirst()).first { $0.0 == "-o" || $0.0 == "--output" }?.1
        return OutputFormat(rawValue: given ?? environment["CARILLON_OUTPUT"] ?? "") ?? .table
    }

    /// Commands print what they are given, so nothing takes a secret but the headers for an access proxy.
    static func misplacedSecret(_ arguments: [String], _ environment: [String: String]) -> Fault? {
        let variables: [(place: String, value: String)] = Grammar.carillon.variables.sorted().map {
            ("environment variable \($0)", $0 == RequestHeaderList.variable ? "" : environment[$0] ?? "")
        }
        let given: [(place: String, value: String)] = arguments.enumerated().map { index, word in
            let isHeader: Bool = word.hasPrefix("--header=") || index > 0 && arguments[index - 1] == "--header"
            return ("argument \(index + 1)", isHeader && !arguments.contains("lint") ? "" : word)
        }
        return (given + variables).compactMap { SecretKind(in: $0.value)?.misplaced(at: $0.place) }.first
    }

    private static func perform(_ invocation: Invocation, _ program: Program) -> ExitStatus {
        defer { program.commandConnection.close() }
        do throws(Fault) {
            let coverage = AppCoverage(program: program, invocation: invocation)
            return program.end(try coverage.run(CommandTable.body(of: invocation.command)))
        } catch {
            return program.console.fail(error.namingStrayText(in: program.environment))
        }
    }
}
