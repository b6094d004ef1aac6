import Codes
import Testing
import Wire

@testable import CarillonCluster

/// What callers hear when no node can write.
@Suite struct FullDiskTests {
    @Test(arguments: [["n1"], ["n1", "n2", "n3"]]) func theRefusalNamesTheDisk(names: [String]) throws {
        var net = NodeNet(names, placedOnly: [0, Shard.registry])
        try #require(net.until(60_000) { net in names.allSatisfy(net.maySend) })
        net.advance(5_000)
        for name in names { net.sick[name] = .full }
        net.advance(60_000)
        let faults = names.compactMap { name -> Fault? in
            if case .nowhere(let fault) = net.nodes[name]!.core.route(shard: 0, now: net.now) { fault } else { nil }
        }
        #expect(!faults.isEmpty && faults.allSatisfy { $0.code == .notStored && $0.detail.hasSuffix("disk is full") })
    }
}
