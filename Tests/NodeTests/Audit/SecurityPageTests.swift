import Codes
import Foundation
import Gateway
import Messaging
import Testing
import Wire

@testable import Node

/// What Docs/Security.md says in tables is what the node does.
@Suite struct SecurityPageTests {
    private static let page: [Substring] = {
        let root = URL(fileURLWithPath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
            .deletingLastPathComponent().deletingLastPathComponent()
        let file = root.appendingPathComponent("Docs/Security.md")
        return ((try? String(contentsOf: file, encoding: .utf8)) ?? "").split(separator: "\n")
    }()

    private func cells(_ line: Substring) -> [String] {
        line.split(separator: "|", omittingEmptySubsequences: false).dropFirst().dropLast()
            .map { $0.trimmingCharacters(in: .whitespaces) }
    }

    @Test(arguments: Certificate.Role.allCases) func theRolesHaveTheRightsOfTheTable(role: Certificate.Role) throws {
        let row = try #require(Self.page.first { $0.hasPrefix("| `\(role.rawValue)` | ") })
        let said = cells(row).dropFirst().map { $0.hasPrefix("yes") }
        #expect(said == [Right.look, .publish, .administer].map { Role(role)?.has($0) ?? false })
    }

    @Test func everyMistakeHasItsCode() throws {
        let start = try #require(Self.page.firstIndex { $0.hasPrefix("| mistake |") })
        let rows = Self.page[(start + 2)...].prefix { $0.hasPrefix("|") }.map(cells)
        let codes = rows.compactMap { row in row.last.flatMap { $0.split(separator: "`").first } }
            .compactMap { Code.named(String($0)) }
        let wanted: [Code] = [
            .keyUnknown, .certificateMisplaced, .keyElsewhere, .producerLimit, .serverKeyWrong, .encryptionDiffers,
            .notZeroMQ, .notHTTP,
        ]
        #expect(codes == wanted)
    }
}
