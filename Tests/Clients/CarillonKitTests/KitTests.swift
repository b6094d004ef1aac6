import Foundation
import Testing

@testable import CarillonKit

/// The kit against a real node and simulated phones. The rule numbers are those of Docs/Protocol/Phones.md.
@MainActor @Suite(.serialized) struct KitTests {
    @Test func rule1ABackgroundLaunchReadsWhatTheStreamsHaveMissed() async throws {
        let app = try await TestApp()
        await app.terminate()
        try await app.startByPush()
        try await app.launch()
        #expect(try app.activity().funnel.token_reported.int == 1)
    }

    @Test func rule1TokensThatOnlyTheStreamsYieldAreRegistered() async throws {
        let app = try await TestApp()
        (app.phone.startToken, app.phone.withholdsTokens) = (nil, true)
        app.phone.process.startToken?(try app.phone.issueStartToken())
        await app.settle()
        try await app.startByPush()
        let token = try app.phone.act("rotate-token").token.string ?? ""
        app.phone.process.observers.values.first?(.token(token))
        try await app.expectDelivery()
    }

    @Test func rule2TheStartTokenIsReadAfterLaunchInTheForegroundAndBeforeRequests() async throws {
        let app = try await TestApp()
        let occasions: [() -> Void] = [
            { app.phone.advance(2) }, { app.phone.process.foreground?() }, { app.kit.follow("team.other") },
        ]
        for occasion in occasions {
            app.phone.startToken = try app.phone.issueStartToken()
            occasion()
            await app.settle()
            #expect(app.startTokens.last == app.phone.startToken)
        }
        try await app.startByPush()
    }

    @Test func rule3EveryAttributesTypeIsObservedFromLaunch() async throws {
        let app = try await TestApp()
        #expect(throws: CarillonError.self) { try app.kit.start(app.card(generation: 0), type: "Order") {} }
        let orders = try SimulatedPhone(app: "cricket", ios: 17, attributesType: "Order")
        try orders.request(app.card(generation: 0))
        try await app.launch(alsoObserving: [orders])
        #expect(try app.devices().first?.tokens.array.count == 2)
        #expect(app.updateTokens == orders.activities.map(\.token))
    }

    @Test(arguments: [false, true])
    func rule4ATokenIsRegisteredForTheNameAndInstanceInItsAttributes(isRelayed: Bool) async throws {
        let app = try await TestApp(isRelayed: isRelayed)
        try app.publishStart("&instance=7")
        try await app.wait { app.updateTokens.count == 1 }
        #expect(app.sent.compactMap(\.instance.int) == [7])
        #expect(try app.activity().starts[0].state.string == "joined")
        try app.phone.act("swipe")
        try await app.wait { try app.activity().funnel.dismissed.int == 1 }
    }

    @Test func rule4ACardWithoutANameIsReportedOnce() async throws {
        let app = try await TestApp()
        try app.phone.control(
            "start-activity",
            ["app": "com.example.cricket", "attributes_type": "A", "attributes": ["a": 1], "state": ["score": 0]])
        try await app.wait { !app.errors.isEmpty }
        await app.advance(2)
        #expect(app.errors.map { "\($0)".contains("identify_cards") } == [true])
    }

    @Test func rule5TheNewestTokenOutlastsAnUnreachableServerAndARelaunch() async throws {
        let app = try await TestApp()
        try Backend.run("stop_node")
        try await app.startLocally()
        app.kit.unfollow(app.topic)
        let newest = try app.phone.act("rotate-token").token.string
        try await app.launch()
        #expect(!app.errors.isEmpty)
        try Backend.run("start_node")
        await app.advance(450)
        #expect(app.updateTokens == [newest])
        #expect(try app.devices().first?.topics.array.count == 0)
        try await app.expectDelivery()
    }

    @Test func rule5ATokenThatRotatesDuringItsUploadIsReplaced() async throws {
        let app = try await TestApp()
        app.intercept = {
            app.intercept = nil
            try app.phone.act("rotate-token")
            return nil
        }
        try await app.startLocally()
        #expect(Set(app.updateTokens).count == 2)
        try await app.expectDelivery()
    }

    @Test func rule5AnUnchangedTokenIsSentAgainOnlyAfter48Hours() async throws {
        let app = try await TestApp()
        for (hours, uploads) in [(47.0, 1), (2.0, 2)] {
            await app.advance(hours * 3600)
            try await app.launch()
            await app.advance(2)
            #expect(app.startTokens.count == uploads)
        }
    }

    @Test func rule5ARefusedRequestIsDroppedAndBlocksNothing() async throws {
        let app = try await TestApp()
        app.kit.follow("staff")
        app.kit.follow("team.other")
        await app.advance(450)
        try await app.launch()
        #expect(app.statuses == [403])
        #expect(try app.devices().first?.topics.array.count == 2)
    }

    @Test func rule6TheAppStaysAwakeForTheFirstTokenAtMost30Seconds() async throws {
        for tokenArrives in [true, false] {
            let app = try await TestApp()
            app.phone.withholdsTokens = true
            try await app.startLocally()
            for seconds in [2.0, 2, 25] { await app.advance(seconds) }
            #expect(app.phone.process.backgroundTasks.count == 1)
            app.phone.withholdsTokens = !tokenArrives
            try app.phone.poll()
            #expect(app.phone.process.backgroundTasks.count == 1)
            await app.advance(tokenArrives ? 0 : 2)
            #expect(app.phone.process.backgroundTasks.isEmpty)
        }
    }

    @Test func rule7AnEndedActivityIsNeverRegistered() async throws {
        let app = try await TestApp()
        app.isOffline = true
        try await app.startLocally()
        await app.terminate()
        try app.phone.act("end-activity")
        app.isOffline = false
        try await app.launch()
        let ended = try #require(app.phone.process.observers.values.first)
        #expect(app.updateTokens.isEmpty)
        try await app.startLocally()
        ended(.token("abcd"))
        try await app.expectDelivery()
        #expect(app.updateTokens.count == 1)
    }

    @Test(arguments: ["swipe", "end, then swipe", "app", "time limit", "switched off"])
    func rule8OnlyASwipeIsADismissal(cause: String) async throws {
        let app = try await TestApp()
        try await app.startByPush()
        switch cause {
        case "end, then swipe": try app.phone.act("end-activity")
        case "app": await app.kit.end(app.name)
        case "time limit": await app.advance(8 * 3600 + 1)
        case "switched off": try app.phone.control("set-device", ["activities_enabled": false])
        default: break
        }
        if cause != "app", cause != "switched off" { try app.phone.act("swipe") }
        try await app.wait { app.phone.scores.isEmpty }
        #expect(app.reasons == [cause == "swipe" ? "dismissed" : "ended"])
        #expect(try app.activity().funnel.dismissed.int == (cause == "swipe" ? 1 : 0))
        #expect(app.statuses == [])
    }

    @Test func rule9ADuplicateIsEndedOnceTheNewestCardIsRegistered() async throws {
        let app = try await TestApp()
        app.isOffline = true
        for generation in [1, 3, 2] { try app.phone.request(app.card(generation: generation)) }
        await app.settle()
        #expect(app.generations == [1, 3])
        app.isOffline = false
        await app.advance(450)
        try await app.startLocally()
        #expect(app.generations == [3])
        #expect(app.reasons == [])
        try await app.expectDelivery()
    }

    @Test func rule10ACardThatVanishedIsReportedAtLaunch() async throws {
        let app = try await TestApp()
        try await app.startByPush()
        await app.terminate()
        try app.phone.act("swipe")
        try await app.launch()
        await app.advance(2)
        #expect(app.sent.last?.cards[0].status.string == "vanished")
        #expect(try app.activity().starts[0].state.string == "dismissed")
        #expect(app.sent.last?.cards[0].activity.string == app.name)
    }

    @Test func rule11TokensWaitForAUserAndTheStartTokenOutlastsASignOut() async throws {
        let app = try await TestApp(signsIn: false)
        try await app.startLocally()
        #expect(app.sent.isEmpty)
        app.phone.startToken = nil
        app.kit.signIn(user: app.user)
        try await app.expectDelivery()
        await app.kit.signOut()
        #expect(app.phone.scores == [])
        #expect(try app.devices().isEmpty)
        try await app.launch()
        app.user = UUID().uuidString
        app.kit.signIn(user: app.user)
        await app.settle()
        #expect(try app.devices().map { [$0.tokens.array.count, $0.topics.array.count] } == [[1, 0]])
        await app.advance(2)
        #expect(app.sent.last?.cards.value is [Any] && app.sent.last?.cards.array.count == 0)
        #expect(app.reasons == [])
    }

    @Test func rule11ASignOutRemovesAnEndedCardThatIOSNoLongerLists() async throws {
        let app = try await TestApp()
        app.phone.withholdsEnded = true
        try await app.startLocally()
        try app.phone.act("end-activity", ["immediately": false])
        await app.advance(2)
        #expect(app.phone.activities.isEmpty && app.phone.screen.count == 1)
        await app.kit.signOut()
        #expect(app.phone.screen.isEmpty)
    }

    @Test func rule11AnOfflineSignOutLeavesNothingToTheNextUser() async throws {
        let app = try await TestApp()
        let former = app.user
        app.isOffline = true
        await app.kit.signOut()
        try app.publishStart()
        try await app.wait { app.phone.process.observers.count == 1 && app.phone.scores.isEmpty }
        try await app.launch()
        (app.user, app.isOffline) = (UUID().uuidString, false)
        app.kit.signIn(user: app.user)
        await app.settle()
        #expect(try [app.devices(of: former).count, app.devices().count] == [0, 1])
        #expect(app.updateTokens == [])
    }

    @Test func rule11AnOfflineSignOutAfterAReinstallRemovesTheEarlierInstallation() async throws {
        let app = try await TestApp()
        await app.terminate()
        try FileManager.default.removeItem(at: app.file)
        app.isOffline = true
        try await app.launch()
        app.kit.signIn(user: app.user)
        await app.kit.signOut()
        app.isOffline = false
        await app.advance(450)
        #expect(try app.devices().isEmpty)
        app.kit.signIn(user: app.user)
        await app.settle()
        #expect(try app.devices().map { [$0.tokens.array.count, $0.topics.array.count] } == [[1, 0]])
        #expect(try app.devices().first?.activities_enabled.bool == true)
    }

    @Test func rule12TheEnvironmentComesFromTheProfileAndGoesWithEveryToken() async throws {
        for (value, expected) in [("development", PushEnvironment.sandbox), ("production", .production)] {
            let list = "<string>development</string><key>aps-environment</key>\r\n\t<string>\(value)</string>"
            #expect(PushEnvironment(provisioningProfile: Data([0x30, 0x82, 0xFF, 0]) + Data(list.utf8)) == expected)
        }
        #expect(PushEnvironment(provisioningProfile: nil) == .production)
        let app = try await TestApp()
        app.kit.setNotificationToken(Data([0x0A, 0xFF]))
        try await app.startLocally()
        #expect(app.sent.compactMap(\.ordinary_token.string) == ["0aff"])
        #expect(app.sent.compactMap(\.environment.string) == ["sandbox", "sandbox", "sandbox"])
        #expect(app.statuses == [])
    }

    @Test func theProfileAndBothSwitchesAreReported() async throws {
        let app = try await TestApp()
        for isOn in [false, true] {
            try app.phone.control("set-device", ["activities_enabled": isOn, "frequent_updates": !isOn])
            try app.phone.poll()
            app.phone.process.settings?()
            await app.settle()
            let device = try #require(app.devices().first)
            #expect([device.activities_enabled.bool, device.frequent_updates.bool] == [isOn, !isOn])
            #expect([device.os_version.string, device.language.string?.lowercased()] == ["17.2.1", "zh-hans-cn"])
        }
    }

    @Test(arguments: [false, true])
    func anAppWithoutAccountsStartsACardOnAChannelByName(isRelayed: Bool) async throws {
        let app = try await TestApp(ios: 18, isRelayed: isRelayed, signsIn: false)
        app.user = ""
        app.kit.signIn(user: "")
        let refusal = await #expect(throws: CarillonError.self) { try await app.kit.channelID(of: app.name) }
        #expect(refusal?.status == 404)
        try app.call("PUT", "channels/\(app.name.pathSegment)")
        let id = try await app.kit.channelID(of: app.name)
        let card = CarillonCard(activity: app.name, instance: nil, generation: 0, channel: true)
        try app.kit.start(card, type: app.phone.attributesType) { try app.phone.request(card, channel: id) }
        try await app.expectDelivery(to: "channels")
        await app.advance(2)
        #expect(app.sent.last?.cards[0].activity.string == app.name)
        await app.kit.signOut()
        #expect(app.phone.scores == [])
        #expect(app.statuses == [])
    }

    @Test(arguments: [17, 18])
    func aRenewalLeavesOneCardAndIsNoDismissal(ios: Int) async throws {
        let app = try await TestApp(app: "flight", ios: ios)
        // A card on a channel is renewed early only if the app has listed its cards.
        await app.idle()
        try app.publishStart()
        try await app.wait { app.generations.count == 1 && app.generations != [1] }
        #expect(app.phone.activities.first?.card?.channel == (ios == 18))
        #expect(app.reasons == [])
        #expect(try app.activity().funnel.dismissed.int == 0)
        await app.kit.signOut()
    }

    @Test func aStartThatNeverArrivedIsRepeatedAfterTheListOfCards() async throws {
        let app = try await TestApp()
        let token = try app.phone.issueStartToken()
        try app.publishStart()
        try await app.wait { try app.activity().funnel.accepted.int == 1 }
        app.phone.startToken = token
        try await app.wait {
            app.phone.advance(1)
            app.phone.process.foreground?()
            return app.generations == [2]
        }
    }

    @Test func anExpiredOrNarrowJWTIsReplaced() async throws {
        let app = try await TestApp()
        app.jwtLifetime = -3600
        try await app.launch()
        app.kit.follow("team.other")
        await app.settle()
        app.jwtLifetime = 600
        await app.advance(450)
        app.topicPrefixes.append("premium")
        app.kit.follow("premium")
        await app.settle()
        #expect(Set(app.statuses) == [401])
        #expect(try app.devices().first?.topics.array.count == 3)
    }

    @Test func nothingIsSentBeforeRetryAfter() async throws {
        let app = try await TestApp()
        app.intercept = { CarillonResponse(status: 429, body: Data(), retryAfter: 20) }
        try await app.startLocally()
        app.intercept = nil
        await app.advance(19)
        #expect(app.updateTokens.count == 0)
        await app.advance(12)
        #expect(app.updateTokens.count == 1)
    }

    @Test func anUnavailableActivityDoesNotBlockOtherRequests() async throws {
        let app = try await TestApp()
        try app.phone.request(CarillonCard(activity: app.name, instance: 5, generation: 0, channel: false))
        app.kit.follow("team.other")
        await app.advance(450)
        #expect(Set(app.statuses) == [503])
        #expect(try app.devices().first?.topics.array.count == 2)
    }

    @Test func aCorruptFileIsReportedAndReplaced() async throws {
        let app = try await TestApp()
        await app.terminate()
        try Data("{".utf8).write(to: app.file)
        try await app.launch()
        app.kit.signIn(user: app.user)
        try await app.launch()
        #expect(app.errors.count == 1)
        #expect(app.startTokens.count == 2)
    }
}
