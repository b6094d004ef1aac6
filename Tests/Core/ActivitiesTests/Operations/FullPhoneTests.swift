import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCards

/// A phone that lists five running cards. The activity under test is `order`.
@Suite struct FullPhoneTests {
    private var stadium = Stadium()

    private mutating func open(os: String = "17.5", renewAfter age: Int64 = 0) {
        var fan = Stadium.fan("ann", os: os)
        fan.tokens.append(DeviceUpdate.Token(Destination(kind: .ordinaryToken, app: 0, address: Array("ann".utf8))))
        stadium = Stadium(renewAfter: age, fans: [fan])
    }

    private func cards(_ count: Int, _ status: ReportedCard.Status? = .running) -> [ReportedCard] {
        (0..<count).map { ReportedCard(activity: Array("match\($0)".utf8), generation: 1, status: status) }
    }

    private func order(_ generation: UInt16, _ status: ReportedCard.Status = .running) -> [ReportedCard] {
        [ReportedCard(activity: Array("order".utf8), generation: generation, status: status)]
    }

    private mutating func list(_ cards: [ReportedCard]) {
        var update = DeviceUpdate(name: Stadium.fan("ann").name)
        update.cards = cards
        stadium.add([update])
        stadium.run()
    }

    private mutating func startMatches(_ count: Int) {
        for number in 0..<count { stadium.deliver(event(Stadium.start(), of: "match\(number)")) }
    }

    private func event(_ event: PublishInput, of name: String) -> PublishInput {
        var event = event
        event.key = CoreDriver.activity(name)
        return event
    }

    private func withFallback(_ event: PublishInput) -> PublishInput {
        var event = event
        if event.audience == nil { event.payload.insert(contentsOf: #""alert":{"title":"t"},"#.utf8, at: 8) }
        (event.layout.alertOffset, event.layout.alertLength) = (8, 22)
        if event.audience == nil { event.wantsFallback = true } else { event.audience?.fallback = true }
        return event
    }

    private var fallbacks: Int { stadium.arrived.count { $0.destination.kind == .ordinaryToken } }
    private var orders: [Stadium.Push] { stadium.starts.filter { $0.has(#""activity":"order""#) } }

    private mutating func shown() -> ActivityResponse? {
        for case .reply(_, .activity(let shown)) in stadium.send(.showActivity(origin: 1, key: CoreDriver.activity())) {
            return shown
        }
        return nil
    }

    private mutating func reason() -> CardReason? { shown()?.starts.first?.card }

    private func isRoutine(_ cards: [ReportedCard]) -> Bool {
        stadium.driver.core.isRoutine(CardList(device: Stadium.fan("ann").name, cards: cards, reportedAt: 1))
    }

    @Test mutating func aCardThatRingsAndThenMakesRoomForItsSuccessorGetsNoFallback() {
        open()
        stadium.deliver(Stadium.start())
        stadium.report("ann", 1)
        list(cards(4) + order(1))
        // This delays the search for devices without a card, but not the alert.
        stadium.driver.core.knowsDevices = false
        stadium.publish(withFallback(Stadium.event("goal")))
        stadium.wait(1)
        stadium.respond()
        stadium.driver.core.knowsDevices = true
        stadium.send(
            .cards(
                CardInput(origin: 1, .restart, key: CoreDriver.activity(), instance: nil, name: Stadium.fan("ann").name)
            ))
        stadium.run()
        #expect(stadium.arrived.contains { $0.destination.kind == .token && $0.has(#""title":"t""#) && !$0.item.quiet })
        #expect(stadium.arrived.contains { $0.item.event == .end })
        #expect(fallbacks == 0)
    }

    @Test mutating func reachingAndLeavingFiveIsStored() {
        open()
        list(cards(3))
        #expect(isRoutine(cards(4)) && !isRoutine(cards(5)))
        list(cards(5))
        #expect(!isRoutine(cards(4)) && !isRoutine(cards(5)))
    }

    @Test mutating func sevenMatchesCostSevenStartsAndTheEighthFallsBack() {
        open(os: "18.2")
        startMatches(7)
        for _ in 0..<4 {
            list(cards(5))
            stadium.run(after: 20_000)
        }
        stadium.deliver(withFallback(Stadium.start()))
        #expect(stadium.starts.count == 7)
        #expect(fallbacks == 1)
        #expect(reason() == .phoneFull)
        #expect(shown()?.funnel?.failed == ["phone-full": 1])
        for name in ["match0", "match6", "order"] { stadium.deliver(event(withFallback(Stadium.event("1")), of: name)) }
        #expect(fallbacks == 3)
    }

    @Test mutating func theWaitingCardStartsQuietlyWhenAListShowsRoom() {
        open()
        list(cards(5))
        stadium.deliver(withFallback(Stadium.start("s", user: "ann")))
        list(cards(5))
        stadium.crash()
        stadium.run(after: 60_000)
        #expect(orders.isEmpty && fallbacks == 1)
        list(cards(4))
        #expect(orders.isEmpty)
        stadium.run(after: 3_000)
        #expect(orders.map(\.isSilentStart) == [true] && fallbacks == 1)
    }

    @Test mutating func theFallbacksOfWaitingCardsLeaveTheHourlyLimitToTheirStarts() {
        open()
        list(cards(5))
        for number in 0..<8 {
            stadium.deliver(event(withFallback(Stadium.start("s", user: "ann")), of: "waiting\(number)"))
        }
        list([])
        stadium.run(after: 6_000)
        #expect(fallbacks == 8 && stadium.starts.count == 8)
    }

    @Test(arguments: [false, true]) mutating func anEndMakesRoomWithoutAReport(wasDropped: Bool) {
        open()
        startMatches(5)
        if wasDropped { stadium.deliver(Stadium.start()) }
        list(cards(5))
        if !wasDropped { stadium.deliver(Stadium.start()) }
        stadium.run(after: Stadium.hour)
        let before = orders.count
        #expect(before == (wasDropped ? 1 : 0) && reason() == .phoneFull)
        stadium.deliver(event(Stadium.event("end", .end), of: "match2"))
        stadium.run(after: Stadium.hour / 60)
        #expect(orders.count == before + 1 && stadium.starts.count == before + 6)
    }

    @Test mutating func theAlertsOfADroppedStartAreHeardOnce() {
        open()
        stadium.deliver(withFallback(Stadium.start()))
        list(cards(5))
        stadium.run(after: 10_000)
        #expect(fallbacks == 1)
        stadium.deliver(withFallback(Stadium.event("goal")))
        list(cards(4))
        stadium.run(after: 5_000)
        stadium.report("ann", 2)
        stadium.run()
        #expect(fallbacks == 2 && orders.map(\.isSilentStart) == [false, true])
        #expect(stadium.arrived.filter { $0.destination.kind == .token }.allSatisfy { $0.item.quiet })
    }

    @Test(arguments: [false, true]) mutating func aCardThatTheAppStartedMakesRoom(isOnChannel: Bool) {
        open()
        if isOnChannel { stadium.driver.makeChannel(CoreDriver.channel("order")) } else { stadium.report("ann", 0) }
        stadium.run(after: 2 * Stadium.hour)
        list(cards(4) + order(0))
        stadium.deliver(event(Stadium.start(), of: "next"))
        #expect(stadium.starts.isEmpty)
        if isOnChannel { stadium.deliver(CoreDriver.event("end", CoreDriver.channel("order"), .end)) }
        stadium.run(after: isOnChannel ? 0 : 6 * Stadium.hour)
        #expect(stadium.starts.count == 1)
    }

    @Test mutating func aCardThatIsEndedForTheDeviceMakesRoom() {
        open()
        stadium.deliver(Stadium.start())
        stadium.report("ann", 1)
        list(cards(4) + order(1))
        stadium.deliver(event(Stadium.start(), of: "next"))
        #expect(stadium.starts.count == 1)
        stadium.send(.cards(CardInput(origin: 1, .end, key: CoreDriver.activity(), name: Stadium.fan("ann").name)))
        stadium.run()
        stadium.run(after: 5_000)
        #expect(stadium.starts.count == 2)
    }

    @Test(arguments: [false, true]) mutating func aCardStopsCountingAfterEightHours(isKnown: Bool) {
        open()
        if isKnown { startMatches(1) }
        stadium.run(after: 2 * Stadium.hour)
        list(cards(5))
        stadium.deliver(Stadium.start())
        stadium.run(after: (isKnown ? 6 : 8) * Stadium.hour - 60_000)
        #expect(orders.isEmpty)
        stadium.run(after: 180_000)
        // The known card's renewal has waited for the place too.
        #expect(orders.count == 1 && stadium.starts.count == (isKnown ? 3 : 1))
    }

    @Test(arguments: [nil, ReportedCard.Status.ended]) mutating func onlyRunningCardsCount(other: ReportedCard.Status?)
    {
        open()
        list(cards(4) + [ReportedCard(activity: Array("old".utf8), generation: 1, status: other)])
        stadium.deliver(Stadium.start())
        #expect(orders.count == 1)
    }

    @Test mutating func aTokenCardWorksUntilItsTimeLimit() {
        open(renewAfter: Stadium.renewalAge)
        stadium.deliver(Stadium.start())
        stadium.report("ann", 1)
        list(cards(4) + order(1))
        stadium.run(after: Stadium.renewalAge)
        stadium.crash()
        stadium.deliver(withFallback(Stadium.event("0")))
        #expect(stadium.receivers(of: "dismissal-date").isEmpty && orders.count == 1)
        #expect(stadium.receivers(of: "state-0") == ["ann1"] && fallbacks == 0)
        stadium.run(after: 32 * 60_000)
        stadium.run(after: 6_000)
        #expect(orders.map(\.generation) == [1, 2] && reason() == .renewing)
        stadium.report("ann", 2)
        stadium.deliver(Stadium.event("1"))
        #expect(stadium.receivers(of: "state-1") == ["ann2"] && reason() == .shown)
    }

    @Test mutating func aCardIsNotEndedForARenewalThatTheHourlyLimitForbids() {
        open(renewAfter: 600_000)
        stadium.driver.settings.startsPerDeviceHourMax = 1
        stadium.crash()
        stadium.deliver(Stadium.start())
        stadium.report("ann", 1)
        list(cards(4) + order(1))
        stadium.run(after: 700_000)
        #expect(stadium.receivers(of: "dismissal-date").isEmpty && reason() == .limited)
    }

    @Test mutating func aChannelCardIsNotRemovedForItsRenewal() {
        open(os: "18.2", renewAfter: Stadium.renewalAge)
        stadium.deliver(Stadium.start())
        list(cards(4) + order(1))
        stadium.run(after: Stadium.renewalAge)
        stadium.deliver(withFallback(Stadium.event("1")))
        #expect(orders.count == 1 && fallbacks == 0 && reason() == .phoneFull)
        let check = CardInput(
            origin: 1, .check(generation: 1), key: CoreDriver.activity(), name: Stadium.fan("ann").name)
        let replies: [OwnerEffect] = stadium.send(.cards(check))
        #expect(!replies.contains(.reply(origin: 1, .cards(.remove(.replaced)))))
        list(cards(4) + order(1, .removed))
        #expect(orders.map(\.generation) == [1, 2])
    }

    @Test(arguments: ["repeat", "renewal", "muting"]) mutating func everyStartOfATopicCountsForTheHour(cause: String) {
        open(os: "18.2", renewAfter: cause == "renewal" ? 30_000 : 0)
        stadium.driver.settings.startsPerDeviceHourMax = 3
        stadium.crash()
        stadium.deliver(Stadium.start())
        for round in 0..<6 {
            var update = DeviceUpdate(name: Stadium.fan("ann").name)
            update.cards = cause == "repeat" ? [] : order(UInt16(orders.count))
            if cause == "muting" { update.traits.muted = round % 2 == 0 }
            stadium.add([update])
            stadium.run()
            stadium.run(after: 30_000)
            if round == 2 { stadium.crash() }
        }
        stadium.deliver(event(Stadium.start(), of: "next"))
        #expect(stadium.starts.count == 3)
        stadium.run(after: Stadium.hour)
        stadium.deliver(event(Stadium.start(), of: "later"))
        #expect(stadium.starts.contains { $0.has(#""activity":"later""#) })
    }
}
