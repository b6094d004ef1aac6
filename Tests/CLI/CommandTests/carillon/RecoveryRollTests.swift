import Codes
import Loops
import Testing

@testable import carillon

@Suite struct RecoveryRollTests {
    private let nodes = [
        RecoveryRoll.Entry(name: "n1", endpoint: "tcp://127.0.0.1:1"),
        RecoveryRoll.Entry(name: "n2", endpoint: "tcp://two.test:2"),
    ]

    @Test func everyAddressOfANodeIsAsked() throws {
        let roll = try RecoveryRoll(nodes, stopped: ["n2"], milliseconds: 60_000) { _ in ["::1", "127.0.0.2"] }
        #expect(roll.asked.map(\.endpoint) == ["tcp://127.0.0.1:1", "tcp://[::1]:2", "tcp://127.0.0.2:2"])
        #expect(roll.unasked.isEmpty)
    }

    @Test func anUnknownNameIsLeftToTheOperator() throws {
        let roll = try RecoveryRoll(nodes, stopped: [], milliseconds: 60_000) { _ in [] }
        #expect(roll.asked == [nodes[0]] && roll.unasked == ["n2"])
    }

    @Test func aFailedLookUpIsRefusedUntilTheNodeIsSaidToBeStopped() throws {
        let failing: @Sendable (String) throws(Fault) -> [String] = { (_) throws(Fault) in throw Fault(.resolveFailed) }
        let fault = #expect(throws: Fault.self) { try RecoveryRoll(nodes, stopped: [], lookUp: failing) }
        #expect(fault?.code == .resolveFailed && fault?.detail.hasSuffix("--stopped n2") == true)
        #expect(try RecoveryRoll(nodes, stopped: ["n2"], lookUp: failing).unasked == ["n2"])
    }

    @Test func onlyConfiguredNodesCanBeSaidToBeStopped() throws {
        #expect(try ClusterRecoverCommand.stoppedNodes("n2", among: ["n1", "n2"]) == ["n2"])
        let fault = #expect(throws: Fault.self) {
            try ClusterRecoverCommand.stoppedNodes("n2,n9", among: ["n1", "n2"])
        }
        #expect(fault?.place == "--stopped" && fault?.code.exit == .usage)
    }

    @Test func aLookUpThatHangsIsRefused() {
        let release = Wakeup()
        defer { release.signal() }
        #expect(throws: Fault.self) {
            try RecoveryRoll(nodes, stopped: [], milliseconds: 0) { _ in release.wait() ? [] : ["127.0.0.1"] }
        }
    }
}
