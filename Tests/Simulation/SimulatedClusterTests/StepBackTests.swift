import Testing

@testable import CarillonSimulatedCluster

/// The exception to I15, on cards that have started on a channel with state 5.
@Suite struct StepBackTests {
    private var apple = AppleSide(seed: 1, equalTimestampsAreShown: true)
    private var now: Int64 = SimulatedClock.start
    private var channel: [UInt8] = []
    private var cards: [Int] = []

    private mutating func push(_ fields: String, state: Int, second: Int64, to address: [UInt8]) {
        let body = """
            {"aps":{\(fields),"timestamp":\(SimulatedClock.start / 1_000 + second),\
            "content-state":{"k":0,"i":1,"n":\(state)}}}
            """
        let connection = apple.open(manage: false, now: now)
        _ = apple.push(
            connection: connection, stream: 1, app: 0, channel: address == channel, ordinary: false, address: address,
            priority: 10, expiration: 0, body: Array(body.utf8), now: now)
        now += 1_000
        apple.advance(to: now)
    }

    private mutating func start(cards count: Int) throws {
        channel = apple.addForeignChannel(app: 0, isStored: true, now: now) ?? []
        let fields = """
            "event":"start","attributes-type":"Score","attributes":{},"alert":{"title":"Kick-off","body":"0:0"},\
            "input-push-channel":"\(String(decoding: channel, as: UTF8.self))"
            """
        for _ in 0..<count {
            let device = apple.addStartDevice(app: 0, attributesType: StartDevice.attributesType)
            push(fields, state: 5, second: 0, to: try #require(device).token)
        }
        cards = apple.takeStarted().map(\.activity)
        try #require(cards.count == count)
    }

    /// Returns how many steps back were excused, and how many are violations.
    private mutating func broadcast(state: Int, second: Int64) -> [Int] {
        push(#""event":"update""#, state: state, second: second, to: channel)
        var excused = 0
        while apple.wentBack > 0, apple.excusesStoredBroadcast(among: cards) { excused += 1 }
        return [excused, apple.wentBack]
    }

    @Test mutating func theBroadcastBeforeTheStartIsExcusedOnce() throws {
        try start(cards: 1)
        #expect(broadcast(state: 4, second: 0) == [1, 0])
        #expect(broadcast(state: 3, second: 0) == [0, 1])
    }

    @Test(arguments: [0, 1] as [Int64]) mutating func aLaterStepBackFails(second: Int64) throws {
        try start(cards: 1)
        #expect(broadcast(state: 6, second: 0) == [0, 0])
        #expect(broadcast(state: 5, second: second) == [0, 1])
    }

    @Test mutating func anOlderStateWithANewerTimestampFails() throws {
        try start(cards: 1)
        #expect(broadcast(state: 4, second: 1) == [0, 1])
    }

    @Test mutating func stepsBeyondTheCeilingFail() throws {
        try start(cards: AppleSide.excusedStepsMax + 1)
        #expect(broadcast(state: 4, second: 0) == [AppleSide.excusedStepsMax, 1])
    }
}
