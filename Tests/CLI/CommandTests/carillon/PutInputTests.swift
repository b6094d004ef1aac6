import CarillonTerminal
import Codes
import Testing

@testable import carillon

/// What `carillon put` and `carillon end` say about bad input, before they look for a node.
@Suite struct PutInputTests {
    private let folder: ScratchFolder

    init() throws { folder = try ScratchFolder() }

    /// The text of the error. The configuration is missing, so valid input reaches no node either.
    private func refusal(_ command: String, _ input: [String]) throws -> String {
        let words: [String] = [command, "ride", "--config", folder.path + "/missing.toml"] + input
        guard case .run(let invocation) = try Grammar.carillon.parse(words, environment: [:]).get() else {
            throw Fault(.internalTrouble)
        }
        let program = Program(environment: [:], invocation: invocation)
        do throws(Fault) {
            _ = try command == "put" ? PutCommands.put(program, invocation) : PutCommands.end(program, invocation)
            return ""
        } catch { return error.description.replacing(folder.path + "/", with: "") }
    }

    @Test(arguments: ["put", "end"])
    func theErrorNamesThePlaceAndTheMistake(command: String) throws {
        func file(_ name: String, _ text: String) throws -> String { try "@" + folder.file(name, text) }
        let cases: [(input: [String], expected: String)] = try [
            ([file("empty", "")], "empty: expected a JSON object ("),
            ([file("blank", " \n")], "blank: expected a JSON object ("),
            ([file("array", "[1]")], "array: expected a JSON object ("),
            ([file("prose", "\nhello")], "prose:2:1: "),
            ([file("broken", "{\n\"a\":?}")], "broken:2:5: "),
            (["state.json"], "STATE: expected a JSON object in single quotes"),
            ([#" {"a":?}"#], "STATE:1:7: "),
            ([file("valid", "\n{}"), "--alert", "hello"], "--alert: expected a JSON object in single quotes"),
            (["-", "--alert", "@-"], "--alert: standard input already holds another value"),
        ]
        for (input, expected) in cases {
            let error: String = try refusal(command, input)
            #expect(error.hasPrefix(expected))
        }
    }
}
