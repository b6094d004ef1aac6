import CarillonActivityTypes
import CarillonDelivery
import LiveActivity
import Testing
import Wire

/// A `put` with an alert that its `end` follows before any start has left.
@Suite struct ShortJobTests {
    private let poller: Poller

    /// User 1 has only a start token, 2 also a token for notifications, and 3 lists its cards.
    init() throws {
        poller = try Poller()
        try poller.cluster.addFollowers(1..<4, osVersion: "18.2")
        try poller.addNotificationToken(user: 2)
        try poller.cluster.ask(#""devices","action":"update""#, lines: [#"{"user":"u3","device":"d","cards":[]}"#])
    }

    private static let audiences = [#""users":["u1","u2","u3"]"#, #""topics":["t"]"#]

    @discardableResult private func runJob(_ fields: String, end: String = "", next: Bool = false) throws -> [String] {
        let put = #"{"run":"a","state":{"n":1},"attributes_type":"T",\#(fields)}"#
        let calls = [("put", put), ("end", #"{"run":"a","state":{"n":2}\#(end)}"#)]
        let requests = try (calls + (next ? [("put", #"{"run":"b","state":{"n":3}}"#)] : [])).enumerated().map {
            try poller.cluster.request(#""\#($1.0)","activity":"match""#, lines: [$1.1], sequence: $0 + 1)
        }
        let responses = poller.node.submit(together: requests)
        poller.wait(seconds: 4)
        return (responses + poller.node.responses()).filter { $0.hasPrefix("1/3") }
    }

    @Test(arguments: audiences) func theAlertGoesAsItsFallback(audience: String) throws {
        try runJob(#"\#(audience),"fallback":true,\#(Poller.alert("Done"))"#)
        #expect(poller.pushes().sorted() == ["2 notification Done", "3 start 1 Done"])
        poller.cluster.moveAll()
        #expect(poller.pushes() == [])
    }

    @Test(arguments: audiences, [false, true])
    func withoutFallbackOnlyAPhoneThatCanEndItsCardGetsOne(audience: String, moves: Bool) throws {
        try runJob("\(audience),\(Poller.alert("Done"))")
        let start = try #require(poller.node.pushes.first?.item)
        #expect(start.expirationSeconds <= poller.node.wallMilliseconds / 1_000 + 120)
        #expect(poller.pushes() == ["3 start 1 Done"])
        if moves { poller.cluster.moveAll() }
        try poller.startCard(3, user: 3, #","instance":1,"generation":1"#)
        let end = try #require(poller.node.pushes.first?.item)
        #expect(poller.pushes() == ["3 end 2"] && end.timestampSeconds > start.timestampSeconds)
    }

    @Test func aJobWithoutAnAlertStartsNobody() throws {
        try runJob(Self.audiences[0])
        #expect(poller.pushes() == [])
    }

    @Test func theEndsOwnNotificationIsTheOnlyOne() throws {
        let end = #","fallback":true,\#(Poller.alert("Last"))"#
        try runJob(#"\#(Self.audiences[0]),"fallback":true,\#(Poller.alert("Done"))"#, end: end)
        #expect(poller.pushes() == ["2 notification Last"])
    }

    @Test func aPhoneThatCanEndItsCardGetsOneForTheEndsAlert() throws {
        try poller.addNotificationToken(user: 3)
        try runJob(#""users":["u2","u3"],"fallback":true,\#(Poller.alert("Done"))"#, end: ",\(Poller.alert("Last"))")
        #expect(poller.pushes().sorted() == ["2 notification Done", "3 start 1 Done"])
        try poller.startCard(3, user: 3, #","instance":1,"generation":1"#)
        poller.wait(seconds: 3)
        #expect(poller.pushes().count { $0.hasSuffix("Last") } == 1)
    }

    @Test(arguments: [false, true]) func aLaterAlertWithFallbackTakesThePlaceOfTheUnsentOne(ends: Bool) throws {
        let calls = [
            ("put", #"{"state":{"n":1},"attributes_type":"T","users":["u2"],\#(Poller.alert("First"))}"#),
            ("put", #"{"state":{"n":2},"fallback":true,\#(Poller.alert("Next"))}"#), ("end", "{}"),
        ]
        let requests = try calls.prefix(ends ? 3 : 2).enumerated().map {
            try poller.cluster.request(#""\#($1.0)","activity":"match""#, lines: [$1.1], sequence: $0 + 1)
        }
        _ = poller.node.submit(together: requests)
        poller.wait(seconds: 4)
        #expect(poller.pushes() == [ends ? "2 notification Next" : "2 start 2 Next"])
    }

    @Test func theNextRunWaitsForTheNotification() throws {
        let responses = try runJob(#""users":["u2"],"fallback":true,\#(Poller.alert("Done"))"#, next: true)
        #expect(responses == ["1/3 overloaded"] && poller.pushes() == ["2 notification Done"])
        #expect(try poller.put(3, #""run":"b""#) == "opened")
    }

    @Test func aJobOfAPauseAlertsNobody() throws {
        try poller.pause()
        try runJob(#"\#(Self.audiences[0]),"fallback":true,\#(Poller.alert("Done"))"#)
        try poller.resume()
        #expect(poller.pushes() == [])
    }
}
