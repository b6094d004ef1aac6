import Codes
import Testing

@testable import CarillonAPI

@Suite struct PhoneRefusalTests {
    private func refusal(_ code: Code, user: String, _ detail: String = "") throws -> PhoneRefusal? {
        let call = try PhoneRequest(HTTPRequest(method: "POST", target: "/v1/apps/shop/activities/ride/tokens"))
        let sender = PhoneSender(app: "shop", user: user, device: "d")
        return PhoneRefusal(call, from: sender, HTTPResponse(refusing: code, detail), isLimit: false, now: 0)
    }

    @Test func expiredJWTsDisplaceOnlyEachOther() throws {
        var refusals = PhoneRefusals()
        refusals.add(try #require(try refusal(.phoneNotAllowed, user: "ann")))
        for user in 0..<4_100 { refusals.add(try #require(try refusal(.phoneTokenInvalid, user: "\(user)"))) }
        #expect(refusals.recent(now: 1) { _ in true }.count == 2_101)
        #expect(refusals.recent(now: 1) { $0.sender?.user == "ann" }.map(\.activity) == ["ride"])
        #expect(refusals.recent(now: 12 * 3_600_000) { _ in true }.isEmpty)
    }

    @Test func routineResponsesAndBodiesAreNotKept() throws {
        for code in [Code.ended, .unknownChannel, .overloaded] { #expect(try refusal(code, user: "ann") == nil) }
        #expect(try refusal(.malformed, user: "ann", "near 'secret'")?.detail == Code.malformed.meaning)
    }
}
