import CarillonCoreFixtures
import CarillonDelivery
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes

/// What Carillon adds by default gives way to a payload that fits without it.
@Suite struct LargePayloadTests {
    /// Only Bob's app lists its cards.
    private func make() -> Stadium {
        let fans: [DeviceUpdate] = ["ann", "bob"].map { Stadium.fan($0, os: "17.2") }
        var stadium = Stadium(renewAfter: 0, staleAfter: 3_600, fans: fans)
        stadium.listCards(of: "bob", [])
        return stadium
    }

    /// The event with a payload of this size, to which its timestamp adds 23 bytes.
    private func padded(_ event: PublishInput, to size: Int) -> PublishInput {
        var event = event
        let padding = String(repeating: "x", count: size - event.payload.count - 7)
        event.payload.insert(contentsOf: #","p":"\#(padding)""#.utf8, at: event.payload.count - 1)
        return event
    }

    @Test func aStartGoesWithoutItsLabelOnlyToDevicesThatListNoCards() {
        var stadium = make()
        #expect(stadium.publish(padded(Stadium.start("b", user: "bob"), to: 3_990)) == ["too-large"])
        #expect(stadium.publish(padded(Stadium.start(), to: 3_990)).isEmpty)
        stadium.run()
        #expect(stadium.cards == ["ann0"] && stadium.starts.allSatisfy { $0.staleDate != nil })
        stadium.reportToken(of: "ann")
        stadium.deliver(Stadium.event("1"))
        #expect(stadium.receivers(of: "state-1") == ["tann"] && stadium.started == ["ann"])
    }

    @Test func everyStartThatFitsAloneIsDelivered() {
        for size in stride(from: 4_025, to: 3_860, by: -9) {
            var stadium = make()
            #expect(stadium.publish(padded(Stadium.start(), to: size)).isEmpty, "\(size)")
            stadium.run()
            #expect(stadium.started.contains("ann"), "\(size)")
            #expect(stadium.starts.allSatisfy { $0.item.payload.count + 23 <= 4_096 }, "\(size)")
            #expect(stadium.starts.allSatisfy { $0.address == "ann" || $0.generation == 1 }, "\(size)")
        }
    }

    @Test func anUpdateLosesOnlyADefaultDate() {
        var stadium = make()
        stadium.reportToken(of: "ann")
        var update: PublishInput = padded(Stadium.event("own"), to: 4_073)
        update.lifecycle.staleAfterSeconds = 60
        #expect(stadium.publish(update) == ["too-large"])
        for size in [4_073, 4_049] { stadium.deliver(padded(Stadium.event("\(size)"), to: size)) }
        #expect(stadium.arrived.map { $0.staleDate != nil } == [false, true])
    }
}
