import CarillonGateway
import Codes
import Foundation
import Messaging
import Testing
import Wire

@testable import CarillonNode

/// The tables of roles and connection failures in the manual match the node.
@Suite struct SecurityPageTests {
    private func lines(_ path: String) throws -> [Substring] {
        let root = URL(fileURLWithPath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
            .deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent()
        let file = root.appendingPathComponent(path)
        return try String(contentsOf: file, encoding: .utf8).split(separator: "\n")
    }

    private func cells(_ line: Substring) -> [String] {
        line.split(separator: "|", omittingEmptySubsequences: false).dropFirst().dropLast()
            .map { $0.trimmingCharacters(in: .whitespaces) }
    }

    @Test(arguments: Certificate.Role.allCases) func theRolesHaveTheRightsOfTheTable(role: Certificate.Role) throws {
        let page = try lines("Docs/Security.md")
        let row = try #require(page.first { $0.hasPrefix("| `\(role.rawValue)` | ") })
        let said = cells(row).dropFirst().map { $0.hasPrefix("yes") }
        #expect(said == [Right.inspect, .publish, .administer].map { Role(role)?.has($0) ?? false })
    }

    @Test func everyMistakeHasItsCode() throws {
        let page = try lines("Docs/Troubleshooting.md")
        let start = try #require(page.firstIndex { $0.hasPrefix("| Cause | Client") })
        let rows = page[(start + 2)...].prefix { $0.hasPrefix("|") }.map(cells)
        let codes = rows.compactMap { row in row.last.flatMap { $0.split(separator: "`").first } }
            .compactMap { Code.named(String($0)) }
        let wanted: [Code] = [
            .keyUnknown, .certificateMisplaced, .keyElsewhere, .producerLimit, .serverKeyWrong, .secretsDiffer,
            .encryptionDiffers, .notZeroMQ, .notHTTP,
        ]
        #expect(codes == wanted)
    }
}
