import Foundation
import Testing

@testable import CarillonKit

@MainActor struct StateReportsTests {
    private let settings: PhoneSettings = MemoryPhone().settings
    private let now = Date(timeIntervalSince1970: 0)
    private let start: Report = .startToken("s", type: "T", in: .sandbox)
    private let follow: Report = .topic("x", isFollowed: true)
    private let live: [LedgerStep] = [.add("a1"), .token("a1")]

    private func state(_ user: String? = "ann", _ steps: [LedgerStep] = [], queued: [Report] = []) -> Store.State {
        var state = Store.State(user: user, startTokens: ["T": "s"], cards: LedgerStep.play(steps).cards)
        for report in queued { state.outbox.put(report) }
        return state
    }

    private func accept(_ state: inout Store.State) {
        for entry in state.outbox.pending { state.outbox.settle(entry.id, isAccepted: true, now: now) }
    }

    private func queue(_ state: Store.State) -> String {
        state.outbox.pending.map(\.report.subject).joined(separator: " ")
    }

    @Test func changesAreQueuedOnceAndInOrder() {
        var s = state("ann", live + [.add("a2"), .token("a2")], queued: [.cards([])])
        s.notificationToken = "n"
        s.queueChanges(settings, now: now)
        #expect(queue(s) == "profile activity/a start/T notifications cards", "the list overtakes nothing")
        #expect(s.cards.summary == "running running", "the old card stays until the server has the new token")
        accept(&s)
        s.queueChanges(settings, now: now)
        #expect(queue(s) == "" && s.cards.summary == "replaced! running", "then it goes, and nothing is repeated")
        s = state(nil, [.add("a0"), .add("b1"), .add("c1", channel: true)], queued: [follow, .signOut("ann")])
        #expect(s.sendable.map(\.report) == [.signOut("ann")], "only a sign-out needs no user")
        #expect(s.awaited == Set(s.sendable.map(\.id.uuidString) + ["a0", "b1"]), "a channel has no token to await")
        s.isSignedOut = true
        s.queueChanges(settings, now: now)
        #expect(s.cards.summary == "running disowned! disowned!", "only pushed cards are the former user's")
        #expect(state("ann", live + [.add("b1"), .stop("b1", .ended)]).awaited.isEmpty, "nothing more will come")
    }

    @Test func aDisownedCardStillReportsItsSwipeButNotItsToken() {
        var s = state("ann", live + [.add("b1"), .token("b1"), .stop("b1", .dismissed)])
        s.queueChanges(settings, now: now)
        #expect(queue(s) == "profile activity/b activity/a start/T")
        s.isSignedOut = true
        s.queueChanges(settings, now: now)
        #expect(queue(s) == "profile activity/b start/T")
    }

    @Test func aCardIsCheckedUnlessTheAnswerIsKnown() {
        func row(_ name: Comment, _ isChecked: Bool, at age: TimeInterval = 21, _ edit: (inout Store.State) -> Void) {
            var s = state("ann", live + [.add("b0", channel: true), .add("c1"), .stop("c1", .ended)])
            s.queueChanges(settings, now: now)
            accept(&s)
            edit(&s)
            s.queueChecks(in: .sandbox, now: now + age)
            let ended = s.mayHaveStrayCard(now: now + age) ? ["c1"] : []
            #expect(s.outbox.pending.compactMap(\.report.checkedID) == (isChecked ? ["a1"] + ended : []), name)
        }
        row("not right after its registration", false, at: 20) { _ in }
        row("after the clock was set back", true, at: -21) { _ in }
        row("at once within a day of a sign-out", true, at: 0) { $0.signOutAcceptedAt = now - 86_399 }
        row("but not later", false, at: 0) { $0.signOutAcceptedAt = now - 86_400 }
        row("not without a user", false) { $0.user = nil }
        row("beside a pending token", true) { $0.outbox.put(start) }
        row("once a guest has moved", true) { $0.guestChoices = [] }
        row("not while it moves", false) { ($0.guestChoices, $0.outbox) = ([], state(queued: [start]).outbox) }
    }

    @Test func aStateWithMarksOfAnOldServerOpens() throws {
        let expected = state("ann", live, queued: [start])
        let text = String(decoding: try JSONEncoder().encode(expected), as: UTF8.self)
            .replacing(#""outbox":{"#, with: #""omitsStatuses":true,"outbox":{"combiningRefusedAt":1,"#)
        #expect(text.contains("omitsStatuses"))
        #expect(try JSONDecoder().decode(Store.State.self, from: Data(text.utf8)) == expected)
    }

    @Test func anUpdateTokenStaysFirstAfterAFailure() throws {
        var s = state("ann", live)
        s.queueChanges(settings, now: now)
        let token: Outbox.Entry = try #require(Parcel(combining: s.sendable)?.first)
        #expect(token.report.subject == "activity/a")
        _ = s.outbox.noteFailure(of: token.id, .unavailable, now: now)
        s.outbox.beginRound()
        #expect(Parcel(combining: s.sendable)?.first.id == token.id)
    }

    @Test func aChangeOfUserLeavesNothingBehind() {
        var s = state("ann", live, queued: [.signOut("old"), follow])
        s.choices = [follow]
        s.signIn("bob", settings, now: now)
        #expect(queue(s) == "sign-out/old before-sign-out/ann sign-out/ann", "an earlier installation is found")
        #expect(s.user == "bob" && s.isSignedOut && s.choices == nil && s.cards.summary == "disowned!")
        s = state(queued: [start])
        s.notificationToken = "n"
        accept(&s)
        s.signOut(settings, now: now)
        #expect(queue(s) == "sign-out/ann" && s.user == nil, "one known token is enough to find the phone")
        s = state("ann", [.add("a0"), .stop("a0", .ended)])
        s.signOut(settings, now: now)
        #expect(s.cards.summary == "disowned!", "an ended card goes too, even if the app has started it")
        s = state("")
        s.signOut(settings, now: now)
        #expect(queue(s) == "sign-out/", "a guest needs no preparation")
        s = state(nil, live)
        s.signIn("bob", settings, now: now)
        #expect(s.user == "bob" && !s.isSignedOut && s.cards.summary == "running", "a first sign-in ends nothing")
        let (mute, other): (Report, Report) = (.mute(nil, isMuted: true), .topic("y", isFollowed: true))
        s = state("", live, queued: [start, mute])
        (s.choices, s.guestChoices) = ([follow], [other, .topic("x", isFollowed: false)])
        s.signIn("bob", settings, now: now)
        #expect(queue(s) == "profile activity/a start/T topic/x mute", "a guest's choices follow its tokens")
        #expect(s.user == "bob" && s.guestChoices == [other, follow, mute] && s.cards.summary == "running")
        s.signOut(settings, now: now)
        #expect(queue(s) == "before-sign-out/bob sign-out/bob sign-out/ profile start/T topic/y topic/x mute")
        #expect(s.outbox.contains(.endTopic("x")), "the next user inherits no topic")
    }

    @Test func aResponseHasItsConsequences() {
        func after(_ status: Int, _ report: Report, _ before: Store.State) -> Store.State {
            var s = before
            s.applyResponse(CarillonResponse(status: status, body: Data()), to: report, now: now)
            return s
        }
        var s = state("ann", [.add("a1"), .stop("a1", .ended)], queued: [.signOut("")])
        (s.isSignedOut, s.guestChoices) = (true, [])
        let (list, end): (Report, Report) = (s.cardList(now: now), .endTopic("x"))
        #expect(after(403, list, s) == s && after(400, start, s) == s, "a refusal settles nothing")
        #expect(after(200, list, s).cards.entries.first?.reportedAt == now, "the server has the end")
        let done = after(200, follow, s)
        #expect(done.cards == s.cards && done.guestChoices == [], "another report says nothing of cards or guests")
        #expect(queue(done) == "" && !done.isSignedOut && done.signOutAcceptedAt == now, "the sign-out is over")
        #expect(after(200, start, s).guestChoices == nil, "a start token moves the guest")
        let guest = state("", queued: [.signOut(""), end])
        #expect(after(200, end, guest) == guest, "a guest's own sign-out stays")
        for check in s.cards.entries.map(Report.check) {
            #expect(queue(after(403, check, state(queued: [check]))) == "", "a check is not kept")
        }
    }
}
