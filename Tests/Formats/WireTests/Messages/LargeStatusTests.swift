import Testing
import Wire

/// The status of a node with 1,000 busy apps exceeds 1 MiB.
@Suite struct LargeStatusTests {
    @Test func aLargeStatusIsDecodedAndFitsTheMesh() throws {
        let status: GatewayMessage = .nodeStatus(sequence: 1, document: Array(repeating: 32, count: 2 << 20))
        #expect(try GatewayMessage.decode(status.frames()).get().frames().last?.count == 2 << 20)
        #expect((2 << 20..<MeshFrame.bytesMax).contains(Forward.frameBytesMax))
    }
}
