import CarillonActivityTypes
import CarillonCluster
import CarillonCoreFixtures
import CarillonDelivery
import LiveActivity
import Testing
import Wire

/// The extremes of every number from outside at three nodes: what one took is copied, taken over and served again.
@Suite struct ExtremeNodesTests {
    @Test func everyExtremeIsTakenOver() throws {
        var net = NodeNet(["n1", "n2", "n3"])
        #expect(net.until(30_000) { $0.isWhole })
        // All numbers at once: what each does alone is seen at one node (`ExtremeTests`).
        let lives = ExtremeLife.all.suffix(12)
        let names = lives.indices.map { number in
            (
                activity: Key(app: "cricket", kind: .activity, name: "order/\(number)")!,
                channel: Key(app: "cricket", kind: .channel, name: "match/\(number)")!
            )
        }
        var origin: UInt64 = 0
        let coordinator = try #require(net.up.first { net.nodes[$0]!.core.routeCoordinator() == .here })
        for name in names {
            origin += 1
            net.give(coordinator, .channel(.create(origin: origin, app: 0, key: name.channel, policy: .mostRecent)))
        }
        for (chapter, victim) in ["n1", nil, "n2", nil, nil].enumerated() {
            for (life, name) in zip(lives, names) {
                for input in life.chapters(name.activity, channel: name.channel)[chapter] {
                    origin += 1
                    let owner = try #require(net.owner(of: name.activity))
                    net.give(owner, .request(input.asked(by: origin)))
                }
            }
            net.advance(1_100)
            guard let victim else { continue }
            net.kill(victim)
            #expect(net.until(30_000) { $0.isWhole }, "\(net.notices.suffix(30))")
            net.start(victim)
            #expect(net.until(30_000) { $0.isWhole }, "\(net.notices.suffix(30))")
        }
        let isAcknowledged = net.replies.values.contains { if case .acknowledged = $0 { true } else { false } }
        #expect(isAcknowledged && !net.offers.isEmpty)
    }
}
