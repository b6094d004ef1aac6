import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import LiveActivity
import Testing
import Wire

/// How a name goes on after its end, and what an event ID stands for.
@Suite struct BeginningTests {
    @Test(arguments: [CoreDriver.channel(), CoreDriver.activity()])
    func onlyAnEventThatSaysSoBeginsTheNextInstance(key: Key) {
        var driver = CoreDriver()
        if key.kind == .channel { driver.makeChannel(key) }
        func event(_ id: String) -> PublishInput {
            var event = CoreDriver.event(id, key)
            event.begins = true
            return event
        }
        // Where nothing has ended it says nothing.
        #expect(driver.publishDurably(event("a")).acknowledgments.map(\.instance) == [1])
        driver.wait(milliseconds: 2_000)
        #expect(driver.publishDurably(event("b")).acknowledgments.map(\.instance) == [1])
        driver.wait(milliseconds: 2_000)
        driver.publishDurably(CoreDriver.event("e", key, .end))
        driver.wait(milliseconds: 120_000)
        #expect(driver.publish(CoreDriver.event("late", key)).refusals == ["ended"])
        #expect(driver.publishDurably(event("next")).acknowledgments.map(\.instance) == [2])
        #expect(driver.publishDurably(event("next")).acknowledgments.map(\.isRepeated) == [true])
        driver.wait(milliseconds: 2_000)
        #expect(driver.publishDurably(CoreDriver.event("on", key)).acknowledgments.map(\.instance) == [2])
    }

    /// A backend that names its events alike in each instance.
    @Test func anInstanceMayUseTheIDsOfTheOneBefore() {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("kick-off"))
        driver.publishDurably(CoreDriver.event("goal"))
        driver.publishDurably(CoreDriver.event("end", .end))
        driver.wait(milliseconds: 2_000)
        // All may come again after a lost connection.
        var begins = CoreDriver.event("kick-off")
        begins.begins = true
        #expect(driver.publishDurably(begins).acknowledgments.map(\.isRepeated) == [true])
        let named = driver.publishDurably(CoreDriver.event("goal", instance: 2)).acknowledgments
        #expect(named.map(\.isRepeated) == [false] && named.map(\.instance) == [2])
        let again = driver.publishDurably(CoreDriver.event("goal", instance: 2)).acknowledgments
        #expect(again.map(\.isRepeated) == [true])
        driver.wait(milliseconds: 2_000)
        driver.publishDurably(CoreDriver.event("end", .end, instance: 2))
        driver.wait(milliseconds: 60_000)
        let next = driver.publishDurably(begins).acknowledgments
        #expect(next.map(\.isRepeated) == [false] && next.map(\.instance) == [3])
        #expect(driver.publishDurably(begins).acknowledgments.map(\.isRepeated) == [true])
    }

    /// Every match has a `goal-1`, and mostly with the same payload.
    @Test(arguments: [CoreDriver.channel(), CoreDriver.activity()])
    func theNextMatchHasGoalsOfItsOwn(key: Key) {
        for (pause, isRepeated) in [(Int64(20_000), true), (600_000, false)] {
            for restarts in [false, true] {
                var driver = CoreDriver()
                if key.kind == .channel { driver.makeChannel(key) }
                func publish(_ id: String, _ kind: EventKind = .update, begins: Bool = false) -> [Acknowledgment] {
                    var event = CoreDriver.event(id, key, kind)
                    event.begins = begins
                    driver.wait(milliseconds: 2_000)
                    return driver.publishDurably(event).acknowledgments
                }
                for id in ["kick-off", "goal-1"] { _ = publish(id) }
                _ = publish("full-time", .end)
                driver.wait(milliseconds: pause)
                #expect(publish("begin", begins: true).map(\.instance) == [2])
                // Soon after the end it is the last match that comes again: its answers were lost.
                #expect(publish("goal-1").map(\.isRepeated) == [isRepeated])
                if restarts {
                    driver.restart()
                    driver.commit()
                }
                driver.wait(milliseconds: 60_000)
                #expect(publish("goal-1").map(\.isRepeated) == [!isRepeated])
                #expect(publish("full-time", .end).map(\.instance) == [2])
            }
        }
    }

    @Test func anIDThatComesWithAnotherPayloadIsRefused() {
        var driver = CoreDriver()
        var event = CoreDriver.event("goal")
        event.payload = Array(#"{"aps":{"timestamp":100,"event":"update","content-state":{"home":1}}}"#.utf8)
        event.layout = PayloadLayout(stampOffset: 20, stampLength: 3, stampInsertion: .replace)
        #expect(driver.publishDurably(event).acknowledgments.count == 1)
        var renewed = event
        renewed.payload = Array(#"{"aps":{"timestamp":1000,"event":"update","content-state":{"home":1}}}"#.utf8)
        renewed.layout.stampLength = 4
        var other = event
        other.payload = Array(#"{"aps":{"timestamp":100,"event":"update","content-state":{"home":2}}}"#.utf8)
        for _ in 0..<2 {
            #expect(driver.publishDurably(renewed).acknowledgments.map(\.isRepeated) == [true])
            #expect(driver.publish(other).refusals == ["reused-id"])
            driver.restart()
            driver.commit()
        }
    }
}
