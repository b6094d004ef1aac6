import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

/// An alert that is published between a card's start and its update token.
@Suite struct LateAlertTests {
    private var stadium = Stadium(renewAfter: 0, fans: ["ann", "ben"].map { Stadium.fan($0, os: "17.2") })

    private static func call(_ state: Int, _ alert: String? = nil, users: String = #""ann""#, _ more: String = "")
        -> String
    {
        let text = alert.map { #","alert":{"title":"\#($0)","body":"b"}"# } ?? ""
        return #"{"state":{"n":\#(state)},"users":[\#(users)],"attributes_type":"Score"\#(text)\#(more)}"#
    }

    private var rings: [String] {
        stadium.arrived.filter { $0.destination.kind == .token && !$0.item.quiet && $0.item.layout.hasAlert }.map {
            push in "\(push.address) \(["Go", "Goal", "Red"].filter { push.has("\"\($0)\"") }.joined())"
        }
    }

    private mutating func register(_ user: String) {
        stadium.report(user, 1)
        stadium.run()
    }

    @Test(arguments: [false, true]) mutating func ringsOnceWithTheNewestState(isFollowed: Bool) throws {
        try stadium.put(Self.call(1, "Go"))
        try stadium.put(Self.call(2, "Goal"))
        if isFollowed { try stadium.put(Self.call(3)) }
        register("ann")
        let push = try #require(stadium.arrived.first { $0.destination.kind == .token })
        #expect(push.has(isFollowed ? #""n":3"# : #""n":2"#) && push.item.priority == 10)
        #expect(push.item.important)
        #expect(push.item.timestampSeconds > stadium.starts[0].item.timestampSeconds)
        try stadium.put(Self.call(4))
        stadium.crash()
        register("ann")
        #expect(rings == ["ann1 Goal"])
    }

    @Test mutating func theNewerAlertWins() throws {
        for (state, alert) in ["Go", "Goal", "Red"].enumerated() { try stadium.put(Self.call(state, alert)) }
        register("ann")
        #expect(rings == ["ann1 Red"])
    }

    @Test mutating func aStartsOwnAlertDoesNotRingAgain() throws {
        try stadium.put(Self.call(1, "Go"))
        try stadium.put(Self.call(2, "Goal", users: #""ann","ben""#))
        register("ann")
        register("ben")
        #expect(rings == ["ann1 Goal"])
    }

    @Test(arguments: ["old", "failover"]) mutating func staysSilent(because cause: String) throws {
        try stadium.put(Self.call(1, "Go"))
        try stadium.put(Self.call(2, "Goal"))
        if cause == "old" { stadium.wait(120_000) }
        if cause == "failover" {
            register("ann")
            stadium.arrived = []
            stadium.crash()
        }
        register("ann")
        #expect(rings.isEmpty)
    }

    @Test(arguments: [false, true]) mutating func withFallbackItRingsUnlessThatCouldBeSent(hasToken: Bool) throws {
        var ann = Stadium.fan("ann", os: "17.2")
        if hasToken { ann.tokens.append(DeviceUpdate.Token(Destination(kind: .ordinaryToken, app: 0, address: [97]))) }
        stadium = Stadium(renewAfter: 0, fans: [ann])
        try stadium.put(Self.call(1, "Go"))
        try stadium.put(Self.call(2, "Goal", #","fallback":true"#))
        register("ann")
        #expect(rings == (hasToken ? [] : ["ann1 Goal"]))
    }

    @Test mutating func anOfferThatWasGivenBackRingsLater() throws {
        try stadium.put(Self.call(1, "Go"))
        try stadium.put(Self.call(2, "Goal"))
        stadium.report("ann", 1)
        stadium.wait(1_500)
        #expect(stadium.inLanes.count == 1)
        stadium.respond(.stale)
        stadium.run()
        #expect(rings == ["ann1 Goal"])
    }

    @Test(arguments: [false, true]) mutating func ringsBeforeAnEndThatCameMeanwhile(isTheEndsOwn: Bool) throws {
        try stadium.put(Self.call(1, "Go"))
        if !isTheEndsOwn { try stadium.put(Self.call(2, "Goal")) }
        try stadium.put(isTheEndsOwn ? #"{"alert":{"title":"Goal","body":"b"}}"# : "{}", as: .end)
        register("ann")
        let end = try #require(stadium.arrived.first { $0.destination.kind == .token }).item
        #expect(end.event == .end && end.endAlert == .goesFirst)
        #expect(end.timestampSeconds - 1 > stadium.starts[0].item.timestampSeconds)
        register("ann")
        #expect(rings == ["ann1 Goal"])
    }

    @Test mutating func ringsOnTheRepeatOfALostStart() throws {
        try stadium.put(Self.call(1, "Go"))
        stadium.run(after: Stadium.hour)
        for _ in 0..<2 {
            stadium.listCards(of: "ann", [])
            stadium.run(after: 5_000)
        }
        try #require(stadium.cards == ["ann1", "ann2"])
        try stadium.put(Self.call(2, "Goal"))
        stadium.report("ann", 2)
        stadium.run()
        #expect(rings == ["ann2 Goal"])
    }

    @Test mutating func outlastsAFailoverWhileItIsTheNewestEvent() throws {
        try stadium.put(Self.call(1, "Go", users: #""ann","ben""#))
        register("ben")
        try stadium.put(Self.call(2, "Goal", users: #""ann","ben""#))
        stadium.crash()
        register("ann")
        #expect(rings == ["ben1 Goal", "ann1 Goal"])
    }
}
