import Foundation
import Testing

@testable import CarillonKit

/// The order of Docs/Guides/DeliveryApp.md, whose card both the app and the backend start.
extension KitTests {
    enum First: CaseIterable { case token, ownCard, put }

    @Test(arguments: First.allCases, [false, true])
    func anOrderHasOneCurrentCard(first: First, isAllowed: Bool) async throws {
        let app = try await TestApp()
        app.phone.isAllowed = isAllowed
        app.isOffline = first == .ownCard
        if first != .put { try await app.didOrder() }
        try app.show(7)
        try await app.wait { app.phone.scores.contains(7) }
        if first == .put { try await app.didOrder() }
        app.isOffline = false
        try await app.run { app.phone.scores == [7] && !app.updateTokens.isEmpty }
        await app.idle()
        try app.show(5)
        try await app.run { app.phone.scores == [5] }
        try app.call("POST", "activities/\(app.name.pathSegment)/end", ["run": "9", "dismiss_after_s": 0])
        try await app.run { app.phone.screen.isEmpty }
    }

    @Test func aRefusedSecondCardIsLoggedAndNotThrown() async throws {
        let app = try await TestApp()
        app.phone.isAllowed = false
        try app.show(7)
        try await app.wait { app.phone.scores.contains(7) }
        try app.kit.start(CarillonCard(activity: app.name), type: app.phone.attributesType) {
            throw CancellationError()
        }
        #expect(app.phone.logged.contains { $0.contains("without an update token") })
        #expect(app.phone.scores == [7])
    }

    /// The first state file has no build, like one of an earlier kit.
    @Test func aCardThatWentWithAnAppUpdateReturnsOnce() async throws {
        let app = try await TestApp()
        try app.show(7)
        try await app.run { app.updateTokens.count == 1 }
        for isUpdate in [true, false] {
            await app.idle()
            await app.terminate()
            try app.phone.act("swipe")
            app.phone.appBuild = "2"
            try await app.launch()
            if isUpdate { try await app.run { app.generations == [2] && app.updateTokens.count == 2 } }
        }
        try await app.run { try app.activity().starts[0].card.string == "dismissed" }
    }
}

extension TestApp {
    fileprivate func didOrder() async throws {
        let card = CarillonCard(activity: name)
        try kit.start(card, type: phone.attributesType) { try phone.request(card) }
        await settle()
    }

    fileprivate func show(_ score: Int) throws {
        let body: [String: Any] = [
            "state": ["score": score], "run": "9", "users": [user], "attributes_type": phone.attributesType,
            "attributes": ["teams": "Luigi's"], "priority": 10,
        ]
        try call("PUT", "activities/\(name.pathSegment)", body)
    }
}
