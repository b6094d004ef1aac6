import CarillonActivityTypes
import CarillonCluster
import CarillonCoreTypes
import CarillonDelivery
import LiveActivity
import Testing
import Wire

@testable import CarillonOwner

/// A split activity, whose parts have different owners, must treat its phones as a small one does.
@MainActor @Suite(.serialized) struct SplitParityTests {
    private func startedCrowd(isSplit: Bool, of user: String) async throws -> Crowd {
        let crowd = try await Crowd(isSplit: isSplit)
        await crowd.addDevices(of: user)
        try await crowd.start()
        #expect(await crowd.takePushes(.start) == Crowd.phones.map(Crowd.startToken))
        return crowd
    }

    @Test(arguments: [false, true], [false, true])
    func aGuestsUpdateTokenMaySignInFirst(isSplit: Bool, wasRegistered: Bool) async throws {
        let crowd = try await startedCrowd(isSplit: isSplit, of: "")
        defer { crowd.close() }
        if wasRegistered { await crowd.addTokens(of: "") }
        await crowd.addTokens(of: "bob")
        await crowd.addDevices(of: "bob")
        #expect(await crowd.takePushes(.start).isEmpty)
        await crowd.updateDevices { Crowd.name("bob", $0) + #","end_topics":["red"]"# }
        #expect(await crowd.takePushes(.end) == Crowd.updateTokens)
    }

    @Test(arguments: [false, true], [false, true])
    func aTokenBelongsToItsLatestUser(isSplit: Bool, isBatch: Bool) async throws {
        let crowd = try await startedCrowd(isSplit: isSplit, of: "ann")
        defer { crowd.close() }
        await crowd.addTokens(of: "ann")
        let fields = { (phone: Int) in #""user":"bob\#(phone)","token":"\#(Crowd.updateToken(phone))""# }
        if isBatch {
            await crowd.addTokens(inBatch: Crowd.phones.map { "{\(fields($0))}" })
        } else {
            await crowd.postEach("activities/match/tokens", fields)
        }
        await crowd.postEach("devices/remove") { Crowd.name("ann", $0) }
        #expect(await crowd.updated() == Crowd.updateTokens)
        await crowd.postEach("devices/remove") { Crowd.name("bob", $0) }
        #expect(await crowd.updated().isEmpty)
    }

    @Test(arguments: [false, true]) func aTokenIsFoundUnderAnyName(isSplit: Bool) async throws {
        let crowd = try await startedCrowd(isSplit: isSplit, of: "ann")
        defer { crowd.close() }
        await crowd.addTokens(
            inBatch: ["bob", "ann"].flatMap { user in
                Crowd.phones.map { #"{\#(Crowd.name(user, $0)),"token":"\#(Crowd.updateToken($0))"}"# }
            })
        await crowd.postEach("activities/match/tokens") { #""token":"\#(Crowd.updateToken($0))""# }
        #expect(await crowd.updated() == Crowd.updateTokens)
        await crowd.postEach("devices/remove", of: 0..<3) { Crowd.name("ann", $0) }
        await crowd.postEach("activities/match/tokens/remove", of: 3..<6) {
            #""user":"eve","device":"x","token":"\#(Crowd.updateToken($0))""#
        }
        #expect(await crowd.updated().isEmpty)
    }

    @Test(arguments: [false, true]) func aPhoneCannotUseAnotherUsersToken(isSplit: Bool) async throws {
        let crowd = try await startedCrowd(isSplit: isSplit, of: "ann")
        defer { crowd.close() }
        await crowd.addTokens(of: "ann")
        for token in Crowd.updateTokens {
            for route in ["tokens", "tokens/remove"] {
                let response = await crowd.post("activities/match/\(route)", #""token":"\#(token)""#, as: ("eve", "x"))
                #expect(response.status == 403)
            }
        }
        await crowd.post("devices/remove", #""end":true"#, as: ("eve", "x"))
        #expect(await crowd.takePushes(.end).isEmpty)
        #expect(await crowd.updated() == Crowd.updateTokens)
    }

    /// Release 0.4 put a token that passed to another user in that user's part, and left it in the former user's too.
    /// The next registration mends that. From the level of 0.11 on, the owners also find it by themselves.
    @Test(arguments: [FeatureLevel.release010, .release011])
    func aTokenThat04HasLeftInTwoPartsIsFound(level: FeatureLevel) async throws {
        let crowd = try await startedCrowd(isSplit: true, of: "ann")
        defer { crowd.close() }
        for owner in crowd.node.owners { owner.featureLevel = level }
        await crowd.addTokens(of: "ann")
        let key = try #require(Key(app: StoryNode.app, kind: .activity, name: "match"))
        let split = try #require(crowd.node.owners.first?.split(of: key))
        for phone in Crowd.phones {
            let user = Array("bob\(phone)".utf8)
            let device = Array("ph\(phone)".utf8)
            let part = key.with(
                partitionShard: split.part(of: AudienceSplit.home(user: user[...], device: device[...])))
            let token = Destination(kind: .token, app: 0, address: Array(Crowd.updateToken(phone).utf8))
            let input = RegisterInput(origin: 0, key: part, destination: token, user: user, device: device)
            for member in crowd.node.members {
                guard let owner = member.core?.owner, owner.owns(owner.shard(of: part)) else { continue }
                member.inbox.results.append(.request(.forPart(.register(input))))
            }
        }
        let updated = await crowd.updated()
        #expect(Set(updated) == Set(Crowd.updateTokens))
        #expect((updated.count > Crowd.updateTokens.count) == (level == .release010))
        await crowd.addTokens(of: "bob")
        #expect(await crowd.updated() == Crowd.updateTokens)
        await crowd.postEach("activities/match/cards/end") { Crowd.name("bob", $0) }
        #expect(await crowd.takePushes(.end) == Crowd.updateTokens)
    }

    @Test(arguments: [false, true]) func erasureLeavesNothingOfAFormerGuest(isSplit: Bool) async throws {
        let crowd = try await startedCrowd(isSplit: isSplit, of: "")
        defer { crowd.close() }
        await crowd.addTokens(of: "")
        await crowd.addDevices(of: "bob", 0..<5)
        await crowd.postEach("users/erase", of: 0..<5) { #""user":"bob\#($0)""# }
        #expect(await crowd.updated() == [Crowd.updateToken(5)])
        await crowd.wait(Time.hour)
        #expect(storedPhones(of: crowd) == [5])
    }

    @Test(arguments: [false, true]) func erasureFindsAGuestAfterASignOutAndInStarts(isSplit: Bool) async throws {
        let crowd = try await Crowd(isSplit: isSplit)
        defer { crowd.close() }
        await crowd.addDevices(of: "")
        await crowd.publish("start", Crowd.attributes, query: "?device=ph0")
        try await crowd.start()
        await crowd.addDevices(of: "bob", 0..<5)
        await crowd.postEach("devices/remove", of: 2..<5) { Crowd.name("bob", $0) }
        await crowd.postEach("users/erase", of: 0..<5) { #""user":"bob\#($0)""# }
        // A sign-out names the guest until it expires.
        for _ in 0..<3 {
            await crowd.publish("update")
            await crowd.wait(5 * Time.hour)
        }
        #expect(storedPhones(of: crowd) == [5])
    }

    @Test(arguments: [false, true]) func anEndForAUserOutlastsTheSplit(isSplit: Bool) async throws {
        let crowd = try await Crowd(isSplit: isSplit)
        defer { crowd.close() }
        await crowd.addDevices(of: "ann", 0..<1, topic: "few")
        await crowd.publish("start", Crowd.attributes, query: "?topic=few")
        #expect(await crowd.post("activities/match/cards/end", #""user":"ann0""#).text.contains(#""devices":1"#))
        await crowd.addDevices(of: "bob", 10..<16)
        try await crowd.start()
        await crowd.addDevices(of: "", 1..<4, topic: "other")
        await crowd.restartEachNode()
        _ = await crowd.takePushes(.start)
        await crowd.updateDevices(1..<4) {
            #""user":"ann0","device":"ph\#($0)","add_topics":["red"],"start_token":"\#(Crowd.startToken($0))""#
        }
        #expect(await crowd.takePushes(.start).isEmpty)
        await crowd.post("activities/match/cards/restart", #""user":"ann0""#)
        #expect(await crowd.takePushes(.start) == (0..<4).map(Crowd.startToken))
    }

    /// The next to have the phone is another user, or the guest again.
    @Test(arguments: [false, true], ["bob", ""])
    func aSignOutTakesTheCardOfAGuestWhoHadUnfollowed(isSplit: Bool, next: String) async throws {
        let crowd = try await startedCrowd(isSplit: isSplit, of: "")
        defer { crowd.close() }
        await crowd.updateDevices { Crowd.name("", $0) + #","remove_topics":["red"]"# }
        await crowd.addDevices(of: "ann", topic: "other")
        await crowd.wait(10 * Time.minute)
        await crowd.postEach("devices/remove") { Crowd.name("ann", $0) + #","end":true"# }
        await crowd.addDevices(of: next)
        #expect(await crowd.takePushes(.start) == Crowd.phones.map(Crowd.startToken))
    }

    /// The phones whose device ID is in a row on any disk.
    private func storedPhones(of crowd: Crowd) -> [Int] {
        let rows = crowd.node.storedRows.map { $0.key + ($0.value ?? []) }
        return Crowd.phones.filter { phone in rows.contains { $0.contains(Array("ph\(phone)".utf8)) } }
    }
}
