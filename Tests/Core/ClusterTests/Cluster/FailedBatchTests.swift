import CarillonActivityTypes
import CarillonCluster
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonTransfer
import Testing
import Wire

/// A batch that the disk has refused is written again, and nothing of it counts until then.
@Suite struct FailedBatchTests {
    private let key = CoreDriver.channel()

    @Test func itsEventsAreRefusedAndItIsWrittenAgain() {
        var driver = NodeDriver()
        driver.makeChannel(key)
        driver.publish(CoreDriver.event("a", key))
        let batch = driver.uncommitted[0].batch
        driver.uncommitted = []
        let out = driver.send(.storeFailed(batch: batch, .failing))
        #expect(out.refusals == ["not-stored"] && out.notices.count == 1)
        #expect(driver.publish(CoreDriver.event("b", key)).refusals == ["not-stored"])
        #expect(driver.publish(CoreDriver.event("a", key)).refusals == ["not-stored"])
        #expect(driver.uncommitted.isEmpty)
        #expect(driver.wait(milliseconds: 1_000).offers.map(\.item.eventName) == ["a"])
        // The producer's repetition finds it stored.
        #expect(driver.publishDurably(CoreDriver.event("a", key)).acknowledgments.map(\.isRepeated) == [true])
    }

    @Test func nothingBehindItCountsAsStored() {
        var driver = NodeDriver()
        driver.publish(CoreDriver.event("a", CoreDriver.activity("1")))
        driver.publish(CoreDriver.event("b", CoreDriver.activity("2")))
        let batches = driver.uncommitted.map(\.batch)
        driver.uncommitted = []
        #expect(driver.send(.storeFailed(batch: batches[0], .failing)).refusals == ["not-stored", "not-stored"])
        #expect(driver.send(.stored(batch: batches[1])).isEmpty)
        driver.wait(milliseconds: 1_000)
        driver.restart()
        #expect(driver.core.owner.status.keyCount == 2)
    }
}
