import CarillonActivityTypes
import CarillonCoreFixtures
import Testing
import Wire

@testable import CarillonChannels

/// The lists of an app's names and of a name's former channels.
@Suite struct ChannelListTests {
    @Test(arguments: ["a", "c", "e"]) func removingAnAbsentNameChangesNothing(absent: String) {
        var names = ChannelNames()
        for name in ["d", "b"] { names.insert(CoreDriver.channel(name)) }
        names.remove(CoreDriver.channel(absent))
        #expect(names.keys(after: [], limit: .max).map(\.name) == ["b", "d"])
    }

    @Test func aFormerChannelThatIsAddedAgainEvictsNoOther() {
        var formers = FormerChannels()
        for id: UInt8 in [1, 2, 3] { formers.add([id], isServed: true) }
        formers.add([3], isServed: false)
        #expect(formers.channels.map(\.id) == [[1], [2], [3]])
        #expect(formers.served.map(\.id) == [[1], [2]])
    }
}
