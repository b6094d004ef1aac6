import Testing

@testable import Messaging

@Suite struct MeshBoundsTests {
    private let bounds = MeshBounds(waitingBytesMax: 100)

    private func load(_ descriptor: Int32, _ name: String?, _ waiting: Int = 0) -> ProducerPort.Load {
        ProducerPort.Load(
            connection: name.map { .init(number: UInt64(descriptor), userID: $0) }, descriptor: descriptor,
            acceptedAt: Int64(descriptor), waitingBytes: waiting)
    }

    private func cuts(_ loads: [ProducerPort.Load], knows: Set<String> = ["n1", "n2"]) -> [MeshBounds.Cut] {
        bounds.excess(loads) { knows.contains($0) ? $0 : nil }
    }

    @Test func whatOneNodeHasIsCountedTogetherAndTheWorstGoesFirst() {
        let loads = [load(1, "n1", 60), load(2, "n1", 70), load(3, "n2", 90)]
        #expect(cuts(loads) == [.init(descriptor: 2, name: "n1", excess: .waitingBytes)])
        #expect(cuts([load(1, "n1", 50), load(2, "n1", 50)]).isEmpty)
    }

    @Test func aCertificateThatIsGoneTakesItsConnectionsAlong() {
        #expect(cuts([load(1, "n3")]) == [.init(descriptor: 1, name: "n3", excess: .withdrawn)])
    }

    @Test func aNodeHasAFewConnections() {
        let many = (1...20).map { load($0, "n1") }
        #expect(cuts(many).map(\.descriptor) == Array(1...4) && cuts(many).allSatisfy { $0.excess == .connections })
        #expect(cuts((1...32).map { load($0, $0 > 16 ? "n1" : "n2") }).isEmpty)
    }

    /// New connections have not shown a key yet. A flood of them must not push out nodes that have just connected.
    @Test func strangersPushNobodyOut() {
        #expect(cuts((1...5_000).map { load($0, nil) }).isEmpty)
        #expect(cuts([load(1, nil, MeshBounds.unheardBytesMax + 1)]).count == 1)
    }
}
