internal import CLinux
internal import Codes
internal import Terminal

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

    private static func perform(_ invocation: Invocation, _ program: Program) -> ExitStatus {
        do throws(Fault) {
            return program.end(try CommandTable.body(of: invocation.command)(program, invocation))
        } catch {
            return program.console.fail(error)
        }
    }
}
