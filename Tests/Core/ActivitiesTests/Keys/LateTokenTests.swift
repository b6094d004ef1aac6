import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonOwner
import CarillonTransfer
import LiveActivity
import Testing
import Wire

/// A token that joins an instance after its end.
@Suite struct LateTokenTests {
    private func joinsEndedRun(_ token: String, _ driver: inout CoreDriver) -> Bool? {
        guard case .registered(_, _, _, let hasEnded, _, _)? = driver.register(token).replies.first else { return nil }
        return hasEnded
    }

    private func lateInstance(_ driver: CoreDriver) -> UInt32? {
        driver.core.inspector.keyRows(called: "order", now: driver.now).first?.lateTokenInstance
    }

    @Test func theResponseAndTheKeysRowSaySo() {
        var driver = CoreDriver()
        #expect(joinsEndedRun("first", &driver) == false)
        _ = driver.deliver(driver.publishDurably(CoreDriver.event("e", .end)), seconds: 2)
        #expect(joinsEndedRun("first", &driver) == true && lateInstance(driver) == nil)
        #expect(joinsEndedRun("late", &driver) == true && lateInstance(driver) == 1)
        _ = driver.deliver(driver.effects, seconds: 2)
        _ = driver.deliver(driver.publishDurably(CoreDriver.event("a", instance: 2)), seconds: 2)
        #expect(joinsEndedRun("next", &driver) == false && lateInstance(driver) == 1)
        _ = driver.deliver(driver.effects, seconds: 2)
        _ = driver.deliver(driver.publishDurably(CoreDriver.event("f", .end)), seconds: 2)
        driver.publishDurably(CoreDriver.event("b", instance: 3))
        #expect(lateInstance(driver) == nil)
    }

    @Test func aScheduledEndCountsOnceItIsDue() {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("a"))
        driver.publishDurably(CoreDriver.event("e", CoreDriver.activity(), .end, notBefore: CoreDriver.start + 60_000))
        #expect(joinsEndedRun("early", &driver) == false)
        driver.wait(milliseconds: 60_000)
        #expect(joinsEndedRun("late", &driver) == true)
    }
}
