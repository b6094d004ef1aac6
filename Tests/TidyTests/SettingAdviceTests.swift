import Foundation
import Testing

/// No message advises a setting that is already on. Each one that tells the reader to turn a setting on is listed here,
/// with the condition that shows it only while the setting is off.
@Suite struct SettingAdviceTests {
    /// The file with the message, and then the file and the text of its condition.
    private static let conditions: [String: (file: String, text: String)] = [
        "CardLayer+Advice.swift": ("CardLayer+Advice.swift", "guard context.settings.cardPolicies[app] != nil else"),
        "DoctorCommand.swift": ("DoctorCommand.swift", "guard !app.tracksCards else"),
        "Gateway+Ingest.swift": ("Gateway+Ingest.swift", "settings.access.isReadersExport("),
        "NetworkSettings.swift": ("NetworkSettings.swift", "ignoredVariable.map {"),
        "NodeChecks.swift": ("NodeChecks.swift", "insecureForEveryone"),
        "PhoneNotes.swift": ("Gateway+Ingest.swift", "if !settings.repeatsPriority5,"),
        "PhoneScreen.swift": ("PhoneScreen.swift", "hasUnidentifiedCards ?"),
        "ProducerCodes.swift": ("PutPlanner.swift", "context.settings.cardPolicies[update.app] == nil"),
        "Words.swift": ("Words.swift", "guard key.hasUnidentifiedCards else"),
    ]

    private let sources: [SourceFile] = Repository.files.filter(\.isSource)

    /// The names of the settings that are true or false.
    private func switches() throws -> [Substring] {
        let rows = try #require(Repository.file("Docs/Reference/Configuration.md")).lines
        return rows.filter { $0.contains("| true or false |") }.map { $0.split(separator: "`")[1] }
    }

    private func advises(_ line: String, _ switches: [Substring]) -> Bool {
        guard line.contains("\""), !line.contains("= false"), switches.contains(where: { line.contains($0) }) else {
            return false
        }
        return line.matches(of: /(?i)\b(?:set|turn on|enable) (?:`|<code>)?([a-z_.0-9]+)/).contains { match in
            switches.contains(match.output.1.split(separator: ".").last ?? "")
        }
    }

    @Test func everyAdviceToTurnASettingOnHasACondition() throws {
        let switches = try switches()
        #expect(advises(#""Pass 10, or turn on `budget.app.repeat_priority_5`.""#, switches))
        let advising = sources.flatMap { file in
            file.lines.filter { advises($0, switches) }.map { _ in String(file.path.split(separator: "/").last ?? "") }
        }
        #expect(advising.sorted() == Self.conditions.keys.sorted())
        for (file, text) in Self.conditions.values {
            let isThere = sources.contains { $0.path.hasSuffix("/" + file) && $0.text.contains(text) }
            #expect(isThere, "\(file) has lost `\(text)`")
        }
    }
}
