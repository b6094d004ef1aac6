import Loops
import Testing

@testable import Messaging

@Suite struct MeshLinkTests {
    /// Dialing anew ends the handshake that is under way, which takes 2.3 s where a round trip takes 0.5 s.
    @Test func aPeerThatIsHeardGetsLongerForEachHandshake() {
        let endpoint = Endpoint(host: "127.0.0.1", port: 1)
        let link = MeshLink(1, .data, endpoint, text: "", keys: [], bytesMax: 1, now: 0)
        let seconds = (Int64(1)...11).filter { link.check(now: $0 * 1_000, isHeard: true) != .nothing }
        #expect(seconds == [1, 3, 7, 11])
    }

    @Test func aPeerWithTwoKeysIsTriedWithBothAtASteadyPace() throws {
        let keys: [PublicKey] = try (0..<2).map { _ in try Certificate.generate(name: "n", role: .node).publicKey }
        let link = MeshLink(1, .data, known[0], text: "", keys: keys, bytesMax: 1, now: 0)
        let steps: [MeshLink.Step] = (Int64(1)...31).map { link.check(now: $0 * 1_500, isHeard: false) }
        #expect(keys.map { key in steps.count { $0 == .dial(.init(address: known[0], key: key)) } } == [15, 15])
    }

    private let known = ["127.0.0.2", "127.0.0.3"].map { Endpoint(host: $0, port: 1) }

    private func dial(_ address: Endpoint) -> MeshLink.Step { .dial(MeshLink.Way(address: address, key: nil)) }

    /// Returns a link that has tried both known addresses in vain, and has asked for its name again at 3 s.
    private func askingLink() -> MeshLink {
        let endpoint = Endpoint(host: "two.test", port: 1)
        let link = MeshLink(1, .data, endpoint, text: "", keys: [], bytesMax: 1, now: 0)
        #expect(link.start() == .ask)
        link.asked(now: 0)
        #expect(link.resolved(known, now: 0) == dial(known[0]))
        #expect(link.check(now: 1500, isHeard: false) == dial(known[1]))
        #expect(link.check(now: 3000, isHeard: false) == .ask)
        link.asked(now: 3000)
        return link
    }

    @Test func theAddressThatAPeerConnectsFromBeatsCachedDNS() {
        let moved = Endpoint(host: "127.0.0.9", port: 1)
        for cached in [known, []] {
            #expect(askingLink().resolved(cached, source: moved.host, now: 3000) == dial(moved))
        }
    }

    @Test func knownAddressesAreDialedWhenALookUpFails() {
        let link = askingLink()
        #expect(link.resolved([], now: 3000) == dial(known[0]))
        #expect(link.check(now: 4500, isHeard: false) == dial(known[1]))
        link.asked(now: 5000)
        #expect(link.resolved([], now: 5000) == .nothing, "no dial is due")
    }

    @Test func knownAddressesAreDialedWhileALookUpHangs() {
        let link = askingLink()
        #expect(link.check(now: 5999, isHeard: false) == .nothing)
        #expect(link.check(now: 6000, isHeard: false) == dial(known[0]))
        #expect(link.check(now: 7500, isHeard: false) == dial(known[1]))
        let fresh = Endpoint(host: "127.0.0.4", port: 1)
        #expect(link.resolved([fresh], now: 8000) == dial(fresh))
    }
}
