import Testing
import Wire

@testable import CarillonNode

/// Telling a wrong address from a failed node or network.
struct AddressWatchTests {
    private var watch = AddressWatch()
    private let peer = Member(
        id: NodeID(high: 1, low: 2), incarnation: Incarnation(generation: 1, counter: 0), name: "n2",
        control: "tcp://b:1", data: "tcp://b:2")

    init() { for sequence in UInt32(1)...3 { watch.pinged(peer, sequence: sequence, now: 0) } }

    private mutating func receive(at now: Int64, isForUs: Bool = true, ack: UInt32? = nil, generation: UInt64 = 1) {
        let header = MeshHeader(cluster: .none, sender: peer.id, generation: generation)
        watch.noteReceived(header, isForUs: isForUs, ack: ack, now: now)
    }

    private func isReported(at now: Int64, isConnected: Bool = true) -> Bool {
        watch.misaddressedPeers(now: now) { _ in isConnected } == [peer]
    }

    @Test mutating func aPeerIsReportedOnlyWhileItIsHeard() {
        receive(at: 1_000)
        receive(at: 6_000, generation: 2)
        #expect(!isReported(at: 6_000))
        receive(at: 6_000, ack: 99)
        #expect(isReported(at: 6_000) && !isReported(at: 40_000))
    }

    @Test mutating func oneAnswerProvesTheAddress() {
        receive(at: 10, ack: 1)
        for sequence in UInt32(4)...9 { watch.pinged(peer, sequence: sequence, now: 20) }
        receive(at: 6_000)
        #expect(!isReported(at: 6_000))
    }

    @Test mutating func aNodeThatGetsNoRepliesSuspectsItself() {
        watch.sweep(isConnectedToSeed: false, now: 0) { _ in true }
        #expect(!watch.isOwnAddressWrong(now: 10_000))
        watch.sweep(isConnectedToSeed: true, now: 0) { _ in true }
        receive(at: 6_000, isForUs: false)
        #expect(!isReported(at: 6_000) && isReported(at: 6_000, isConnected: false))
        #expect(!watch.isOwnAddressWrong(now: 6_000) && watch.isOwnAddressWrong(now: 10_000))
        receive(at: 10_000)
        #expect(!watch.isOwnAddressWrong(now: 10_000))
    }
}
