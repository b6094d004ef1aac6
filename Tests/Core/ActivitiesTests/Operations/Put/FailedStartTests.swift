import CarillonDelivery
import Testing

/// When a poller's unchanged calls try a failed start again.
@Suite struct FailedStartTests {
    private let call = #"{"state":{},"users":["ann"],"attributes_type":"Score"}"#

    @Test func theFirstRetryWaitsFiveMinutesFromTheStart() throws {
        var stadium = Stadium()
        stadium.add([Stadium.fan("ann")])
        try stadium.put(call, runs: false)
        stadium.wait(1_000)
        try #require(stadium.inLanes.map(\.address) == ["ann"])
        stadium.respond(.failed(status: 400, reason: "BadRequest"))
        stadium.run(after: 240_000)
        #expect(try stadium.put(call) == "unchanged")
        #expect(stadium.started.isEmpty)
        stadium.run(after: 60_000)
        #expect(try stadium.put(call) == "refreshed")
        #expect(stadium.started == ["ann"])
    }
}
