import CoreFixtures
import Testing
import Wire

@testable import ActivityTypes
@testable import Cluster
@testable import Owner
@testable import Rows

/// The cluster has a channel of an app that this node does not know.
@Suite struct UnknownAppTests {
    @Test func channelsOfAnUnknownAppAreCounted() {
        var driver = NodeDriver()
        driver.makeChannel()
        driver.core.owner.context.appIndex = [:]
        driver.core.run?.channels.showChannel(Array(CoreDriver.channel().nameBytes), now: driver.now)
        #expect(driver.core.owner.loader.appsWithoutSettings(now: driver.now).map(\.channels) == [1])
    }
}
