import Foundation
import Testing

@testable import CarillonKit

/// Responses that are not Carillon's, and requests that keep failing.
extension KitTests {
    private nonisolated static func page(_ status: Int) -> CarillonResponse {
        CarillonResponse(status: status, body: Data("<html><body>Blocked</body></html>".utf8))
    }

    @Test func onlyCarillonAndTheRelayGiveFinalResponses() {
        let cases: [(status: Int, body: String, direct: CarillonResponse.Outcome, relayed: CarillonResponse.Outcome)] =
            [
                (200, "{}", .accepted, .accepted), (200, #"{"ignored":[{"detail":"<"}]}"#, .accepted, .accepted),
                (200, "\n<!DOCTYPE html>", .intercepted, .intercepted), (204, "", .intercepted, .accepted),
                (200, #"{"captive":true}"#, .intercepted, .accepted), (200, "OK", .intercepted, .accepted),
                (302, "", .intercepted, .intercepted), (403, "<h1>No</h1>", .intercepted, .intercepted),
                (403, "", .intercepted, .refused), (400, #"{"code":"no"}"#, .intercepted, .refused),
                (403, #"{"code":"CRL-W121"}"#, .refused, .refused), (404, #"{"code":"CRL-P110"}"#, .refused, .refused),
                (404, #"{"code":"CRL-W103"}"#, .intercepted, .intercepted), (404, "", .intercepted, .intercepted),
                (401, #"{"code":"CRL-W120"}"#, .unavailable, .unavailable), (502, "<p>", .unavailable, .unavailable),
            ]
        for each in cases {
            var response = CarillonResponse(status: each.status, body: Data(each.body.utf8))
            #expect(response.outcome == each.relayed, "\(each)")
            response.isRelayed = false
            #expect(response.outcome == each.direct, "\(each)")
        }
    }

    @Test(arguments: [200, 403, 404, nil] as [Int?])
    func aProxyCostsNeitherAFollowNorASignOut(status: Int?) async throws {
        let app = try await TestApp()
        func block(_ isBlocked: Bool) {
            app.manglesPaths = isBlocked
            app.intercept = { isBlocked ? status.map(Self.page) : nil }
        }
        block(true)
        app.kit.follow("team.other")
        try await app.launch()
        block(false)
        await app.advance(450)
        #expect(try app.devices().first?.topics.array.count == 2)
        block(true)
        await app.kit.signOut()
        let former = app.user
        app.user = UUID().uuidString
        app.kit.signIn(user: app.user)
        for _ in 0..<4 { await app.advance(450) }
        block(false)
        await app.advance(450)
        #expect(try [app.devices(of: former).count, app.devices().count] == [0, 1])
        #expect(app.sent.contains { $0.end.bool == true && $0.user.string == former })
        #expect(Set(app.statuses) == [status ?? 404])
    }

    @Test(arguments: ["page", "error", "timeout", "pause"])
    func aRequestThatKeepsFailingBlocksNoOther(failure: String) async throws {
        let app = try await TestApp()
        app.firewall = { request in
            guard String(decoding: request.body ?? Data(), as: UTF8.self).contains("team.blocked") else { return nil }
            if failure == "timeout" { throw URLError(.timedOut) }
            if failure == "page" { return Self.page(403) }
            return CarillonResponse(status: 503, body: Data(), retryAfter: failure == "pause" ? 5 : nil)
        }
        app.kit.follow("team.blocked")
        app.kit.unfollow(app.topic)
        for _ in 0..<4 { await app.advance(15) }
        #expect(try app.devices().first?.topics.array.isEmpty == true)
        app.firewall = nil
        await app.advance(450)
        #expect(try app.devices().first?.topics.array.map(\.string) == ["team.blocked"])
    }

    @Test func aRelayThatRefusesWithAPageIsAskedOnceAnHourInTheEnd() async throws {
        let app = try await TestApp()
        for _ in 0..<2 { await app.advance(15) }
        app.intercept = { Self.page(403) }
        app.kit.follow("team.other")
        let pauses: [TimeInterval] = [1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 600, 1200, 2400, 3600, 3600]
        for (round, pause) in pauses.enumerated() {
            await app.advance(pause - 0.5)
            #expect(app.statuses.count == round + 1)
            await app.advance(0.75)
        }
        #expect(app.statuses.count == pauses.count + 1)
    }

    @Test(arguments: [60.0, 3600]) func anInterceptedRestartIsDroppedAfterAnHour(seconds: Double) async throws {
        let app = try await TestApp()
        var restarts = 0
        app.firewall = { request in
            guard request.path.hasSuffix("/restart") else { return nil }
            restarts += 1
            return Self.page(403)
        }
        app.kit.restart(app.name)
        await app.advance(seconds)
        restarts = 0
        try await app.launch()
        await app.advance(2)
        #expect((restarts > 0) == (seconds < 3600))
    }

    @Test(arguments: [false, true]) func onlyAMissingJWTDropsAFormerUsersSignOut(lacksJWT: Bool) async throws {
        let app = try await TestApp()
        try await app.launch()
        app.hasSession = !lacksJWT
        app.intercept = {
            if lacksJWT { return nil }
            throw CancellationError()
        }
        app.user = UUID().uuidString
        app.kit.signIn(user: app.user)
        await app.settle()
        await #expect(throws: CancellationError.self) { try await app.kit.channelID(of: app.name) }
        #expect(!app.errors.isEmpty && app.errors.allSatisfy { $0 is CancellationError })
        (app.hasSession, app.intercept) = (true, nil)
        await app.advance(450)
        #expect(app.sent.contains { $0.end.bool == true } == !lacksJWT)
    }

    @Test(arguments: [false, true]) func aCardThatArrivesDuringASignInStaysOnlyIfThatSucceeds(fails: Bool) async throws
    {
        let app = try await TestApp()
        await app.kit.signOut()
        app.intercept = {
            app.intercept = nil
            try app.phone.request(app.card(generation: 1))
            app.kit.follow(app.topic)
            #expect(app.generations == [1])
            if fails { throw URLError(.cannotConnectToHost) }
            return nil
        }
        app.user = UUID().uuidString
        app.kit.signIn(user: app.user)
        await app.settle()
        #expect(app.generations == (fails ? [] : [1]))
    }

    @Test func aGuestNeverUsesTheJWTOfAFormerUser() async throws {
        let app = try await TestApp(signsIn: false)
        let user = app.user
        // The app has logged the user in, and has not called `signIn` for that user yet.
        app.kit.signIn(user: "")
        await app.settle()
        app.kit.signIn(user: user)
        await app.settle()
        await app.kit.signOut()
        app.user = ""
        app.kit.signIn(user: "")
        await app.settle()
        #expect(try app.devices(of: user).isEmpty)
        #expect(app.errors.isEmpty)
    }

    @Test func aGuestsSignInMakesUpForASignOutThatHasLostItsJWT() async throws {
        let app = try await TestApp()
        let former = app.user
        app.isOffline = true
        await app.kit.signOut()
        (app.isOffline, app.hasSession) = (false, false)
        try await app.launch()
        #expect(try app.devices(of: former).count == 1)
        (app.user, app.hasSession) = ("", true)
        app.kit.signIn(user: "")
        await app.settle()
        #expect(try app.devices(of: former).isEmpty)
    }

    @Test func aSignOutThatArrivesLateDoesNotUndoTheNextSignIn() async throws {
        let app = try await TestApp()
        app.firewall = { $0.path == "devices/remove" ? Self.page(403) : nil }
        await app.kit.signOut()
        app.kit.signIn(user: app.user)
        app.kit.follow("team.other")
        for _ in 0..<3 { await app.advance(15) }
        #expect(try app.devices().first?.topics.array.count == 2)
        await app.advance(49 * 3600)
        try await app.launch()
        app.firewall = nil
        await app.advance(450)
        let device = try #require(app.devices().first)
        #expect(device.topics.array.map(\.string) == ["team.other"] && device.tokens.array.count == 1)
    }

    @Test func aGuestsSignOutNeverFollowsTheNextUsersRequests() async throws {
        let app = try await TestApp(signsIn: false)
        let user = app.user
        app.user = ""
        app.kit.signIn(user: "")
        await app.settle()
        app.firewall = { $0.path == "devices/remove" ? Self.page(403) : nil }
        await app.kit.signOut()
        app.user = user
        app.kit.signIn(user: user)
        for _ in 0..<3 { await app.advance(15) }
        app.firewall = nil
        try await app.launch()
        await app.advance(450)
        #expect(try app.devices().count == 1)
        #expect(!app.sent.contains { $0.end.bool == true })
    }
}
