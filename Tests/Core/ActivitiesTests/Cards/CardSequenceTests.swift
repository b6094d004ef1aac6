import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes

extension Stadium {
    /// Ann's phone, which can get fallback notifications, before any start.
    fileprivate init(annOn os: String, renewAfter age: Int64 = 0) {
        var ann = Self.fan("ann", os: os)
        ann.tokens.append(DeviceUpdate.Token(Destination(kind: .ordinaryToken, app: 0, address: [1])))
        self.init(renewAfter: age, fans: [ann])
    }

    fileprivate mutating func list(_ cards: KeyValuePairs<UInt16, ReportedCard.Status>) {
        var update = DeviceUpdate(name: DeviceName("ann/iphone"))
        update.cards = cards.map {
            ReportedCard(activity: Array("order".utf8), instance: 1, generation: $0.key, status: $0.value)
        }
        wait(10)
        add([update])
    }

    fileprivate mutating func request(_ operation: CardInput.Operation, for name: String = "ann/") {
        send(.cards(CardInput(origin: 1, operation, key: CoreDriver.activity(), name: DeviceName(name))))
        run()
    }

    /// Publishes an alert with `fallback`, and returns whether a notification was sent for it.
    fileprivate mutating func fallsBack(_ id: String) -> Bool {
        var goal = Self.event(id)
        goal.payload.insert(contentsOf: #""alert":{"title":"t"},"#.utf8, at: 8)
        (goal.layout.alertOffset, goal.layout.alertLength, goal.wantsFallback) = (8, 22, true)
        let before = arrived.count
        deliver(goal)
        return arrived[before...].contains { $0.destination.kind == .ordinaryToken }
    }

    fileprivate mutating func reason(for name: String = "ann/iphone") -> CardReason? {
        driver.show()?.starts.first { $0.name == DeviceName(name) }?.card
    }

    fileprivate mutating func forget() {
        send(.forget(origin: 1, key: CoreDriver.activity()))
        run(after: Self.hour)
        arrived = []
    }
}

/// A card and the one that replaces it: which of them shows an alert, and when neither does.
@Suite struct ReplacedCardTests {
    private func channelCard(renewAfter age: Int64, _ outcome: LaneReport.Outcome = .accepted) -> Stadium {
        var stadium = Stadium(annOn: "18.2", renewAfter: age)
        // Only an app that lists its cards can remove one from a channel, so that two may run side by side.
        if age > 0 { stadium.list([:]) }
        stadium.publish(Stadium.start())
        stadium.wait(500)
        stadium.respond(outcome)
        // An alert that is stuck on its way to the channel leads to a start with a token too.
        stadium.add([Stadium.fan("ann", os: "17.4", token: false)])
        return stadium
    }

    @Test(arguments: [LaneReport.Outcome.accepted, .unknown], [false, true])
    func aChannelCardThatIsRenewedWithATokenGetsNoFallback(outcome: LaneReport.Outcome, crashes: Bool) {
        var stadium = channelCard(renewAfter: Stadium.renewalAge, outcome)
        stadium.run(after: Stadium.renewalAge)
        if crashes { stadium.crash() }
        #expect(stadium.starts.map { $0.has("input-push-channel") } == [true, false])
        #expect(stadium.fallsBack("while renewing") == false)
        stadium.list([1: .running, 2: .running])
        stadium.run(after: 20 * 60_000)
        #expect(stadium.fallsBack("both listed") == false)
        stadium.list([2: .running])
        #expect(stadium.fallsBack("old card gone") == true)
        stadium.report("ann", 2)
        #expect(stadium.fallsBack("token") == false)
        #expect(stadium.driver.starts() == ["iphone joined"])
    }

    @Test func aListThatCrossesARestartBringsNoFallbackBesideTheChannelCard() {
        var stadium = channelCard(renewAfter: 0)
        stadium.request(.restart)
        stadium.list([1: .running])
        #expect(stadium.fallsBack("goal") == false)
        #expect(stadium.cards == ["ann1", "ann2"])
    }

    @Test func aRestartedCardIsNotShownUntilItHasItsOwnToken() {
        var stadium = Stadium(annOn: "17.4")
        stadium.deliver(Stadium.start())
        stadium.report("ann", 1)
        stadium.request(.restart)
        #expect(stadium.reason() == .replacing)
        stadium.list([1: .running, 2: .running])
        #expect(stadium.fallsBack("on the old card") == false)
        stadium.list([2: .running])
        #expect(stadium.reason() == .noUpdateToken)
        #expect(stadium.fallsBack("on no card") == true)
        stadium.report("ann", 2)
        #expect(stadium.reason() == .shown)
    }
}

/// Cards whose record changes its owner, its user or its activity.
@Suite struct CardSequenceTests {
    @Test(arguments: [false, true]) func theWaitForATokenGoesOnAfterAHandoff(identifies: Bool) {
        var stadium = identifies ? Stadium(renewAfter: 0, fans: []) : Stadium()
        stadium.add(["ann", "bob"].map { Stadium.fan($0, os: "17.4") })
        stadium.deliver(Stadium.start())
        stadium.wait(10 * 60_000)
        stadium.reportToken(of: "bob")
        stadium.run()
        stadium.handOff()
        stadium.run(after: 4 * 60_000)
        #expect(stadium.driver.starts().sorted() == ["iphone joined", "iphone pending"])
        stadium.run(after: 60_000)
        #expect(stadium.driver.starts().sorted() == ["iphone joined", "iphone overdue"])
    }

    /// The producer has ended the card of ann's phone or of her tablet. The update token moves first, last or never.
    @Test(arguments: ["ann/iphone", "ann/ipad"], ["first", "last", "never"])
    func aGuestLosesItsCardToTheEndOfItsUsersCards(former: String, tokenMoves: String) {
        var (own, guest) = (Stadium.fan("own", os: "17.4"), Stadium.fan("ann", os: "17.4"))
        (own.name, guest.name) = (DeviceName(former), DeviceName("/iphone"))
        var stadium = Stadium(renewAfter: 0, fans: [own])
        stadium.deliver(Stadium.start())
        stadium.request(.end)
        stadium.send(.signingOut(former, ends: true))
        stadium.run(after: 120_000)
        stadium.add([guest])
        stadium.run()
        var token = RegisterInput(
            origin: 1, key: CoreDriver.activity(), instance: 1, destination: CoreDriver.token("ann1"),
            device: guest.name.device)
        token.generation = 1
        stadium.send(.register(token))
        if tokenMoves == "first" { stadium.report("ann", 1) }
        stadium.add([Stadium.fan("ann", os: "17.4")])
        if tokenMoves == "last" { stadium.report("ann", 1) }
        stadium.run()
        stadium.deliver(Stadium.event("goal"))
        #expect(stadium.receivers(of: "dismissal-date") == ["ann1"] && stadium.receivers(of: "state-goal").isEmpty)
        #expect(stadium.reason() == .endedByProducer)

        stadium.list([1: .dismissed])
        stadium.request(.restart)
        stadium.report("ann", 2)
        stadium.list([1: .dismissed, 2: .running])
        stadium.run()
        #expect(stadium.reason() == .shown)
    }

    @Test(arguments: [ReportedCard.Status.running, .ended, .dismissed])
    func aNameThatIsUsedAgainStartsAboveTheListedCards(status: ReportedCard.Status) {
        var stadium = Stadium(annOn: "17.4")
        stadium.deliver(Stadium.start())
        stadium.list([1: status])
        stadium.forget()
        stadium.deliver(Stadium.start("again"))
        #expect(stadium.cards == ["ann2"] && stadium.starts.allSatisfy { $0.has("Go") })
        stadium.report("ann", 2)
        stadium.report("ann", 1, end: .dismissed, hasToken: false)
        stadium.list([1: .dismissed, 2: .running])
        stadium.deliver(Stadium.event("goal"))
        #expect(stadium.receivers(of: "state-goal") == ["ann2"] && stadium.reason() == .shown)
    }

    @Test(arguments: [false, true]) func aDismissalOfAGenerationThatWasNotSentEndsNothing(isStarted: Bool) {
        var stadium = Stadium(annOn: "17.4")
        var start = Stadium.start()
        if !isStarted { start.notBeforeMilliseconds = stadium.driver.now.wall + 60_000 }
        stadium.deliver(start)
        if isStarted { stadium.report("ann", 1) }
        stadium.report("ann", isStarted ? 2 : 1, end: .dismissed, hasToken: false)
        stadium.run(after: 60_000)
        #expect(stadium.cards == ["ann1"] && stadium.reason() == (isStarted ? .shown : .awaitingPhone))
    }

    @Test(arguments: [ActivityEnd.dismissed, .ended]) func aCardThatArrivesOutlastsALateReport(end: ActivityEnd) {
        var stadium = Stadium(annOn: "17.4")
        stadium.deliver(Stadium.start())
        stadium.forget()
        stadium.deliver(Stadium.start("again"))
        stadium.report("ann", 1, end: end, hasToken: false)
        stadium.list([1: .vanished])
        stadium.report("ann", 1)
        stadium.list([1: .running, 1: .vanished])
        stadium.deliver(Stadium.event("goal"))
        #expect(stadium.receivers(of: "state-goal") == ["ann1"] && stadium.reason() == .shown)
    }
}
