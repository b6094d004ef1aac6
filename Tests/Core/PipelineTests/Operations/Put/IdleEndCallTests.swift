import CarillonActivityTypes
import CarillonDelivery
import LiveActivity
import Testing
import Wire

/// The built-in idle time on a whole node: with partitions, with `put`, and in acks.
@Suite struct IdleEndCallTests {
    private func cluster(idleSeconds: Int32) throws -> SplitCluster {
        try SplitCluster {
            $0.lifecycles[0] = LifecycleOptions(endAfterIdleSeconds: idleSeconds)
            $0.appsWithBuiltInIdleTime = [0]
        }
    }

    @Test func aNewCardInAPartitionRestartsTheIdleTime() throws {
        let cluster = try cluster(idleSeconds: 20)
        try cluster.addTokens(0..<20)
        try cluster.addTokens(20..<40)
        try cluster.publish("update")
        #expect(cluster.split != nil)
        cluster.wait(milliseconds: 12_000)
        try cluster.addTokens(40..<41)
        cluster.wait(milliseconds: 17_000)
        #expect(cluster.takePushes(.end).isEmpty)
        cluster.wait(milliseconds: 6_000)
        #expect(cluster.takePushes(.end).count == 41)
    }

    @Test(arguments: [false, true]) func anUpdateResumesTheRunOfPutUnlessItsBackendHasEndedIt(isEnded: Bool) throws {
        let cluster = try cluster(idleSeconds: 5)
        func call(_ command: String) throws -> String {
            try cluster.ask(#""\#(command)","activity":"match""#, lines: [#"{"run":"r","state":{"n":0}}"#])
        }
        #expect(try call("put") == "ack")
        cluster.wait(milliseconds: 8_000)
        if isEnded { #expect(try call("end") == "ack") }
        #expect(try (cluster.publish("update") == "ack") == !isEnded)
        if case .ack(let ack) = cluster.node.lastResponse {
            #expect(ack.notes.contains { $0.rule == "reopened-after-idle-end" })
            #expect(try call("put") == "ack")
        }
    }
}
