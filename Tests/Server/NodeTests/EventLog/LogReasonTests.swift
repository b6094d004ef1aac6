import CarillonAPI
import CarillonActivityTypes
import CarillonCards
import CarillonPages
import Codes
import Foundation
import Testing

/// `carillon errors` explains every reason that the event log or an activity's history can print.
@Suite struct LogReasonTests {
    private static let root = URL(fileURLWithPath: "\(#filePath)/../../../../..").standardized

    private func text(_ path: String) throws -> String {
        try String(contentsOf: Self.root.appendingPathComponent(path), encoding: .utf8)
    }

    /// The first group of each match in the lines of a folder's files that have `hint`.
    private func matches(_ pattern: Regex<(Substring, Substring)>, near hint: String, in folder: String) throws
        -> [String]
    {
        let paths = try FileManager.default.subpathsOfDirectory(atPath: Self.root.appendingPathComponent(folder).path)
        let lines = try paths.filter { $0.hasSuffix(".swift") }.flatMap {
            try text("\(folder)/\($0)").components(separatedBy: "\n").filter { $0.contains(hint) }
        }
        return lines.flatMap { $0.matches(of: pattern).map { String($0.output.1) } }
    }

    private func unexplained(_ reasons: [String]) -> [String] {
        reasons.filter { Code.named($0) == nil && LogReason(named: $0) == nil }
    }

    @Test func carillonsOwnReasons() throws {
        let failures = try matches(/"([a-z-]+)"/, near: "failed(reason: ", in: "Sources/Core/Activities")
        let left = try matches(/"([a-z-]+)"/, near: "let subscribersLeft", in: "Sources/Core/Activities/Keys/Events")
        let unsent = try matches(/"([a-z ]+)"/, near: "let reason: String = loop", in: "Sources/IO/APNs/Service")
        #expect(failures.contains("no-follower") && left.count == 1 && unsent.count == 1)
        let starts = (UInt8.min ... .max).compactMap(StartState.init).filter {
            $0.hasFailed || $0 == .dismissed || $0 == .ended
        }
        let others = [
            StartState.activitiesOff, StartState.phoneFull, TokenFault.environmentUnavailable.name,
            EventOutcome.expired.name, "ok", "other", "HTTP 502",
        ]
        #expect(unexplained(failures + left + unsent + starts.map(\.name) + others) == [])
    }

    @Test func theReasonsOfAdminEntries() {
        let reasons = ChannelDeletionCause.allCases.map(\.rawValue) + NodeChange.allCases.map(\.rawValue)
        // A code of the same name would be explained in their place.
        #expect(reasons.filter { LogReason(named: $0) == nil || Code.named($0) != nil } == [])
    }

    @Test func theReasonsOfAPNsAndFCM() throws {
        let rows = try text("Docs/APNs.md").components(separatedBy: "\n").filter { $0.starts(with: /\| [45]\d\d \| `/) }
        let documented = rows.flatMap { $0.components(separatedBy: "|")[2].matches(of: /`(\w+)`/) }
        let apple = try matches(/"([A-Z][a-z]+[A-Z]\w+)"/, near: "\"", in: "Sources/Core/Delivery/Responses")
        let google = try text("Sources/Core/Delivery/FCM/FCMClassifier.swift").matches(of: /"([A-Z_]+|[a-z]+-[a-z-]+)"/)
        #expect(documented.count > 30 && apple.count > 30 && google.count > 8)
        // `Reason` replaces this spelling.
        let classified = apple.filter { $0 != "BadEnvironmentKeyInToken" }
        #expect(unexplained((documented + google).map { String($0.output.1) } + classified) == [])
    }

    @Test func anUnknownWordIsNotExplained() { #expect(unexplained(["nonsense", "HTTP x", ""]).count == 3) }

    @Test(arguments: CardStep.Kind.allCases) func everyStepOfAHistoryHasWords(kind: CardStep.Kind) {
        var step = HistoryReport.Step()
        step.kind = kind.rawValue
        #expect(ActivityHistory.words(for: step) != kind.rawValue)
    }
}
