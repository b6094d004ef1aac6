import CarillonCoreFixtures
import CarillonOwner
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCards

/// Lists of cards that reach the owners without being stored.
@Suite struct RoutineListTests {
    private var stadium = Stadium(renewAfter: 0, fans: [Stadium.fan("ann"), Stadium.fan("bob")])

    private func card(_ status: ReportedCard.Status?, generation: UInt16 = 1) -> ReportedCard {
        ReportedCard(activity: Array("order".utf8), generation: generation, status: status)
    }

    private func list(of user: String, _ cards: [ReportedCard]) -> CardList {
        CardList(device: Stadium.fan(user).name, cards: cards, reportedAt: stadium.driver.now.wall)
    }

    private mutating func store(_ cards: [ReportedCard], of user: String) {
        var update = DeviceUpdate(name: Stadium.fan(user).name)
        update.cards = cards
        stadium.add([update])
    }

    @Test mutating func onlyRunningCardsOfAKnownDeviceAreRoutine() {
        let core = stadium.driver.core
        #expect(!core.isRoutine(list(of: "ann", [card(.running)])))
        store([], of: "ann")
        #expect([card(.running), card(nil)].allSatisfy { core.isRoutine(list(of: "ann", [$0])) })
        let others = [[card(.dismissed)], [card(.running, generation: 0)], [card(nil), card(nil, generation: 2)]]
        #expect(!others.contains { core.isRoutine(list(of: "ann", $0)) })
        #expect(!core.isRoutine(list(of: "stranger", [card(.running)])))
        #expect(core.isRoutine(list(of: "ann", [])))
        store([card(.dismissed)], of: "ann")
        #expect(!core.isRoutine(list(of: "ann", [card(.running, generation: 2)])))
    }

    @Test mutating func aConfirmationWritesNothingAndAMissingCardIsRepeated() {
        stadium.deliver(Stadium.start())
        stadium.run()
        let disk = stadium.driver.disk
        stadium.driver.core.receive([list(of: "ann", [card(.running)])], now: stadium.driver.now)
        stadium.run(after: 20_000)
        #expect(stadium.driver.disk == disk)
        stadium.driver.core.receive([list(of: "bob", [])], now: stadium.driver.now)
        stadium.run()
        stadium.run(after: 20_000)
        #expect(stadium.cards == ["ann1", "bob1", "bob2"])
    }

    @Test mutating func aLateListDoesNotUndoAStoredDismissal() {
        stadium.deliver(Stadium.start())
        let late = list(of: "ann", [card(.running)])
        stadium.run()
        store([card(.dismissed)], of: "ann")
        stadium.driver.core.receive([late], now: stadium.driver.now)
        stadium.run()
        #expect(stadium.driver.starts().contains("iphone dismissed"))
    }
}
