import CarillonActivityTypes
import CarillonClockLiterals
import CarillonCluster
import CarillonGateway
import CarillonPrimitives
import Testing

@Suite struct StartGateTests {
    @Test func aNodeThatCannotJoinReadsRequestsAfterThreeSeconds() {
        let core = NodeCore(
            settings: NodeCoreSettings(core: OwnerSettings(apps: ["shop"]), clusterName: "test", voters: ["n2"]),
            description: NodeDescription(name: "n1", control: "", data: "", producers: ""), random: 1)
        var gate = StartGate(startedAtMilliseconds: 1_000)
        let times: [Int64] = [1_000, 4_000, 4_001]
        let opens = times.map { gate.opens(core, now: Moment(wallMilliseconds: 0, bootMilliseconds: $0)) }
        #expect(opens == [false, false, true] && gate.isOpen)
    }
}
