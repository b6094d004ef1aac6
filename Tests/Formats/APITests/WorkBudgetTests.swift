import CarillonAPI
import Codes
import Testing
import Wire

/// What one caller may make the HTTP door do over time.
@Suite struct WorkBudgetTests {
    private static let event = #"{"channel":"a","id":"1","payload":{}}"# + "\n"

    /// How many of 100 equal requests of the caller `a` are read at one instant.
    private func taken(_ path: String, _ body: String, _ budget: inout WorkBudget, now: Int64 = 0) throws -> Int {
        let call = try APIRequest.find(method: "POST", target: path).get()
        var request = HTTPRequest(method: "POST", target: path)
        request.body = Array(body.utf8)
        let order = call.order(request, first: 1, nowMilliseconds: 0)
        for count in 0..<100 {
            guard budget.refusal(for: "a", now: now) == nil else { return count }
            budget.charge(order, of: call, bytes: request.body.count, to: "a", now: now)
        }
        return 100
    }

    @Test func invalidLinesAreRefusedForAWhileAndValidOnesAreFree() throws {
        var budget = WorkBudget()
        let (path, junk) = ("/v1/apps/cricket/events", String(repeating: "{}\n", count: 1000))
        #expect(try taken(path, String(repeating: Self.event, count: 1000), &budget) == 100)
        #expect(try taken(path, junk, &budget) == 17)
        let refusal = try #require(budget.refusal(for: "a", now: 0))
        #expect(refusal.status == 429 && refusal.header == [HTTPResponse.Field("Retry-After", "2")])
        #expect(budget.refusal(for: "b", now: 0) == nil)
        budget.forgetSettled(now: 1000)
        #expect(try taken(path, junk, &budget, now: 1000) == 4)
        #expect(try taken(path, junk, &budget, now: 3_600_000) == 17)
    }

    @Test func lintingAndPaddingAreCharged() throws {
        var (linting, padding) = (WorkBudget(), WorkBudget())
        let blanks = String(repeating: " ", count: 32 << 10)
        #expect(try taken("/v1/apps/cricket/channels/a/lint", blanks, &linting) == 64)
        #expect(try taken("/v1/apps/cricket/events", Self.event + String(repeating: blanks, count: 8), &padding) == 34)
    }

    @Test(arguments: ["requests_per_second", "names"]) func onlyLinesBeyondTheRateAreChargedLater(limit: String) {
        var budget = WorkBudget()
        let nack = Nack(.producerLimit, sequence: 1, field: limit)
        for _ in 0..<10_000 { budget.charge(nack, bytes: 8 << 10, to: "a", now: 0) }
        #expect((budget.refusal(for: "a", now: 0) == nil) == (limit == "names"))
        #expect(budget.refusal(for: "a", now: 1_000) == nil)
    }
}
