import CarillonCluster
import CarillonCoreTypes
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonOwner

/// Bodies as the serializers of Go, PHP, Java and .NET write them.
@Suite struct PutSerializerTests {
    private let poller: Poller

    init() throws {
        poller = try Poller()
        try poller.startCard()
    }

    @Test(arguments: ["", "[]", "[ ]\n", "null", "\"\"", " \r\n", "{ }", "\u{FEFF}{}"])
    func anEmptyBodyEnds(body: String) throws {
        try poller.put(1)
        #expect(try poller.call("end", body) == "ended")
    }

    @Test(arguments: [
        #"{"title":"","body":""}"#, #"{"title":null,"body":null,"sound":null}"#, #"{"title":" ","sound":""}"#, "{}",
        "[]",
        #"{"title":{"loc-key":"","loc-args":[]},"loc-key":""}"#, #""""#, "false", "null",
    ])
    func anUnsetAlertIsAbsent(alert: String) throws {
        try poller.put(1, #""alert":\#(alert),"alert_id":"a""#)
        #expect(poller.ack?.warnings == [] && poller.node.pushes.map(\.item.layout.hasAlert) == [false])
        #expect(poller.node.pushes.map(\.item.priority) == ["{[".contains(alert.prefix(1)) ? 10 : 5])
        #expect(try poller.put(1, #""alert_id":"""#) == "unchanged")
        try poller.put(2, Poller.alert("Arrived"), #""alert_id":"a""#)
        #expect(poller.pushes() == ["1 update 1", "1 update 2 Arrived"])
    }

    @Test(arguments: ["put", "end"]) func onlyACompactStateCanBeTooLarge(command: String) throws {
        func body(_ count: Int) -> String {
            let text = String(repeating: #"\u0436"#, count: count)
            return #"{"state":{\#(String(repeating: " ", count: 5_000))"t": "\#(text) \"\/\n"}}"#
        }
        #expect(try poller.call(command, body(2_100)) == "refused: too-large")
        try poller.call(command, body(1_800))
        let payload = String(decoding: try #require(poller.node.pushes.last).item.payload, as: UTF8.self)
        #expect(payload.contains(#"{"t":"\#(String(repeating: "ж", count: 1_800)) \"/\n"}"#))
    }

    @Test(arguments: [
        (#"{"props":"{\"at\":1}"}"#, "at", true), (#"{"a":{"at":1}}"#, "at", true), (#"{"a":{"at":1}}"#, "a.at", true),
        (#"{"at":1,"a":{"at":1}}"#, "at", false), (#"{"a":"at"}"#, "at", false),
    ])
    func aNestedKeyCannotBeIgnored(state: String, key: String, warns: Bool) throws {
        try poller.call("put", #"{"state":\#(state),"ignore_changes":["\#(key)"]}"#)
        #expect(poller.warnings == (warns ? ["ignored-key-nested"] : []))
    }

    @Test(arguments: [false, true]) func aTokenNeedsItsDeviceIfThePhoneCanBeStarted(canBeStarted: Bool) throws {
        if canBeStarted { try poller.cluster.addFollowers(2..<3) }
        let expected = canBeStarted ? ["token-without-device"] : []
        try poller.cluster.ask(#""register","activity":"match","token":"\#(SplitCluster.token(2))","user":"u2""#)
        let registered: Registered? =
            if case .registered(let response) = poller.node.lastResponse { response } else { nil }
        #expect(registered?.warnings.map(\.rule) == expected)
        try poller.put(1, #""users":["u2"],"attributes_type":"T""#)
        #expect(poller.warnings.filter { $0 != "no-devices" } == expected)
    }

    private static let spellings = [
        #"{"title":"Hello"}"#, #"{"title":"Hello","sound":null}"#, #"{"body":"","sound":"","title":"Hello"}"#,
        #"{"title":"Hello","body":{"loc-key":"","loc-args":[]}}"#,
    ]

    @Test(arguments: [false, true]) func anAlertInAnotherSpellingIsTheSame(isInTimeline: Bool) throws {
        let origin = poller.node.wallMilliseconds
        let results = try (Self.spellings.prefix(3) + Self.spellings.prefix(3)).map { spelling in
            poller.wait(seconds: 61)
            let alert = #""alert":\#(spelling)"#
            return try poller.put(1, isInTimeline ? #""timeline":[\#(poller.entry(900, from: origin, alert))]"# : alert)
        }
        #expect(results == ["opened"] + Array(repeating: "unchanged", count: 5))
        #expect(poller.pushes() == [isInTimeline ? "1 update 1" : "1 update 1 Hello"])
    }

    @Test func onlyUnsetFieldsAreLeftOutOfTheHash() {
        let others = [#"{"title":"Hello","sound":"a"}"#, #"{"loc-args":["","a"]}"#, #"{"loc-args":["a",""]}"#]
        let hashes = (Self.spellings + others).map { AlertHash(of: Array($0.utf8)) }
        #expect(hashes.prefix(4).allSatisfy { $0.shown == hashes[0].written })
        #expect(Set(hashes.map(\.shown)).count == 4)
    }
}
