import CLinux
import Testing

@testable import CarillonTerminal

@Suite struct CompletionTests {
    @Test func theScriptIsAsItWas() {
        snapshot("completion.bash", sample.bashCompletion())
    }

    /// The words before the cursor, and the proposals.
    private static let cases = [
        (["bell", "ch"], "channel"), (["bell", "channel", ""], "create list"), (["bell", "channel", "l"], "list"),
        (["bell", "-o", "json", "channel", "c"], "create"), (["bell", "channel", "list", "-o", "j"], "json"),
        (["bell", "channel", "create", "a", "b", "--st"], "--storage"),
        (["bell", "channel", "create", "--storage", ""], "none latest"),
        (["bell", "publish", "--im"], "--important"), (["bell", "channel", "list", "--limit", ""], ""),
    ]

    @Test(arguments: CompletionTests.cases)
    func bashCompletes(words: [String], proposals: String) throws {
        let list = words.map { "'\($0)'" }.joined(separator: " ")
        let text =
            sample.bashCompletion() + """
                COMP_WORDS=(\(list)); COMP_CWORD=\(words.count - 1); _bell; echo "${COMPREPLY[*]}"
                """
        #expect(try run("bash", text) == proposals + "\n")
    }

    /// Bash splits a word at `=` and `:`.
    @Test(arguments: [
        (["bell", "channel", "create", "--storage", "=", "n"], "none"),
        (["bell", "channel", "create", "--storage", "="], "none latest"),
        (["bell", "--config", "=", "a", ":", "b", "channel", ""], "create list"),
        (["bell", "help", "channel", "c"], "create"),
    ])
    func bashCompletesSplitWords(words: [String], proposals: String) throws {
        try bashCompletes(words: words, proposals: proposals)
    }

    /// fish prints what it would offer, each with its description, in an order of its own.
    @Test(.enabled(if: access("/usr/bin/fish", X_OK) == 0, "fish is not installed"), arguments: CompletionTests.cases)
    func fishCompletes(words: [String], proposals: String) throws {
        let text = sample.fishCompletion() + "complete -C '\(words.joined(separator: " "))'\n"
        let offered = try run("fish", text).split(separator: "\n").map { $0.prefix { $0 != "\t" } }
        #expect(Set(offered).isSuperset(of: proposals.split(separator: " ")), "\(offered)")
        #expect(!proposals.isEmpty || offered.isEmpty)
    }

    /// Only whether zsh understands it: its completion needs a terminal.
    @Test(.enabled(if: access("/usr/bin/zsh", X_OK) == 0, "zsh is not installed"))
    func zshReadsItsScript() throws {
        #expect(
            try run("zsh", "autoload -Uz compinit; compinit -D -u\n\(sample.zshCompletion())print $_comps[bell]")
                == "_bell\n")
    }

    /// Gives a shell a script to run.
    private func run(_ shell: String, _ text: String) throws -> String {
        var template = Array("/tmp/bell-XXXXXX".utf8CString)
        try #require(mkdtemp(&template) != nil)
        let folder = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
        let (script, output) = (folder + "/script", folder + "/output")
        defer {
            unlink(script)
            unlink(output)
            rmdir(folder)
        }
        try CommandFiles.write(Array(text.utf8), to: script).get()
        try #require(system("\(shell) \(script) > \(output)") == 0)
        return String(decoding: try CommandFiles.read(output, bytesMax: 100_000).get(), as: UTF8.self)
    }
}
