import CarillonCoreFixtures
import CarillonEvents
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCards
@testable import CarillonDevices
@testable import CarillonKeys
@testable import CarillonOwner

/// The work for devices that follow many running topics, counted in topics looked at.
@Suite struct TopicCostTests {
    /// Returns the work for each pair of device and activity, and the most work of a turn.
    private func cost(devices: Int, topics count: Int) -> (perPair: Int, perTurn: Int) {
        var stadium = Stadium()
        let topics = (0..<count).map { "t\($0)" }
        for topic in topics {
            var start = Stadium.start(topics: [topic])
            start.key = CoreDriver.activity(topic)
            #expect(stadium.publish(start) == [])
        }
        var visited: Int { stadium.driver.core.registry.table.topicsVisited }
        let before = visited
        let fans = (0..<devices).map { Stadium.fan("u\($0)", os: "17.5", topics: topics) }
        stadium.driver.send(.devices(DeviceInput(origin: 1, .update(fans))))
        var most = visited - before
        for _ in 0..<400 {
            let earlier = visited
            stadium.driver.now = stadium.driver.now.advanced(byMilliseconds: 10)
            stadium.driver.send(.tick)
            most = max(most, visited - earlier)
            stadium.driver.commit()
        }
        for topic in [topics[0], topics[count - 1]] {
            let core = stadium.driver.core
            let started = core.events.keys.states[CoreDriver.activity(topic)].flatMap {
                core.cards.records[$0]?.ledger.count
            }
            #expect(started == devices)
        }
        return ((visited - before) / (devices * count), most)
    }

    @Test func costIsLinearInThePairsAndComesInShortTurns() {
        let (few, many) = (cost(devices: 60, topics: 20), cost(devices: 60, topics: 200))
        #expect(many.perPair <= 2 * few.perPair + 2, "\(few) \(many)")
        #expect(many.perTurn < 200_000, "\(many)")
    }

    /// Each reading of a profile is charged one topic for each listed card.
    @Test func aStartReadsEachDevicesCardsOnce() {
        let fans: [DeviceUpdate] = (0..<100).map { number in
            var fan = Stadium.fan("u\(number)")
            fan.cards = [ReportedCard(activity: Array("earlier".utf8), generation: 1, status: .dismissed)]
            return fan
        }
        var stadium = Stadium(renewAfter: 0, fans: fans)
        stadium.run()
        let before = stadium.driver.core.registry.table.topicsVisited
        stadium.publish(Stadium.start())
        stadium.run()
        #expect(stadium.started.count == fans.count)
        #expect(stadium.driver.core.registry.table.topicsVisited - before == fans.count)
    }
}
