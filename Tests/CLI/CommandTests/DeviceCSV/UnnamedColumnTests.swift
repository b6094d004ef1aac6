import Testing
import Wire

@testable import CarillonDeviceCSV

@Suite struct UnnamedColumnTests {
    private let token = String(repeating: "a1", count: 32)

    /// The field's name, with "?" if it is uncertain.
    private func guess(_ header: String, _ cells: String...) -> String? {
        UnnamedColumn(header: header, cells: cells).field.map { $0.field.rawValue + ($0.isCertain ? "" : "?") }
    }

    @Test(arguments: ["old_start_token", "Previous PTS Token", "formerPushToStart", "start_token_hash"])
    func aFormerOrUnclearStartTokenIsOnlyWarnedOf(header: String) {
        #expect(guess(header, token) == "start_token?")
    }

    @Test(arguments: ["la_start_token", "ios_push_to_start", "la_pts_token", "la_p2s_token"])
    func aStartTokenNeedsBothItsHeaderAndItsShape(header: String) {
        #expect(guess(header, token) == "start_token")
        #expect(guess(header, "soon") == nil)
        #expect(guess("checksum", token) == nil)
    }

    @Test func theMajorityOfFilledCellsDecides() {
        #expect(guess("gateway", "prod", "", "NULL", "\\N") == "environment")
        #expect(guess("gateway", "prod", "dev", "x") == "environment")
        #expect(guess("gateway", "prod", "x") == nil)
        #expect(guess("apns_env", "x") == "environment?")
        #expect(guess("apns_env", "", "null") == nil)
        #expect(guess("class", "MatchAttributes") == "attributes_type?")
    }

    @Test func aFlagNeedsAHintInItsHeader() {
        #expect(guess("is_invalid", "1") == "inactive?")
        #expect(guess("is_valid", "1") == "active?")
        #expect(guess("is_valid", "perhaps") == nil)
        #expect(guess("is_admin", "1") == nil)
    }

    @Test func aFlagGivesTheEnvironmentThatItsHeaderAsksFor() {
        func read(_ header: String) -> [TokenEnvironment?] {
            ["TRUE", "0", "x"].map { UnnamedColumn.environment($0, header: header) }
        }
        #expect(read("use_sandbox") == [.sandbox, .production, nil])
        #expect(read("Is Production") == [.production, .sandbox, nil])
        #expect(read("not_sandbox") == [nil, nil, nil])
    }
}
