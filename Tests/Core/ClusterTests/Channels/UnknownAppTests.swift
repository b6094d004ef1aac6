import CarillonCoreFixtures
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster
@testable import CarillonOwner
@testable import CarillonRows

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
