import Foundation
import Testing

@testable import CarillonKit

/// Reports that share a request.
extension KitTests {
    /// An app that last ran a week ago, and whose card of that day has ended since.
    private func dormantApp(ios: Int, isRelayed: Bool = false, showsEnded: Bool = false) async throws -> TestApp {
        let app = try await TestApp(ios: ios, isRelayed: isRelayed)
        try app.phone.request(CarillonCard(activity: "match/\(UUID())", instance: 1))
        await app.idle()
        await app.terminate()
        try app.phone.act("end-activity", ["immediately": !showsEnded])
        await app.advance(7 * 24 * 3_600)
        (app.requests, app.sent, app.jwtCount) = ([], [], 0)
        return app
    }

    private func kickOff(_ app: TestApp) async throws {
        try app.publishStart()
        try await app.wait { app.generations.contains(1) }
        try await app.launch()
    }

    @Test(arguments: [(0, false), (0, true), (4, false)])
    func aLateStartAfterAWeekCostsOneRequestAndOneJWT(tokenDelay: Int, showsEnded: Bool) async throws {
        let app = try await dormantApp(ios: 17, showsEnded: showsEnded)
        app.phone.withholdsTokens = tokenDelay > 0
        try await kickOff(app)
        for _ in 0..<tokenDelay { await app.advance(1) }
        app.phone.withholdsTokens = false
        try await app.wait { !app.requests.isEmpty }
        await app.idle()
        #expect(app.requests.map(\.path) == ["activities/\(app.name.pathSegment)/tokens"] && app.jwtCount == 1)
        #expect(app.reasons == ["ended"] && app.startTokens.count == 1)
        #expect(app.sent.last?.cards.array.map(\.status.string) == ["running", "removed"])
        #expect(try app.activity().starts[0].state.string == "joined")
        #expect(app.errors.isEmpty && app.phone.process.backgroundTasks.isEmpty)
    }

    /// The phone's clock is a week ahead of the label, so the start counts as late.
    @Test(arguments: [17, 18]) func aCardWithoutATokenIsListedAndCheckedInOneRequest(ios: Int) async throws {
        let app = try await dormantApp(ios: ios)
        app.phone.withholdsTokens = true
        try await kickOff(app)
        await app.idle()
        #expect(app.requests.count == 1 && app.jwtCount == 1)
        #expect(app.sent.suffix(2).map { $0.cards[0].generation.int ?? $0.generation.int } == [1, 1])
        #expect(app.sent.last?.cards.value == nil && app.errors.isEmpty)
    }

    @Test func aRelayGetsOneReportAtATime() async throws {
        let app = try await dormantApp(ios: 17, isRelayed: true)
        try await kickOff(app)
        await app.idle()
        #expect(app.reasons == ["ended"] && app.sent.last?.cards.array.count == 2)
        #expect(app.sent.allSatisfy { $0.then.value == nil } && app.errors.isEmpty)
    }

    @Test(arguments: [(400, #"{"code":"CRL-P112","field":"then"}"#), (403, "<html>Blocked</html>")])
    func reportsGoSinglyIfTheyAreRejectedTogether(status: Int, body: String) async throws {
        let app = try await dormantApp(ios: 17)
        var rejections = 0
        app.firewall = { request in
            guard try JSON(parsing: request.body ?? Data()).then.value != nil else { return nil }
            rejections += 1
            var response = CarillonResponse(status: status, body: Data(body.utf8))
            response.isRelayed = false
            return response
        }
        try await kickOff(app)
        await app.idle()
        #expect(rejections == 1 && app.requests.count == 5 && app.errors.isEmpty)
        #expect(try app.activity().starts[0].state.string == "joined")
        app.firewall = nil
        await app.advance(23 * 3_600)
        try await app.launch()
        await app.idle()
        app.requests = []
        for topic in ["team.a", "team.b"] { app.kit.follow(topic) }
        await app.settle()
        #expect(app.requests.count == 1)
    }

    @Test func aFailureInTheMiddleOfARequestLosesNoOtherReport() async throws {
        let app = try await TestApp()
        app.kit.follow("team.a")
        app.kit.restart(app.name)
        app.kit.follow("team.b")
        await app.settle()
        #expect(app.statuses == [404])
        #expect(try app.devices().first?.topics.array.count == 3)
    }

    @Test func aTokenDoesNotWaitForTheRetryOfAList() async throws {
        let app = try await TestApp()
        app.firewall = { $0.path == "devices" ? CarillonResponse(status: 503, body: Data(), retryAfter: 20) : nil }
        await app.advance(2)
        #expect(app.statuses == [503])
        try await app.startByPush()
        #expect(app.updateTokens.count == 1 && app.sent.last?.token.string != nil && app.statuses == [503])
    }
}
