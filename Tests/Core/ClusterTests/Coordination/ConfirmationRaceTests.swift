import CarillonCoreTypes
import Testing
import Wire

@testable import CarillonCoordination

/// An owner fails while the confirmation of its new replica set is still uncommitted.
@Suite struct ConfirmationRaceTests {
    @Test func theNextOwnerDoesNotWaitForDiscardedReplicas() throws {
        let owner = CoordinatorDriver.id(2)
        func unconfirmed(_ driver: CoordinatorDriver) -> Int? {
            driver.state.placement.entries.firstIndex { $0.owner == owner && !$0.former.isEmpty }
        }
        var driver = CoordinatorDriver.settled()
        driver.join(4)
        _ = driver.run(upTo: 20_000) { unconfirmed($0) != nil }
        let shard = UInt16(try #require(unconfirmed(driver)))
        driver.losesProposals = true
        driver.run(milliseconds: 250)
        driver.kill(owner)
        driver.run(milliseconds: 3000)
        driver.losesProposals = false
        let hasFailedOver = driver.run(upTo: 3000) { $0.state.placement[shard].owner != owner }
        let former = driver.state.placement[shard].former
        #expect(hasFailedOver && former.isEmpty)
    }
}
