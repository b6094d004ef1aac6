import CarillonActivityTypes
import CarillonDelivery
import LiveActivity
import Testing
import Wire

/// The cards and notifications that `put` gives its audience.
@Suite struct PutAudienceTests {
    private let anna = Poller.anna
    private let go = Poller.alert("Go")
    private let topic = #""topics":["t"],"attributes_type":"T""#

    private func poller(followers: Int = 2, identifiesCards: Bool = true) throws -> Poller {
        let poller = try Poller(identifiesCards: identifiesCards)
        try poller.cluster.addFollowers(1..<followers + 1)
        return poller
    }

    @Test(arguments: [false, true]) func eachMemberGetsOneCardAndOneAlert(identifiesCards: Bool) throws {
        let poller = try poller(identifiesCards: identifiesCards)
        try poller.put(1, anna, go)
        #expect(poller.ack?.warnings.map(\.rule) == (identifiesCards ? [] : ["not-renewed"]))
        try poller.startCard(1, user: 1, identifiesCards ? #","generation":1"# : "")
        #expect(poller.pushes() == ["1 start 1 Go", "1 update 1"])
        poller.wait(seconds: 1_000)
        #expect(try poller.put(1, anna, go) == "unchanged" && poller.pushes() == [])
        #expect(try poller.put(1, #""users":["u2","u1"],"attributes_type":"T""#, go) == "updated")
        #expect(poller.pushes() == ["2 start 1 Go"])
        poller.wait(seconds: 100)
        #expect(try poller.put(1, anna, go) == "unchanged" && poller.ack?.put?.cards == 2)
    }

    @Test func aCallWithoutAnAlertStartsQuietly() throws {
        let poller = try poller()
        try poller.addNotificationToken(user: 3)
        try poller.put(1, #""users":["u1","u3"],"attributes_type":"T","fallback":true"#)
        #expect(poller.pushes() == ["1 start 1"])
    }

    @Test func aCardOnAChannelGetsTheAlertOnce() throws {
        let poller = try Poller()
        try poller.cluster.addFollowers(1..<2, osVersion: "18.2")
        try poller.put(1, topic, go)
        poller.wait(seconds: 15)
        #expect(poller.pushes().filter { $0.hasSuffix("Go") } == ["1 start 1 Go"])
    }

    @Test func aStartNeverRacesTheBroadcastOfItsAlert() throws {
        let poller = try Poller()
        try poller.cluster.addFollowers(1..<2, osVersion: "18.2")
        let newcomer = #""user":"u2","device":"d","os_version":"18.2","topics":["other"]"#
        try poller.cluster.ask(
            #""devices","action":"update""#, lines: [#"{\#(newcomer),"start_token":"bb100002"}"#])
        try poller.put(1, topic)
        poller.wait(seconds: 30)
        _ = poller.pushes()
        poller.node.answersBroadcasts = false
        try poller.put(2, #""topics":["t","other"],"attributes_type":"T""#, go)
        #expect(poller.pushes() == ["channel update 2 Go"])
        poller.wait(seconds: 10)
        let start = try #require(poller.node.pushes.first?.item.payload)
        #expect(String(decoding: start, as: UTF8.self).contains("input-push-token"))
        #expect(poller.pushes() == ["2 start 2 Go"])
    }

    @Test func aStartWaitsForTheUpdateThatHasItsAlert() throws {
        let poller = try poller()
        try poller.startCard(2, user: 2)
        let bodies = [#"{"state":{"n":1}}"#, #"{"state":{"n":2},\#(anna),\#(go)}"#]
        for body in bodies {
            _ = poller.node.submit(try poller.cluster.request(#""put","activity":"match""#, lines: [body]))
        }
        poller.wait(seconds: 3)
        #expect(poller.pushes() == ["2 update 1", "2 update 2 Go", "1 start 2 Go"])
    }

    @Test func theNextOwnerDoesNotRepeatTheAlertOfAStart() throws {
        let poller = try poller()
        try poller.put(1, anna, go)
        poller.node.lanesAreFull = true
        poller.node.move(poller.cluster.key)
        try poller.startCard(1, user: 1, #","generation":1"#)
        poller.node.lanesAreFull = false
        poller.wait(seconds: 3)
        #expect(poller.pushes() == ["1 start 1 Go", "1 update 1"])
    }

    @Test func aCardThatTheAppStartedCountsHoweverOld() throws {
        let poller = try poller()
        try poller.startCard()
        poller.wait(seconds: 4_000)
        try poller.put(1, anna, go)
        #expect(poller.pushes() == ["1 update 1 Go"])
    }

    @Test func aSwipedCardStaysAway() throws {
        let poller = try poller()
        try poller.put(1, anna)
        try poller.cluster.ask(#""unregister","activity":"match","user":"u1","device":"d","reason":"dismissed""#)
        _ = poller.pushes()
        poller.wait(seconds: 901)
        try poller.put(2, anna, go)
        #expect(poller.pushes() == [] && poller.ack?.put?.cards == 0 && poller.ack?.put?.isWatched == false)
    }

    @Test func aDeviceThatCameLateGetsAQuietStart() throws {
        let poller = try Poller()
        try poller.put(1, anna, go)
        #expect(poller.ack?.put?.cards == 0 && poller.ack?.put?.isWatched == true)
        poller.wait(seconds: 1_000)
        try poller.cluster.addFollowers(1..<2)
        #expect(try [poller.put(1, anna, go), poller.put(1, anna, go)] == ["refreshed", "unchanged"])
        #expect(poller.pushes() == ["1 start 1"])
    }

    @Test func aCardThatIsNotStaleIsRenewedByDefault() throws {
        let poller = try poller()
        try poller.put(1, anna, go, #""stale_after_s":0"#)
        try poller.startCard(1, user: 1, #","generation":1"#)
        poller.cluster.moveAll()
        _ = poller.pushes()
        poller.node.standStill(milliseconds: 26_900_000)
        #expect(poller.pushes() == [])
        poller.wait(seconds: 200)
        #expect(poller.pushes() == ["1 start 1"])
    }

    @Test func aNewRunReplacesTheCardsAndInheritsNobody() throws {
        let poller = try poller()
        try poller.put(1, anna, #""run":1"#)
        try poller.startCard(1, user: 1, #","generation":1"#)
        _ = poller.pushes()
        #expect(try poller.put(2, #""users":["u2"],"attributes_type":"U","run":2"#, go) == "opened")
        poller.wait(seconds: 3)
        #expect(poller.pushes() == ["1 end 1", "2 start 2 Go"])
    }

    @Test(arguments: [
        (#""users":["u1"]"#, "1 update 2 Go"), (#""users":["u2"]"#, "1 end 1, 2 notification Go"),
        (#""users":[],"attributes_type":"T""#, "1 end 1"),
    ])
    func aNewRunKeepsTheAppsCardsOnlyForTheSameUsers(audience: String, pushes: String) throws {
        let poller = try poller()
        for user in 1...2 { try poller.addNotificationToken(user: user) }
        try poller.startCard()
        try poller.put(1, #""users":["u1"],"fallback":true,"run":1"#)
        _ = poller.pushes()
        try poller.put(2, audience, #""fallback":true,"run":2"#, go)
        poller.wait(seconds: 3)
        #expect(poller.pushes().joined(separator: ", ") == pushes)
    }

    @Test func aRunKeepsItsAttributesAndTheirType() throws {
        let poller = try poller()
        try poller.put(1, anna, #""attributes":{"a":1}"#)
        #expect(try poller.put(1, anna, #""attributes":{"a":2}"#) == "unchanged")
        #expect(poller.ack?.warnings.map(\.rule) == ["attributes-changed"])
        #expect(try poller.put(1, #""users":["u1"],"attributes_type":"U""#) == "refused: bad-field")
    }

    @Test func aRefusedStartLeavesNoUpdate() throws {
        let poller = try poller()
        try poller.startCard(2, user: 2)
        let padding = String(repeating: "x", count: 3_900)
        #expect(try poller.put(1, anna, #""attributes":{"a":"\#(padding)"}"#) == "refused: too-large")
        #expect(poller.pushes() == [] && poller.node.newestEventID(of: poller.cluster.key) == nil)
    }

    @Test func aStartThatNobodyNeedsMayBeTooLarge() throws {
        let poller = try poller()
        let attributes = #""attributes":{"a":"\#(String(repeating: "x", count: 700))"}"#
        try poller.put(1, anna, attributes)
        try poller.startCard()
        _ = poller.pushes()
        let large =
            #""state":{"n":2,"t":"\#(String(repeating: "x", count: 2_800))"},\#(attributes),"#
            + #""alert":{"title":"Go","body":"\#(String(repeating: "x", count: 600))"}"#
        #expect(
            try poller.call("put", #"{\#(large),"users":["u1","u2"],"attributes_type":"T"}"#) == "refused: too-large")
        #expect(try poller.call("put", "{\(large),\(anna)}") == "updated")
        poller.wait(seconds: 2)
        #expect(poller.pushes().contains("1 update 2 Go"))
    }

    @Test(arguments: [(2_500, false), (2_700, true)]) func aStateIsMeasuredWithTheCardsAttributes(
        size: Int, warns: Bool
    ) throws {
        let poller = try poller()
        try poller.put(1, anna, #""attributes":{"a":"\#(String(repeating: "x", count: 1_500))"}"#)
        #expect(try poller.call("put", #"{"state":{"t":"\#(String(repeating: "x", count: size))"}}"#) == "updated")
        #expect(poller.ack?.warnings.contains { $0.rule == "content-state-too-large" } == warns)
    }

    @Test func aSplitActivityStartsEachFollowerOnce() throws {
        let poller = try poller(followers: 40)
        try poller.put(1, topic, go)
        #expect(poller.cluster.split != nil)
        #expect(
            poller.pushes().filter { !$0.hasPrefix("channel") }.sorted() == (1...40).map { "\($0) start 1 Go" }.sorted()
        )
        try poller.cluster.addTokens(1..<41)
        poller.cluster.moveAll()
        _ = poller.pushes()
        #expect(try poller.put(1, topic, go) == "unchanged" && poller.ack?.put?.cards == 40 && poller.pushes() == [])
        try poller.put(2, topic, go)
        try poller.end()
        #expect(
            poller.pushes().filter { !$0.hasPrefix("channel") }.sorted()
                == (1...40).flatMap { ["\($0) update 2", "\($0) end 2"] }.sorted())
    }

    @Test func aDeviceWithoutACardIsNotifiedOnce() throws {
        let poller = try poller()
        try poller.addNotificationToken(user: 3)
        let fields = #""users":["u3"],"attributes_type":"T","fallback":true"#
        for (state, alert) in [(1, "A"), (2, "A"), (3, "B")] { try poller.put(state, fields, Poller.alert(alert)) }
        #expect(poller.pushes() == ["3 notification A", "3 notification B"])
    }

    @Test(arguments: [false, true]) func usersWithoutATypeGetNotificationsAndNoCards(moves: Bool) throws {
        let poller = try poller()
        for user in 1...3 { try poller.addNotificationToken(user: user) }
        try poller.startCard()
        let fields = #""users":["u1","u2"],"fallback":true"#
        for state in 1...2 { try poller.put(state, fields, go) }
        #expect(poller.pushes().sorted() == ["1 update 1 Go", "1 update 2", "2 notification Go"])
        #expect(poller.ack?.warnings == [])
        poller.wait(seconds: 1_000)
        if moves { poller.cluster.moveAll() }
        try poller.end(Poller.alert("Done"), #""fallback":true"#)
        #expect(poller.pushes().sorted() == ["1 end 2 Done", "2 notification Done"])
    }

    @Test func usersWithoutATypeOrFallbackGetAWarning() throws {
        let poller = try poller()
        try poller.put(1, #""users":["u1"]"#)
        #expect(poller.ack?.warnings.map(\.rule) == ["no-attributes-type"] && poller.pushes() == [])
        poller.wait(seconds: 900)
        try poller.put(1, #""users":["u1"]"#)
        #expect(poller.ack?.put?.isWatched == false)
    }

    @Test func aPutTakesOverFromAPlainStart() throws {
        let poller = try poller()
        try poller.cluster.publish("start", #","user":"u1""#)
        try poller.startCard(1, user: 1, #","generation":1"#)
        try poller.put(2, anna, Poller.alert("a"))
        #expect(poller.pushes() == ["1 start 1 a", "1 update 2"] && poller.ack?.warnings == [])
    }

    @Test func aTypeWithoutAnAudienceGetsAWarning() throws {
        let poller = try poller()
        try poller.put(1, #""attributes_type":"T""#)
        #expect(poller.ack?.warnings.map(\.rule) == ["no-audience"] && poller.pushes() == [])
    }
}
