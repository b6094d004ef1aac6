import Codes
import Loops
import Messaging
import Testing

@testable import CarillonClient

@Suite struct NamedNodeTests {
    private let addresses: [Endpoint]
    private var node: NamedNode

    init() throws {
        addresses = try ["one", "two"].map { try #require(Endpoint(named: "tcp://\($0).test:1")) }
        node = NamedNode(try #require(Endpoint(named: "tcp://node.test:1")))
        node.resolved(.success(addresses))
    }

    @Test mutating func anAddressThatHasWorkedIsDialedAgainBeforeTheNext() {
        node.connected()
        node.isConnected = false
        node.leave(addresses[0])
        #expect(node.address == addresses[0])
        node.leave(addresses[0])
        #expect(node.address == addresses[1])
    }

    @Test mutating func addressesOutliveAFailedLookUpButNotTheirName() {
        node.resolved(.failure(Fault(.resolveFailed)))
        #expect(node.address == addresses[0])
        node.resolved(.success([]))
        #expect(node.address == nil && node.problem != nil)
    }
}
