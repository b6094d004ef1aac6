import CarillonTerminal
import Foundation
import Testing

@testable import carillon

@Suite struct CommandReferenceTests {
    /// Run with CARILLON_UPDATE_DOCS=1 to write the page anew after a command changed.
    @Test func theCommandReferenceIsWhatTheGrammarSays() throws {
        let root = URL(fileURLWithPath: #filePath)
            .deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent()
            .deletingLastPathComponent().deletingLastPathComponent()
        let page = root.appendingPathComponent("Docs/Reference/CommandLine.md")
        let reference = Grammar.carillon.reference(
            connectionOptions: Program.askingOptions, appOption: Program.appOption)
        if ProcessInfo.processInfo.environment["CARILLON_UPDATE_DOCS"] != nil {
            try reference.write(to: page, atomically: true, encoding: .utf8)
        }
        #expect(try String(contentsOf: page, encoding: .utf8) == reference)
    }
}
