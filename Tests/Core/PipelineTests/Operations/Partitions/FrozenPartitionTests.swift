import CarillonActivityTypes
import Testing
import Wire

/// The ack of a split activity counts the frozen cards of all its parts.
@Suite struct FrozenPartitionTests {
    private let cluster: SplitCluster

    init() throws { cluster = try SplitCluster { $0.startTokenWaitMilliseconds = 5_000 } }

    private func warnings(of command: String, _ body: String) throws -> [String] {
        try cluster.ask(#""\#(command)","activity":"match""#, lines: [body])
        guard case .ack(let ack) = cluster.node.lastResponse else { return ["refused"] }
        return ack.warnings.filter { $0.rule == "cards-not-reached" }.map(\.text)
    }

    @Test func theCountIsTheSumAlsoAfterAFailoverAndAtTheEnd() throws {
        let body: String = #"{"state":{},"run":1,"topics":["t"],"attributes_type":"T"}"#
        try cluster.addFollowers(0..<40)
        #expect(try warnings(of: "put", body).isEmpty && cluster.split != nil)
        for _ in 0..<2 {
            cluster.wait(milliseconds: 20_000)
            #expect(try warnings(of: "put", body).first?.hasPrefix("40 cards of this activity no longer") == true)
            cluster.moveAll()
        }
        #expect(try warnings(of: "end", #"{"run":1}"#).first?.contains("and missed the end") == true)
    }
}
