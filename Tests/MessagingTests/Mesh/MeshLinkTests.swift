import Testing

@testable import Messaging

@Suite struct MeshLinkTests {
    /// Dialling anew ends the handshake that is under way, which takes 2.3 s where a round trip takes 0.5 s.
    @Test func aPeerThatIsHeardGetsLongerForEachHandshake() {
        let endpoint = MeshEndpoint(host: "127.0.0.1", port: 1)
        let link = MeshLink(1, .data, endpoint, text: "", keys: [], bytesMax: 1, now: 0)
        let seconds = (Int64(1)...11).filter { link.look(now: $0 * 1_000, isHeard: true) != .nothing }
        #expect(seconds == [1, 3, 7, 11])
    }
}
