import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import Codes
import LiveActivity
import Testing
import Wire

/// What a producer is told about a lost card, and about a fallback that reaches nobody.
@Suite struct StartAdviceTests {
    private func refusal(ofStart id: String, in stadium: inout Stadium) -> String {
        guard case .refused(let fault, _)? = stadium.send(.publish(Stadium.start(id, user: "ann"))).replies.first
        else { return "accepted" }
        return "\(fault.code.slug): \(fault.detail)"
    }

    @Test(arguments: [true, false]) func aStartForALostCardNamesTheRestart(identifiesCards: Bool) {
        var stadium = identifiesCards ? Stadium(renewAfter: Stadium.renewalAge, fans: []) : Stadium()
        stadium.add([Stadium.fan("ann", os: "17.4")])
        stadium.deliver(Stadium.start("s", user: "ann"))
        stadium.reportToken(of: "ann")
        stadium.run()
        #expect(refusal(ofStart: "t", in: &stadium).hasSuffix("send an update, or begin a new run with `replace`"))
        stadium.publish(Stadium.event("a"))
        stadium.respond(SettleTests.gone)
        let text = refusal(ofStart: "u", in: &stadium)
        #expect(text.hasPrefix("superseded") && text.contains("`cards/restart`") && !text.contains("send an update"))
        #expect(text.contains("`identify_cards`") != identifiesCards)
    }

    private func warns(_ event: PublishInput, in stadium: inout Stadium) -> Bool? {
        defer { stadium.run() }
        return stadium.send(.publish(event)).acknowledgments.first?.hasUselessFallback
    }

    private func fallback(_ id: String) -> PublishInput {
        var input = Stadium.event(id)
        input.wantsFallback = true
        return input
    }

    @Test func aFallbackNeedsAStartAndAnOrdinaryToken() {
        var stadium = Stadium()
        var ann = Stadium.fan("ann")
        stadium.add([ann])
        #expect(warns(Stadium.event("a"), in: &stadium) == false)
        #expect(warns(fallback("b"), in: &stadium) == true)
        var start = Stadium.start("s", user: "ann")
        start.audience?.fallback = true
        #expect(warns(start, in: &stadium) == true)
        #expect(warns(fallback("c"), in: &stadium) == true)
        ann.tokens = [DeviceUpdate.Token(Destination(kind: .ordinaryToken, app: 0, address: [97]))]
        stadium.add([ann])
        #expect(warns(fallback("d"), in: &stadium) == false)
        stadium.crash()
        #expect(warns(fallback("e"), in: &stadium) == false)
    }

    @Test func aTopicMayAlwaysHaveSomebodyButNotInTheNextInstance() {
        var stadium = Stadium()
        stadium.deliver(Stadium.start())
        #expect(warns(fallback("a"), in: &stadium) == false)
        stadium.deliver(Stadium.event("e", .end))
        var next = fallback("b")
        next.begins = true
        #expect(warns(next, in: &stadium) == true)
    }
}
