internal import CLinux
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
        if let fault = misplacedSecret(arguments, environment) { return Console(environment: environment).fail(fault) }
        switch Grammar.carillon.parse(arguments, environment: environment) {
        case .success(.help(let text)):
            let program = Program(environment: environment, invocation: nil)
            program.console.write(text)
            return program.end(.success)
        case .success(.version):
            let program = Program(environment: environment, invocation: nil)
            return program.end(VersionCommand.run(program))
        case .success(.run(let invocation)):
            return perform(invocation, Program(environment: environment, invocation: invocation))
        case .failure(let fault):
            let console = Console(environment: environment)
            let status = console.fail(fault)
            console.say("Try 'carillon --help'.")
            return status
        }
    }

    /// No argument or option takes a secret, and commands print what they are given.
    static func misplacedSecret(_ arguments: [String], _ environment: [String: String]) -> Fault? {
        let variables: [(place: String, value: String)] = Grammar.carillon.variables.sorted().map {
            ("environment variable \($0)", environment[$0] ?? "")
        }
        let given: [(place: String, value: String)] = arguments.enumerated().map { ("argument \($0 + 1)", $1) }
        return (given + variables).compactMap { SecretKind(in: $0.value)?.misplaced(at: $0.place) }.first
    }

    private static func perform(_ invocation: Invocation, _ program: Program) -> ExitStatus {
        do throws(Fault) {
            return program.end(try CommandTable.body(of: invocation.command)(program, invocation))
        } catch {
            return program.console.fail(error)
        }
    }
}
