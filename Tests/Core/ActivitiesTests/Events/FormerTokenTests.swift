import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonRows
import LiveActivity
import Testing
import Wire

@testable import CarillonOwner

/// An update token that is registered again after its device has given it up.
@Suite struct FormerTokenTests {
    enum Loss: CaseIterable { case replaced, unregistered, dead }

    private func input(_ token: String) -> RegisterInput {
        RegisterInput(
            origin: 1, key: CoreDriver.activity(), destination: CoreDriver.token(token), user: Array("ann".utf8),
            device: Array("iphone".utf8))
    }

    private func register(_ tokens: String..., in stadium: inout Stadium) {
        for token in tokens { stadium.send(.register(input(token))) }
    }

    private func receivers(_ id: String, in stadium: inout Stadium) -> [String] {
        stadium.deliver(Stadium.event(id))
        return stadium.receivers(of: "state-\(id)")
    }

    private func deviceToken(in stadium: Stadium) -> [Destination] {
        let (events, key) = (stadium.driver.core.events, CoreDriver.activity())
        let keyState = events.keys.states[key]
        return keyState.flatMap { events.tokens.reportedToken(of: input("").deviceName, instance: 1, $0) }
            .map { [$0] } ?? []
    }

    @Test(arguments: Loss.allCases, [false, true]) func theSuccessorKeepsItsUpdates(loss: Loss, restarts: Bool) {
        var stadium = Stadium()
        register("old", in: &stadium)
        stadium.publish(Stadium.event("a"))
        stadium.respond(loss == .dead ? SettleTests.gone : .accepted)
        if loss == .unregistered { stadium.send(.unregister(input("old"), end: .ended)) }
        register("new", in: &stadium)
        #expect(receivers("b", in: &stadium) == ["new"])
        if restarts { stadium.crash() }
        register("old", "old", in: &stadium)
        #expect(receivers("c", in: &stadium) == ["new", "old"])
        stadium.crash()
        #expect(deviceToken(in: stadium) == [CoreDriver.token("new")])
        stadium.send(.unregister(input("old"), end: nil))
        register("old", in: &stadium)
        #expect(receivers("d", in: &stadium) == ["new", "old"])
    }

    @Test func aTokenInheritsTheLastEightPredecessors() {
        var stadium = Stadium()
        for number in 0...9 { register("t\(number)", in: &stadium) }
        stadium.crash()
        register("t1", "t8", in: &stadium)
        #expect(receivers("a", in: &stadium) == ["t1", "t8", "t9"])
        register("next", in: &stadium)
        #expect(receivers("b", in: &stadium) == ["next", "t1", "t8"])
    }

    @Test func aTokenWithoutASuccessorIsTheDevicesAgain() {
        var stadium = Stadium()
        register("old", "new", in: &stadium)
        stadium.send(.unregister(input("new"), end: nil))
        register("old", in: &stadium)
        #expect(deviceToken(in: stadium) == [CoreDriver.token("old")])
        register("next", in: &stadium)
        #expect(receivers("a", in: &stadium) == ["next"])
    }

    @Test func aSuccessorInQuarantineIsKept() {
        var stadium = Stadium()
        register("old", "new", in: &stadium)
        stadium.publish(Stadium.event("a"))
        stadium.respond(.gone(status: 400, reason: "BadDeviceToken", sinceMilliseconds: nil))
        register("old", in: &stadium)
        #expect(stadium.driver.core.events.tokens.quarantine[CoreDriver.token("new")] != nil)
    }

    @Test func aTokenOfThePreviousInstanceReplacesNothing() {
        var stadium = Stadium()
        register("old", "second", in: &stadium)
        stadium.deliver(Stadium.event("e", .end))
        var next = Stadium.event("a")
        next.begins = true
        stadium.deliver(next)
        register("new", in: &stadium)
        stadium.crash()
        register("old", in: &stadium)
        #expect(receivers("b", in: &stadium).contains("new"))
    }

    @Test func aTokenWithoutGenerationIsNotTakenForTheRenewedCards() {
        var stadium = Stadium(renewAfter: Stadium.renewalAge, fans: [Stadium.fan("ann", os: "17.4")])
        stadium.deliver(Stadium.start("s", user: "ann"))
        register("old", "new", in: &stadium)
        stadium.run(after: Stadium.renewalAge + Stadium.hour / 6)
        #expect(stadium.cards == ["ann1", "ann2"])
        register("old", in: &stadium)
        #expect(receivers("a", in: &stadium).contains("new"))
    }
}
