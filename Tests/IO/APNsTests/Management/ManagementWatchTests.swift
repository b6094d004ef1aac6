import Codes
import LiveActivity
import Testing

@testable import CarillonAPNs

@Suite struct ManagementWatchTests {
    @Test func whatFailsIsKnownUntilItSucceedsOrNobodyWantsIt() {
        let watch = ManagementWatch()
        let unreachable = Fault(.apnsUnreachable, "no connection in time")
        watch.failed(.create(.none), unreachable, bootMilliseconds: 1_000)
        watch.failed(.create(.none), unreachable, bootMilliseconds: 61_000)
        let problem = watch.problem(bootMilliseconds: 62_000)
        #expect(problem?.milliseconds == 61_000 && problem?.reason == "no connection in time")
        #expect(watch.problem(bootMilliseconds: 361_001) == nil, "nobody has wanted a channel since")
        watch.succeeded()
        #expect(watch.problem(bootMilliseconds: 62_000) == nil)
    }

    @Test func aChannelThatAPNsRefusesSaysNothingOfTheOthers() {
        let watch = ManagementWatch()
        watch.failed(.delete(channelID: Array("AA==".utf8)), Fault(.apnsRefused, "BadChannelId"), bootMilliseconds: 0)
        #expect(watch.problem(bootMilliseconds: 0) == nil)
        watch.failed(.create(.none), Fault(.apnsRefused, "CannotCreateChannelConfig"), bootMilliseconds: 0)
        #expect(watch.problem(bootMilliseconds: 0) != nil)
    }
}
