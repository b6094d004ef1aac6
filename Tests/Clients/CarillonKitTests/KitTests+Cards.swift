import Foundation
import Testing

@testable import CarillonKit

/// What the user and the app can do with cards, and cards that are named in a string attribute.
extension KitTests {
    @Test func mutingOnAChannelReplacesTheCardByOneWithoutAlerts() async throws {
        let app = try await TestApp(ios: 18)
        try await app.startByPush()
        app.kit.setMuted(true, topic: app.topic)
        try await app.run { app.generations == [2] }
        let rings = try #require(app.phone.screen.first?.rings.int)
        let aps: [String: Any] = [
            "event": "update", "content-state": ["score": 1], "alert": ["title": "Goal", "body": "1-0"],
        ]
        try app.call("POST", "activities/\(app.name.pathSegment)/events", ["aps": aps])
        try await app.wait { app.phone.scores == [1] }
        #expect(app.phone.screen.first?.rings.int == rings)
        #expect(app.phone.activities.first?.card?.channel == true)
        #expect(app.statuses == [])
    }

    @Test func mutingAnEmptyTopicIsRefusedAndLeavesTheDeviceMuted() async throws {
        let app = try await TestApp()
        app.kit.setMuted(true)
        app.kit.setMuted(true, topic: "")
        await app.settle()
        #expect(app.sent.compactMap(\.muted.bool) == [true])
        #expect(app.statuses.count == 1)
    }

    @Test(arguments: [17, 18]) func aCardGoesWithItsTopicAndReturnsWithIt(ios: Int) async throws {
        let app = try await TestApp(ios: ios)
        try await app.startByPush()
        app.kit.unfollow(app.topic, endingCards: true)
        try await app.run { app.generations == [] }
        app.kit.follow(app.topic)
        try await app.run { app.generations == [2] }
        #expect(app.statuses == [])
    }

    @Test func aRestartBringsASwipedCardBack() async throws {
        let app = try await TestApp()
        try await app.startByPush()
        try app.phone.act("swipe")
        app.kit.restart(app.name)
        try await app.run { app.generations == [2] }
        #expect(app.statuses == [])
    }

    @Test func anUnavailableRestartHoldsUpNoOtherReport() async throws {
        let app = try await TestApp()
        var responses = [CarillonResponse(status: 503, body: Data())]
        app.intercept = { responses.popLast() }
        app.kit.restart(app.name)
        app.kit.follow("team.other")
        app.sent = []
        await app.settle()
        #expect(app.sent.first?.add_topics[0].string == "team.other")
    }

    @Test func aGuestsTopicsFollowASignInWithANewToken() async throws {
        let app = try await TestApp(signsIn: false)
        let user = app.user
        app.user = ""
        app.kit.signIn(user: "")
        await app.settle()
        (app.phone.startToken, app.user) = (try app.phone.issueStartToken(), user)
        app.kit.signIn(user: user)
        await app.settle()
        #expect(try app.devices().first?.topics[0].string == app.topic)
    }

    @Test func aStartCostsOneTokenAndOneList() async throws {
        let app = try await TestApp()
        await app.advance(2)
        app.sent = []
        try await app.startByPush()
        for _ in 0..<4 { await app.advance(2) }
        #expect(app.sent.count == 2 && app.updateTokens.count == 1)
    }

    @Test func rule10ABrieflyEmptyListEndsNothing() async throws {
        let app = try await TestApp()
        try await app.startByPush()
        app.phone.withholdsActivities = true
        try await app.launch()
        await app.advance(1)
        app.phone.withholdsActivities = false
        await app.advance(1)
        #expect(app.reasons == [])
        #expect(app.sent.last?.cards[0].status.string == "running")
        #expect(try app.activity().starts[0].state.string == "joined")
    }

    @Test func rule13ACardWithoutATokenGetsTheNewestStateFromItsCheck() async throws {
        let app = try await TestApp()
        app.phone.withholdsTokens = true
        try await app.startByPush()
        let aps: [String: Any] = ["event": "update", "content-state": ["score": 3]]
        try app.call("POST", "activities/\(app.name.pathSegment)/events", ["aps": aps])
        try await app.run { !app.phone.shown.isEmpty }
        let content = try #require(app.phone.shown.first)
        #expect(try JSON(parsing: #require(content.state)).score.int == 3)
        #expect(!content.isEnd && abs(content.timestamp.timeIntervalSinceNow) < 60)
    }

    @Test(arguments: [(17, "app://match?id=7"), (18, "app://é/\"7\"#score")])
    func aStringAttributeNamesTheCardThroughARenewal(ios: Int, url: String) async throws {
        let app = try await TestApp(app: "plugin", ios: ios)
        await app.idle()
        try app.publishStart(attributes: ["url": url])
        try await app.wait { app.phone.scores.count == 1 && app.generations.first ?? 0 > 1 }
        let card = try #require(app.phone.activities.first?.card)
        #expect(card.activity == app.name && card.instance == 1 && card.channel == (ios == 18))
        var expected: String = url
        expected.carillonCard = card
        #expect(app.phone.screen.first?.attributes.url.string == expected)
        #expect(app.reasons == [])
        await app.kit.signOut()
    }

    @Test func theKitReadsTheTimeOfAFirstStartOnAChannel() async throws {
        let app = try await TestApp(ios: 18)
        let before = Int64(Date().timeIntervalSince1970 * 1_000)
        try await app.startByPush()
        #expect(app.phone.activities.first?.card?.sentAtMilliseconds ?? 0 >= before)
    }

    @Test func aStartWhoseAttributeCannotHoldTheCardIsRefused() async throws {
        let app = try await TestApp(app: "plugin")
        let cases: [(Any, String)] = [(7, "must be a string"), (String(repeating: "a", count: 3670), "shorten")]
        for (value, advice) in cases {
            let error = #expect(throws: CarillonError.self) { try app.publishStart(attributes: ["url": value]) }
            #expect(["card_attribute", advice].allSatisfy { error?.description.contains($0) == true })
        }
    }

    @Test(arguments: ["", "a#b&c", "#carillon=1:1:token:", "#carillon=x:1:token:a", "#carillon=1:1:token:%"])
    func settingTheCardOfAStringKeepsItsOtherText(original: String) {
        var text: String = original
        #expect(text.carillonCard == nil)
        for instance in [nil, 7] {
            let card = CarillonCard(activity: "a:b=c#é&%", instance: instance, generation: 0, channel: false)
            text.carillonCard = card
            #expect(text.carillonCard == card)
        }
        text.carillonCard = nil
        #expect(text == original)
    }
}
