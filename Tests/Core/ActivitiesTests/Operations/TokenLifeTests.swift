import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import CarillonTransfer
import LiveActivity
import Testing
import Wire

/// What APNs, the app and the producer say of one token at about the same time.
@Suite struct TokenLifeTests {
    private func gone(_ since: Int64) -> LaneReport.Outcome {
        .gone(status: 410, reason: "Unregistered", sinceMilliseconds: WallTime(milliseconds: since))
    }

    @Test func registeringAgainOutlivesAnOlderRefusal() {
        for restarts in [false, true] {
            var driver = CoreDriver()
            driver.register("t1")
            let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
            driver.wait(milliseconds: 5_000)
            driver.register("t1")
            if restarts {
                driver.restart()
                let again = (driver.effects.offers + driver.commit().offers)[0]
                driver.report(again.item, again.destinations[0], gone(CoreDriver.start + 2_000))
            } else {
                driver.report(item, destinations[0], gone(CoreDriver.start + 2_000))
            }
            #expect(driver.core.status.tokenCount == 1)
        }
    }

    @Test func endThatMeetsAnOlderRefusalGoesOnceMore() {
        var driver = CoreDriver()
        driver.register("t1")
        let end = driver.publishDurably(CoreDriver.event("e", .end)).offers[0]
        #expect(driver.report(end.item, end.destinations[0], gone(CoreDriver.start - 1)).outcomes.isEmpty)
        let again = driver.wait(milliseconds: 1_000).offers + driver.commit().offers
        #expect(again.map(\.item.event) == [.end] && again[0].item.sequence > end.item.sequence)
        // APNs says the same of what left after it: no third time, and the token stays.
        #expect(driver.report(again[0].item, end.destinations[0], gone(CoreDriver.start - 1)).outcomes == ["e failed"])
        #expect((driver.wait(milliseconds: 5_000) + driver.commit()).offers.isEmpty)
        #expect(driver.core.status.tokenCount == 1)
    }

    @Test func updateAndEndThatMeetOneOlderRefusalDoNotCountTwice() {
        var driver = CoreDriver()
        driver.register("t1")
        let update = driver.publishDurably(CoreDriver.event("a")).offers[0]
        driver.publishDurably(CoreDriver.event("e", .end))
        let end = driver.wait(milliseconds: 1_000).offers[0]
        // The lane clears what waits with the answer to what was under way.
        driver.report(update.item, update.destinations[0], gone(CoreDriver.start - 1))
        driver.report(end.item, end.destinations[0], gone(CoreDriver.start - 1))
        let again = driver.wait(milliseconds: 1_000).offers + driver.commit().offers
        #expect(again.map(\.item.event) == [.end])
    }

    @Test func startThatMeetsAnOlderRefusalGoesOnceMore() {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let first = driver.publishDurably(CoreDriver.start("s")).offers[0]
        let again = driver.report(first.item, phone, gone(CoreDriver.start - 1)).offers
        #expect(again.map(\.destinations) == [[phone]])
        driver.report(again[0].item, phone, gone(CoreDriver.start - 1))
        #expect((driver.wait(milliseconds: 5_000) + driver.commit()).offers.isEmpty)
        #expect(driver.starts() == ["phone refused"])
        // Registered again, it outlives answers from before.
        driver.wait(milliseconds: 5_000)
        driver.registerStart("phone", "s1")
        driver.publishDurably(CoreDriver.event("e", .end))
        let next = driver.publishDurably(CoreDriver.start("n")).offers
        driver.report(next[0].item, phone, gone(CoreDriver.start + 3_000))
        #expect(driver.core.status.deviceTokenCount == 1)
    }

    @Test func lateRepetitionDoesNotReplaceTheTokenOfTheNextInstance() {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("a"))
        driver.register("t1", device: "phone")
        driver.publishDurably(CoreDriver.event("e", .end))
        driver.wait(milliseconds: 2_000)
        driver.publishDurably(CoreDriver.event("n", instance: 2))
        driver.register("t2", device: "phone")
        #expect(driver.register("t1", device: "phone").refusals.isEmpty, "its end is still on its way")
        driver.wait(milliseconds: 70_000)
        let offers = driver.publishDurably(CoreDriver.event("m")).offers + driver.wait(milliseconds: 1_000).offers
        #expect(offers.filter { $0.item.eventName == "m" }.map(\.destinations) == [[CoreDriver.token("t2")]])
    }

    /// A device that joined at the second instance has a new token, or the one of the first instance registers late:
    /// nobody can tell, so both are sent to until APNs calls one dead.
    @Test func tokenThatMayBeOfTheInstanceBeforeReplacesNothing() {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("a"))
        driver.publishDurably(CoreDriver.event("e", .end))
        driver.wait(milliseconds: 2_000)
        driver.publishDurably(CoreDriver.event("n", instance: 2))
        driver.register("t2", device: "phone")
        #expect(driver.register("t3", device: "phone").refusals.isEmpty)
        driver.wait(milliseconds: 70_000)
        let offers = driver.publishDurably(CoreDriver.event("m")).offers + driver.wait(milliseconds: 1_000).offers
        #expect(Set(offers.flatMap(\.destinations)) == [CoreDriver.token("t2"), CoreDriver.token("t3")])
        driver.report(
            offers[0].item, CoreDriver.token("t2"), .gone(status: 410, reason: "Unregistered", sinceMilliseconds: nil))
        #expect(driver.core.status.tokenCount == 1)
    }

    /// The token of the instance before is known, so this one can only be the device's next.
    @Test func nextTokenOfADeviceReplacesTheOneBefore() {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("a"))
        driver.register("t1", device: "phone")
        driver.publishDurably(CoreDriver.event("e", .end))
        driver.wait(milliseconds: 2_000)
        driver.publishDurably(CoreDriver.event("n", instance: 2))
        driver.register("t2", device: "phone")
        #expect(driver.register("t3", device: "phone").refusals.isEmpty)
        driver.wait(milliseconds: 70_000)
        let offers = driver.publishDurably(CoreDriver.event("m")).offers + driver.wait(milliseconds: 1_000).offers
        #expect(offers.map(\.destinations) == [[CoreDriver.token("t3")]])
    }

    @Test func keyThatBeginsAgainAndAgainGoesOnTakingTokens() {
        var driver = CoreDriver()
        for instance: UInt32 in 1...20 {
            driver.publishDurably(CoreDriver.event("a\(instance)", instance: instance))
            #expect(driver.register("t\(instance)").refusals.isEmpty)
            driver.wait(milliseconds: 2_000)
            let now = driver.publishDurably(CoreDriver.event("e\(instance)", .end)).offers
            for end in now + driver.wait(milliseconds: 1_000).offers + driver.commit().offers {
                driver.report(end.item, end.destinations[0], .accepted)
            }
            driver.wait(milliseconds: 70_000)
        }
        #expect(driver.core.status.tokenCount == 8)
    }

    /// A phone shows these at once, and they cost its hourly budget little: there are two in an activity's life.
    @Test func startsAndEndsAndWhatIsImportantLeaveWithPriorityTen() {
        func priority(_ event: PublishInput) -> UInt8 { event.priority }
        #expect(priority(CoreDriver.event("a")) == 5)
        #expect(priority(CoreDriver.event("a", important: true)) == 10)
        #expect(priority(CoreDriver.event("a", .end)) == 10)
        #expect(priority(CoreDriver.start("a")) == 10)
        let asked = PublishInput(
            origin: 0, producer: [], app: 0, key: CoreDriver.activity(), eventID: [1], event: .end, priority: 5,
            payload: [], layout: CoreDriver.layout)
        #expect(priority(asked) == 5)
    }
}
