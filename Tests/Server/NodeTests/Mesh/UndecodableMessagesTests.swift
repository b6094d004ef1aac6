import CarillonClockLiterals
import Codes
import Testing
import Wire

@testable import CarillonNode

@Suite struct UndecodableMessagesTests {
    @Test func eachSenderIsReportedForTenMinutesAfterItsLastMessage() {
        var messages = UndecodableMessages()
        let fault = WireFault(.malformed, "too short", field: "forward-event")
        messages.record(fault, from: "n3", now: 0)
        messages.record(fault, from: "n2", now: 0)
        messages.record(fault, from: "n2", now: 60_000)
        #expect(messages.recent(now: 599_999).map(\.sender) == ["n2", "n3"])
        #expect(messages.recent(now: 600_000).map { "\($0.sender) \($0.problem)" } == ["n2 forward-event: too short"])
        #expect(messages.recent(now: 660_000).isEmpty)
    }
}
