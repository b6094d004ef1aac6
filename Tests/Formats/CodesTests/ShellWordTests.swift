import Codes
import Foundation
import Testing

@Suite struct ShellWordTests {
    /// A command that a page offers means the same in a shell, whatever name a producer has chosen.
    @Test func whatAProducerWritesStaysOneWord() {
        #expect(ShellWord.quoted("match/7") == "match/7")
        #expect(ShellWord.quoted("evil/1 ;touch /tmp/owned; #") == "'evil/1 ;touch /tmp/owned; #'")
        #expect(ShellWord.quoted("$(touch${IFS}x)") == "'$(touch${IFS}x)'")
        #expect(Array(ShellWord.quoted("'\u{301};x").utf8) == Array("''\\''\u{301};x'".utf8))
        #expect(ShellWord.quoted(#"a\b"#) == #"'a'\\'b'"#)
        #expect(ShellWord.argument("--config=x") == "-- --config=x")
        #expect(ShellWord.quoted("it's") == #"'it'\''s'"# && ShellWord.quoted("") == "''")
    }

    private static let names: [String] = [
        "a`b`c", "bus/\u{C3}\u{85}re", "a\u{202E}b", "a\u{2028}b", "no\u{A0}break", "\u{FEFF}a", "👩\u{200D}🚀", "-`",
        "=ls",
        "`1%s\\n'\"!$(exit 1)\u{301}  *", "it's  a\\b", "\u{9B}7",
    ]

    @Test(arguments: ["/bin/sh", "/bin/bash"]) func aShellReadsTheSameBytesBack(shell: String) throws {
        let (process, output) = (Process(), Pipe())
        process.executableURL = URL(fileURLWithPath: shell)
        process.arguments = ["-c", "printf '%s\\n' " + Self.names.map(ShellWord.quoted).joined(separator: " ")]
        process.standardOutput = output
        try process.run()
        let read = Array(output.fileHandleForReading.readDataToEndOfFile())
        #expect(read.split(separator: 10).map(Array.init) == Self.names.map { Array($0.utf8) })
    }

    @Test(arguments: names) func aWordHasNothingThatAPageOrATerminalWouldChange(name: String) {
        let lost: Set<Unicode.Scalar> = [
            "`", "\u{85}", "\u{9B}", "\u{A0}", "\u{200D}", "\u{2028}", "\u{202E}", "\u{FEFF}",
        ]
        #expect(lost.isDisjoint(with: ShellWord.argument(name).unicodeScalars))
    }

    @Test func aCommandThatAFaultWouldChangeDoesNotFit() {
        #expect(ShellWord.fitsInFault("carillon why " + ShellWord.quoted("a`b")))
        #expect(!ShellWord.fitsInFault("carillon why crl_" + String(repeating: "a1", count: 32)))
        #expect(
            !ShellWord.fitsInFault(String(repeating: ShellWord.quoted(String(repeating: "`", count: 200)), count: 2)))
    }
}
