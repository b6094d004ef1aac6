import Codes
import Foundation
import Testing

@testable import CarillonTerminal
@testable import carillon

/// What holds for every command of the table. Tests/System/Apps/test_command_line.py runs them all against a node.
@Suite struct HabitTests {
    private static let commands = Grammar.carillon.commands

    @Test func commandsShareTheirOptions() {
        for command in Self.commands {
            let options = Dictionary(uniqueKeysWithValues: command.options.map { ($0.name, $0) })
            let name = Comment(rawValue: command.name)
            #expect(options["app"]?.isRequired != true, name)
            #expect((options["wait"] == nil) == (options["no-wait"] == nil), name)
            // The --accept-loss of `node remove` overrides a refusal, and confirms no preview.
            if ["yes", "check", "accept-loss"].contains(where: { options[$0] != nil }), command.name != "node remove" {
                #expect(options["dry-run"] != nil, name)
            }
            if ["delete", "erase", "forget"].contains(command.words.last) { #expect(options["yes"] != nil, name) }
            if options["key"] != nil { #expect(options["channel"] != nil && options["activity"] != nil, name) }
            guard options["token-file"] != nil else { continue }
            #expect(options["url"]?.isRepeatable == true && options["header"]?.isRepeatable == true, name)
            #expect(options["app"] == nil || options["app"]?.variable == "CARILLON_APP", name)
        }
    }

    @Test func urlsAreSeparatedByCommas() throws {
        let urls = try RemoteCluster.urls(["http://a:1/, https://b/x,y,http://c", "http://d"])
        #expect(urls == ["http://a:1", "https://b/x,y", "http://c", "http://d"])
        for list in ["", ",", "http://a,b", "http://a/x,b:1", "http://a,http://u:p@b"] {
            #expect(throws: Fault.self) { try RemoteCluster.urls([list]) }
        }
    }

    @Test(arguments: [
        "hunter2", "X Y: hunter2", "\"X: hunter2\"", "X:", "X: hunter2\u{0}", "authorization: hunter2",
        "Content-Length: 1",
    ])
    func aBadHeaderIsRefusedAndNotShown(header: String) throws {
        let request = try Grammar.carillon.parse(["status", "--header", header], environment: [:]).get()
        guard case .run(let invocation) = request else { throw Fault(.internalTrouble) }
        let fault = #expect(throws: Fault.self) {
            try RequestHeaderList.read(invocation, besides: ["Authorization: Bearer a"])
        }
        #expect(fault?.place == "--header" && fault?.description.contains("hunter2") == false)
    }

    /// A command line up to the cursor, and exactly what is offered there.
    private static var completions: [(line: String, words: Set<String>)] {
        let globals = Grammar.carillon.globals
        var rows: [(line: String, words: Set<String>)] = [
            ("rebalance ", ["status", "pause", "resume"]), ("rebalance --within 1m ", ["status", "pause", "resume"]),
            ("-o json completion ", ["bash", "zsh", "fish"]),
            ("node ", ["list", "drain", "resume", "weight", "remove"]),
        ]
        for command in commands {
            rows.append((command.name + " --", Set((command.options + globals).map { "--" + $0.name } + ["--help"])))
            for option in command.options {
                if case .word(let words) = option.kind {
                    rows.append(("\(command.name) --\(option.name) ", Set(words)))
                }
            }
        }
        return rows
    }

    @Test(arguments: ["bash", "zsh", "fish"].filter { FileManager.default.fileExists(atPath: "/usr/bin/" + $0) })
    func completionOffersTheRightWords(shell: String) throws {
        let (grammar, rows) = (Grammar.carillon, Self.completions)
        let calls = rows.map { row in
            let words = ("carillon " + row.line).split(separator: " ", omittingEmptySubsequences: false)
            let list = words.map { "'\($0)'" }.joined(separator: " ")
            return switch shell {
            case "bash": "COMP_WORDS=(\(list)); COMP_CWORD=\(words.count - 1); _carillon; echo \"${COMPREPLY[*]}\"\n"
            case "zsh": "words=(\(list)); CURRENT=\(words.count); PREFIX=$words[-1]; _carillon; print\n"
            default: "echo (complete -C 'carillon \(row.line)' | string replace -r '\\t.*' '')\n"
            }
        }
        // zsh's own completion functions need a terminal.
        let zsh = """
            compdef() {}; _files() {}; compadd() { print -n -- "${@:2}" }
            _describe() { print -n -- ${${(P)@[-1]}%%:*} }

            """
        let script =
            shell == "bash"
            ? grammar.bashCompletion() : shell == "zsh" ? zsh + grammar.zshCompletion() : grammar.fishCompletion()
        let file = FileManager.default.temporaryDirectory.path + "/" + UUID().uuidString
        defer { for path in [file, file + ".out"] { unlink(path) } }
        try (script + calls.joined()).write(toFile: file, atomically: false, encoding: .utf8)
        try #require(system("\(shell) \(file) > \(file).out") == 0)
        let lines = try String(contentsOfFile: file + ".out", encoding: .utf8).components(separatedBy: "\n")
        try #require(lines.count == rows.count + 1)
        for (row, line) in zip(rows, lines) {
            #expect(Set(line.split(separator: " ").map(String.init)) == row.words, "\(row.line)")
        }
    }
}
