import Testing
import Wire

@testable import CarillonSimulatedCluster

@Suite struct MembershipChecksTests {
    @Test(arguments: [false, true]) func onlyAStartFromABackupMayRepeatAGeneration(isFromBackup: Bool) {
        let id = NodeID(high: 0, low: 1)
        let member = Member(id: id, incarnation: Incarnation(generation: 7), name: "n1", control: "c", data: "d")
        var checks = MembershipChecks()
        #expect(checks.started(member, isFromBackup: isFromBackup) == nil)
        checks.speaks(MeshHeader(cluster: id, sender: id, generation: 7, target: id, targetGeneration: 7))
        #expect((checks.started(member, isFromBackup: isFromBackup) == nil) == isFromBackup)
    }
}
