import CarillonTerminal
import Codes
import LiveActivity
import Testing

@testable import carillon

/// What commands refuse before they ask anybody.
@Suite struct OptionTests {
    private func invocation(_ line: String) throws -> Invocation {
        let words = line.split(separator: " ").map(String.init) + ["--config", "/nowhere.toml"]
        guard case .run(let invocation) = try Grammar.carillon.parse(words, environment: [:]).get()
        else { throw Fault(.internalTrouble) }
        return invocation
    }

    @Test(arguments: [
        ("publish /nowhere --app a --activity b --event end --device d", "--device"),
        ("publish /nowhere --app a --activity b --event end --user u", "--user"),
        ("publish /nowhere --app a --activity b --event start --user u --device=", "--device"),
        ("publish /nowhere --app a --activity b --event start --user= --device d", "--user"),
        ("register ab --app a --kind start --attributes-type T --device d --activity b", "--activity"),
        ("register ab --app a --kind ordinary --device d --instance 2", "--instance"),
        ("register ab --app a --activity b --attributes-type T", "--attributes-type"),
        ("unregister ab --app a --kind ordinary --device d --reason ended", "--reason"),
        ("lint --kind device --policy 0 /nowhere", "--policy"),
        ("apns-simulator add --sick errors", "--sick"), ("apns-simulator state --app a", "--app"),
        ("apns-simulator --tokens start", "--tokens"), ("apns-simulator --devices 200001", "--devices"),
        ("simulate --plan losses --nodes 4", "--nodes"),
    ])
    func anOptionThatCannotBeFollowedIsRefused(line: String, place: String) {
        let fault = #expect(throws: Fault.self) {
            let invocation = try invocation(line)
            let program = Program(environment: [:], invocation: invocation)
            _ = try CommandTable.body(of: invocation.command)(program, invocation)
        }
        #expect(fault?.place == place && fault?.code.exit == .usage)
    }

    @Test(arguments: [
        "--watch --end-with-parent --schemas s.json --devices 3", "state --watch", "tokens --app a --within 1s",
        "add --devices 2 --tokens start --attributes-type T", "token --app a", "certificate --environment production",
    ])
    func anActionOfTheSimulatorTakesItsOwnOptions(line: String) throws {
        try SimulatorCommand.checkOptions(try invocation("apns-simulator " + line))
    }

    @Test func standardInputHoldsOneToken() throws {
        for text in ["80c1e4d099aa\n", "\n 80c1e4d099aa\r\n\n", "80c1e4d0 99aa\n"] {
            #expect(try RegisterCommands.digits(ofInput: Array(text.utf8)) == "80c1e4d099aa")
        }
        for text in ["80c1\n99aa\n", "80c1e4d099aa 80c1e4d099bb\n"] {
            #expect(throws: Fault.self) { _ = try RegisterCommands.digits(ofInput: Array(text.utf8)) }
        }
    }

    @Test(arguments: ["", "\n \r\n"])
    func linesWithoutAnyPayloadAreAnError(text: String) throws {
        var run = try LintRun(try invocation("lint --kind device --ndjson -"))
        let folder = try ScratchFolder()
        try run.lintLines(at: try folder.file("sent.ndjson", text), file: "-")
        withExtendedLifetime(folder) {}
        #expect(run.report.count(.error) == 1)
    }
}
