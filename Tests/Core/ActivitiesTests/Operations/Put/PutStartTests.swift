import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonPrimitives
import Codes
import LiveActivity
import Testing

/// The cards that repeated calls of `put` start, and their attributes.
@Suite struct PutStartTests {
    private var stadium = Stadium()

    init() { stadium.add([Stadium.fan("ann")]) }

    private var warnsOfAttributes: Bool {
        for case .put(let response) in stadium.effects.replies.reversed() {
            return response.warnings.contains { $0.code == .attributesChanged }
        }
        return false
    }

    private static func call(run: String = "a", type: String = "Score", seat: Int = 1) -> String {
        #"{"state":{},"run":"\#(run)","users":["ann","ben"],"#
            + #""attributes_type":"\#(type)","attributes":{"seat":\#(seat)}}"#
    }

    @Test(arguments: [false, true]) mutating func everyCallWithChangedAttributesGetsAWarning(crashes: Bool) throws {
        for seat in [1, 2, 2, 1] {
            try stadium.put(Self.call(seat: seat))
            #expect(warnsOfAttributes == (seat == 2))
            if crashes { stadium.crash() }
        }
        #expect(stadium.started == ["ann"])
    }

    @Test mutating func theFirstCallThatStartsCardsSetsTheAttributes() throws {
        #expect(try stadium.put(#"{"state":{}}"#) == "opened")
        for seat in [1, 2] {
            try stadium.put(Self.call(seat: seat))
            #expect(warnsOfAttributes == (seat == 2))
        }
        #expect(try stadium.put(#"{"state":{"n":1}}"#) == "updated")
        #expect(!warnsOfAttributes)
    }

    @Test mutating func noCardJoinsAChannelWhileAFormerOwnersAlertMayArrive() throws {
        stadium.add([Stadium.fan("ben", topics: ["blue"])])
        try stadium.put(#"{"state":{"n":1},"topics":["blue"],"attributes_type":"Score"}"#)
        stadium.arrived = []
        let call = #"{"state":{},"topics":["red"],"attributes_type":"Score","alert":{"title":"Go","body":"b"}}"#
        try stadium.put(call, runs: false)
        for _ in 0..<20 { stadium.wait(100) }
        try #require(stadium.inLanes.contains { $0.destination.kind == .channel && !$0.item.quiet })
        stadium.crash()
        stadium.run()
        #expect(stadium.started.isEmpty)
        stadium.run(after: 7_000)
        #expect(stadium.started == ["ann"] && stadium.starts.allSatisfy { $0.has("input-push-channel") })
    }

    @Test(arguments: [
        (#"{"title":"Go"}"#, #"{"title":"Go","body":"\u0020"}"#),
        (#"{"body":"Go"}"#, #"{"body":"Go","title":"\u0020"}"#),
        (#"{"title":"Go","body":""}"#, #"{"title":"Go","body":""}"#),
    ])
    mutating func aStartsAlertIsCompleted(given: String, sent: String) throws {
        try stadium.put(#"{"state":{},"users":["ann"],"attributes_type":"Score","alert":\#(given)}"#)
        #expect(stadium.starts.map { $0.has(sent) } == [true])
        #expect(AlertCompletion.original(ofAlert: Array(sent.utf8)) == Array(given.utf8))
    }

    @Test func anAlertIsCompletedOnlyIfItFits() throws {
        func start(padding: Int) throws -> Stadium.Push {
            var fresh = Stadium()
            fresh.add([Stadium.fan("ann")])
            let state = #"{"s":"\#(String(repeating: "x", count: padding))"}"#
            try fresh.put(#"{"state":\#(state),"users":["ann"],"attributes_type":"Score","alert":{"title":"Go"}}"#)
            return try #require(fresh.starts.first)
        }
        let small = try start(padding: 0).item
        let size = small.layout.renderedBytes(
            payloadBytes: small.payload.count, stampSeconds: 1_800_000_000, quiet: false)
        let room = RequestKind.start.payloadBytesMax - size
        let (fitting, full) = (try start(padding: room), try start(padding: room + 1))
        #expect(fitting.has(#""alert":{"title":"Go","body":"\u0020"}"#) && full.has(#""alert":{"title":"Go"}"#))
    }

    @Test func androidAndFallbacksGetTheAlertAsGiven() throws {
        var settings = OwnerSettings(apps: ["shop"])
        settings.cardPolicies[0] = CardPolicy(renewAfterMilliseconds: 0)
        (settings.androidApps, settings.firebaseProjects) = ([0], [0: "first"])
        var mixed = Stadium(driver: CoreDriver(settings: settings))
        var (android, old) = (Stadium.fan("droid"), Stadium.fan("old", os: "16.4"))
        android.tokens = [DeviceUpdate.Token(CoreDriver.startToken("@token-of-the-droid:0"))]
        old.tokens = [DeviceUpdate.Token(Destination(kind: .ordinaryToken, app: 0, address: [97]))]
        mixed.add([Stadium.fan("ann"), android, old])
        try mixed.put(
            #"{"state":{},"users":["ann","droid","old"],"attributes_type":"Score","alert":{"title":"Go"},"#
                + #""fallback":true}"#)
        #expect(mixed.arrived.filter { $0.has(#"\u0020"#) }.map(\.address) == ["ann"])
        #expect(mixed.arrived.contains { $0.destination.provider == .fcm && $0.has("Go") })
        #expect(mixed.arrived.contains { $0.destination.kind == .ordinaryToken && $0.has("Go") })
    }

    @Test mutating func anEventsAlertStaysAsItIs() {
        var start = Stadium.start("s", user: "ann")
        start.payload = Array(String(decoding: start.payload, as: UTF8.self).replacing(#","body":"b""#, with: "").utf8)
        stadium.deliver(start)
        #expect(stadium.starts.map { $0.has(#""alert":{"title":"Go"}"#) } == [true])
    }

    @Test mutating func onlyANewRunChangesTheAttributesType() throws {
        try stadium.put(Self.call())
        #expect(try stadium.put(Self.call(type: "Ride")) == "bad-field")
        #expect(try stadium.put(Self.call(run: "b", type: "Ride", seat: 2)) == "opened")
        #expect(!warnsOfAttributes)
    }

    @Test mutating func aDeviceThatMissedTheStartGetsItsCardFromTheNextCall() throws {
        try stadium.put(Self.call())
        stadium.run(after: stadium.driver.settings.lateStartMilliseconds + 60_000)
        stadium.add([Stadium.fan("ben")])
        stadium.run()
        #expect(stadium.started == ["ann"])
        #expect(try stadium.put(Self.call()) == "refreshed")
        #expect(stadium.started == ["ann", "ben"])
    }

    @Test(arguments: [false, true]) mutating func aCardWhoseRecordIsLostIsNotStartedTwice(isRestored: Bool) throws {
        try stadium.put(Self.call())
        let backup: [CoreDriver.Row: [UInt8]] = stadium.driver.disk
        stadium.add([Stadium.fan("ben")])
        stadium.run()
        #expect(stadium.started == ["ann", "ben"])
        stadium.driver.disk = backup
        stadium.driver.recover(afterMilliseconds: 60_000, isRestored: isRestored)
        stadium.add([Stadium.fan("ben")])
        #expect(try stadium.put(Self.call()) == "updated")
        stadium.run(after: 300_000)
        #expect(try stadium.put(Self.call()) == "unchanged")
        #expect(stadium.started == ["ann", "ben"])
    }

    @Test(arguments: [0, 500, 4_000] as [Int64], ["blue", "red"])
    mutating func theNextRunsOpeningAlertTravelsOnlyInItsStart(pause: Int64, firstTopic: String) throws {
        stadium.add([Stadium.fan("ben", topics: ["blue"])])
        try stadium.put(#"{"state":{},"run":"a","topics":["\#(firstTopic)"],"attributes_type":"Score"}"#)
        stadium.wait(pause)
        stadium.arrived = []
        try stadium.put(
            #"{"state":{},"run":"b","topics":["red"],"attributes_type":"Score","alert":{"title":"Kick","body":"b"}}"#)
        for _ in 0..<3 { stadium.run(after: 5_000) }
        #expect(stadium.arrived.filter { $0.has("Kick") && !$0.item.quiet }.map(\.address) == ["ann"])
    }
}
