import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCards

/// States of priority 5 on a phone with several cards. Ann has two, and Bob has one.
@Suite struct PriorityRepeatTests {
    private func stadium(perHour: Int? = nil, isFrequent: Bool = true) -> Stadium {
        var (settings, admission) = (OwnerSettings(apps: ["shop"]), AdmissionSettings())
        settings.cardPolicies[0] = CardPolicy(renewAfterMilliseconds: 0)
        admission.priority10PerHour = perHour
        var stadium = Stadium(driver: CoreDriver(settings: settings, admission: admission))
        var (ann, bob) = (Stadium.fan("ann"), Stadium.fan("bob"))
        (ann.cards, bob.cards) = (cards(.running, .running), cards(.running, .ended))
        ann.traits.frequentUpdates = isFrequent
        stadium.add([ann, bob])
        stadium.run(after: 60_000)
        for user in ["ann", "bob"] { stadium.reportToken(of: user) }
        return stadium
    }

    private func cards(_ statuses: ReportedCard.Status...) -> [ReportedCard] {
        zip(["order", "other"], statuses).map { ReportedCard(activity: Array($0.utf8), generation: 1, status: $1) }
    }

    private func update(_ id: String, priority: UInt8 = 5) -> PublishInput {
        var event = Stadium.event(id)
        event.priority = priority
        return event
    }

    private func priorities(_ stadium: Stadium, _ user: String, of text: String = "state-") -> [UInt8] {
        stadium.arrived.filter { $0.address == "t" + user && $0.has(text) }.map(\.item.priority)
    }

    @Test func onlyTheNewestStateIsRepeatedOnceAndOnlyToAPhoneWithSeveralCards() throws {
        var stadium = stadium()
        for id in ["1", "2"] { stadium.deliver(update(id)) }
        for pause in [15_000, 60_000, Stadium.hour] { stadium.run(after: pause) }
        #expect(priorities(stadium, "ann") == [5, 5, 10] && priorities(stadium, "bob") == [5, 5])
        let last = try #require(stadium.arrived.last)
        #expect(last.has("state-2") && last.item.quiet && !last.item.offer.counts)
        #expect(last.item.timestampSeconds > stadium.arrived[2].item.timestampSeconds)
        #expect(stadium.effects.receipts.map(\.tally.accepted) == [2, 2])
    }

    @Test func aLaterEventOfPriorityTenNeedsNoRepeat() {
        var stadium = stadium()
        stadium.deliver(update("1"))
        stadium.deliver(update("2", priority: 10))
        stadium.run(after: 60_000)
        #expect(priorities(stadium, "ann") == [5, 10])
    }

    @Test func aRepeatThatComesBackKeepsItsPriorityAndTheNextEventItsReceipt() {
        var stadium = stadium()
        stadium.deliver(update("1"))
        stadium.wait(10_000)
        #expect(stadium.inLanes.count == 1)
        stadium.respond(.overloaded)
        stadium.run()
        stadium.publish(update("2"))
        stadium.wait(1_000)
        stadium.respond(.overloaded)
        stadium.run()
        #expect(priorities(stadium, "ann") == [5, 10, 5])
        #expect(stadium.effects.receipts.map(\.tally.accepted) == [2, 2])
    }

    @Test func aBusyActivityNeedsFewRepeats() {
        var stadium = stadium()
        for number in 0..<180 {
            stadium.publish(update("\(number)"))
            for _ in 0..<2 {
                stadium.respond()
                stadium.wait(10_000)
            }
        }
        #expect((20...27).contains(priorities(stadium, "ann").count { $0 == 10 }))
        stadium.run(after: 300_000)
        #expect(priorities(stadium, "ann", of: "state-179") == [5, 10])
    }

    @Test(arguments: [true, false]) func repeatsStayWithinTheAllowanceAndWaitForTheNextHour(isFrequent: Bool) {
        var stadium = stadium(perHour: isFrequent ? 2 : 8, isFrequent: isFrequent)
        for (id, priority) in [("1", 5), ("2", 10), ("3", 10)] as [(String, UInt8)] {
            stadium.deliver(update(id, priority: priority))
            stadium.run(after: 60_000)
        }
        #expect(priorities(stadium, "ann") == [5, 10, 10, 5] && priorities(stadium, "bob") == [5, 10, 10])
        stadium.run(after: Stadium.hour)
        #expect(priorities(stadium, "ann", of: "state-3") == [5, 10])
    }

    @Test func aNewOwnerSendsTheRepeat() {
        var stadium = stadium()
        stadium.deliver(update("1"))
        stadium.crash()
        stadium.run()
        stadium.run(after: 15_000)
        #expect(priorities(stadium, "ann").last == 10 && !priorities(stadium, "bob").contains(10))
    }

    @Test func aListThatReachesOrLeavesSeveralCardsIsStored() {
        var stadium = stadium()
        var bob = DeviceUpdate(name: Stadium.fan("bob").name)
        bob.cards = cards(.running)
        stadium.add([bob])
        let routine: [Bool] = ["ann", "bob"].flatMap { user in
            [cards(.running), cards(.running, .running)].map {
                stadium.driver.core.isRoutine(CardList(device: Stadium.fan(user).name, cards: $0, reportedAt: 1))
            }
        }
        #expect(routine == [false, true, true, false])
    }
}
