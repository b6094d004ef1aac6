import CarillonCluster
import CarillonMembership
import Testing
import Wire

/// Two processes that are one node: a clone of its disk was started.
@Suite struct ClonedNodeTests {
    private func whole() -> NodeNet {
        var net = NodeNet(["n1", "n2", "n3"], markMilliseconds: 1_000)
        let isWhole = net.until(60_000) { $0.isWhole }
        #expect(isWhole)
        return net
    }

    @Test func theOneThatRunsGoesOnAndTheOtherWaits() {
        var net = whole()
        let id = net.nodes["n2"]!.core.identity?.id
        net.clone("n2", at: "copy")
        for _ in 0..<100 {
            net.advance(100)
            #expect(net.isWhole && net.maySend("n2") && !net.maySend("copy"))
        }
        for name in ["n1", "n3"] {
            let duplicates = net.nodes[name]!.core.duplicates
            #expect(duplicates.map(\.member.control) == [NodeNet.control("copy")])
            #expect(duplicates.map(\.control) == [NodeNet.control("n2")])
        }
        let told = net.nodes["copy"]!.core.refusal(now: net.now)?.reason
        #expect(told == .running)
        net.kill("copy")
        net.advance(10_000)
        let left = net.nodes["n1"]!.core.duplicates.count
        #expect(left == 0 && net.isWhole && net.begunAnew == 0)
        #expect(net.nodes["n2"]!.core.identity?.id == id)
    }

    /// Only the original, which kept running, knows which data the copy lacks.
    @Test func aCopyThatHadToWaitIsNeverTrusted() {
        var net = whole()
        net.clone("n2", at: "copy")
        net.advance(5_000)
        net.kill("n2")
        net.kill("copy")
        net.start("copy")
        #expect(net.until(60_000) { $0.begunAnew == 1 && $0.isWhole })
    }

    @Test func aCopyFollowsAMemberThatHasRestartedMeanwhile() {
        var net = whole()
        net.clone("n2", at: "copy")
        net.advance(5_000)
        net.start("n2")
        net.advance(40_000)
        #expect(net.begunAnew == 0 && net.maySend("n2") && !net.maySend("copy"))
        net.kill("n2")
        #expect(net.until(90_000) { $0.maySend("copy") })
    }

    /// The original's machine was paused, and the copy was started because the original did not answer.
    @Test func whoWasAwayGivesWayToItsCopy() {
        var net = whole()
        net.freeze("n2", true)
        net.clone("n2", at: "copy")
        #expect(net.until(60_000) { $0.isWhole && $0.maySend("copy") })
        net.freeze("n2", false)
        net.advance(20_000)
        #expect(net.isWhole && net.maySend("copy") && !net.maySend("n2"))
        let seen = net.nodes["n1"]!.core.duplicates.map(\.member.control)
        #expect(seen == [NodeNet.control("n2")])
        net.kill("copy")
        #expect(net.until(90_000) { $0.isWhole && $0.maySend("n2") }, "it is let in again by itself")
    }

    /// They know nobody, and the copy is the later run.
    @Test func nodesThatStartAnewDoNotTakeTheCopyForTheMember() {
        var net = whole()
        net.clone("n2", at: "copy")
        net.advance(3_000)
        net.isolate("n2")
        for name in ["n1", "n3"] { net.start(name) }
        net.advance(1_500)
        net.cut = []
        #expect(net.until(20_000) { $0.nodes["n1"]!.core.duplicates.count == 1 && $0.maySend("n2") })
        #expect(net.begunAnew == 0 && !net.maySend("copy"))
    }
}
