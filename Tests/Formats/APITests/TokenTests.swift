import Codes
import Testing

@testable import CarillonAPI

@Suite struct TokenTests {
    private let file = TokenFile(hash: (0..<32).map { UInt8($0 * 8) }, expiresAtMilliseconds: 1000)

    @Test func aFileSaysWhatItWasToldToSay() {
        #expect(TokenFile(Array(file.text(of: "scores").utf8)) == file)
        #expect(file.digits.count == 64 && !file.text(of: "scores").contains("crl_"))
    }

    @Test(arguments: ["", "sha256 = \"00\"\nexpires_at_ms = 5", "expires_at_ms = 5", "sha256 = x\nexpires_at_ms=1"])
    func anythingElseIsNone(text: String) { #expect(TokenFile(Array(text.utf8)) == nil) }

    @Test func aTokenIsGoodUntilItExpires() throws {
        var table = AccessTokens()
        table.add(file, name: "scores", role: "producer")
        table.add(file, name: "thief", role: "admin")
        #expect(try table.owner(hash: file.hash, nowMilliseconds: 999).get().name == "scores")
        #expect(throws: Fault.self) { try table.owner(hash: file.hash, nowMilliseconds: 1000).get() }
        #expect(throws: Fault.self) { try table.owner(hash: [], nowMilliseconds: 0).get() }
    }

    @Test(arguments: [
        ("Bearer crl_1", "crl_1"), ("bearer crl_1", "crl_1"), ("Basic crl_1", nil), ("Bearer", nil),
        ("Bearer a b", nil), (" BEARER  crl_1 ", "crl_1"), ("Bearer ", nil), ("Bearers a", nil), ("", nil),
    ])
    func itComesAsABearerToken(value: String, token: String?) {
        let request = HTTPRequest(method: "GET", target: "/", header: ["authorization": value])
        #expect(AccessTokens.token(in: request) == token)
    }
}
