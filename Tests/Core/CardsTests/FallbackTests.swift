import CarillonActivityTypes
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCards

/// Who gets an alert as an ordinary notification.
@Suite struct FallbackTests {
    let tokenless = CardRules.withoutCard.with { $0.wanted.startToken = nil }

    func events(_ usual: CardRules) -> Table<Bool> { Table(usual: usual) { $0.getsFallback } }

    @Test func anEventForAPhoneWithoutACard() {
        let row = events(tokenless)
        row("no start token", true)
        row("also for the end", true) { $0.wanted.stage = .ended }
        row("whose start the end has cancelled", true) { $0.wanted.audience = .cancelled }
        row("not after an unfollow", false) { ($0.wanted.audience, $0.phase) = (.left, .sent(.overdue)) }
        row("not if muted", false) { $0.wanted.isMuted = true }
        row("not beside a token of the app's own", false) { $0.seen.tokenSince = now }
        row("nor beside a listed card", false) { $0.list([0: nil]) }
        row("or a running one", false) { $0.list([0: .running]) }
        row("unless that has ended", true) { $0.list([0: .ended]) }
        row("not after a producer's end", false) { ($0.wanted.isUserRevoked, $0.phase) = (true, .sent(.overdue)) }

        let other = events(.withoutCard)
        other("while it is being started", true)
        other("at the hourly limit", true) { $0.wanted.isLimited = true }
        other("not before the start is due", false) { $0.wanted.stage = .scheduled }
        other("not after a sign-out", false) { ($0.phase, $0.wanted.startToken) = (.signedOut, nil) }
        other("nor if another partition serves it", false) { $0.wanted.audience = .elsewhere }
        other("refused", true) { $0.wanted.startToken?.fault = .dead }
        other("too late", true) { $0.wanted.isClosed = true }
        other("switched off", true) { $0.wanted.activitiesEnabled = false }
    }

    @Test func anEventJustAfterAReinstall() {
        let row = events(.onChannel.with { $0.apply(.movedAway) })
        row("the former installation had the card", true) {
            $0.wanted.startToken?.registeredAt = now
        }
        let crossed: (inout CardRules) -> Void = {
            $0.wanted.startToken?.registeredAt = now - hour + second
        }
        row("not if its start may have reached the new one", false, given: crossed)
        row("unless the new one lists no card", true) { $0 = $0.with(crossed).with { $0.list([:]) } }
        row("but that list may have crossed a recent start", false) {
            $0.now = now - hour + 5 * second
            $0 = $0.with(crossed).with { $0.list([:], ago: second) }
        }
    }

    @Test func anEventForAPhoneThatWasStarted() {
        let row = events(.started)
        row("while its token may come", true)
        row("which then came too late for the alert", true) {
            ($0.seen.tokenSince, $0.seen.hasLateToken) = (now, true)
        }
        row("unless an older card may have had it", false) {
            ($0.seen.tokenSince, $0.seen.hasLateToken, $0.card.generation) = (now, true, 2)
        }
        row("while the end for a restart is deferred", true) { $0.apply(.endedForSuccessor) }
        row("not once the phone has listed it as swiped", false) { $0.list([1: .dismissed]) }
        row("once that is overdue", true) { $0.phase = .sent(.overdue) }
        row("and eight hours later", true) {
            ($0.phase, $0.now) = (.sent(.overdue), now + 8 * hour)
        }
        row("if the start is lost", true) { $0.list([:]) }
        row("during a renewal", true) { $0.card.attempts = 1 }
        row("if it runs without its token", true) {
            $0 = $0.with { $0.list([1: .running]) }.with { $0.card.confirmed = 1 }
        }
        row("not after a dismissal", false) {
            ($0.phase, $0.seen.tokenSince) = (.closed(.dismissed), now - 9 * hour)
        }

        let token = events(.showing)
        token("not within its token's eight hours", false) { $0.now += 7 * hour - 1 }
        token("after them", true) { $0.now += 7 * hour }
        token("unless the app may have renewed it", false) {
            ($0.now, $0.wanted.policy) = (now + 7 * hour, nil)
        }

        let channel = events(.onChannel.with { $0.list([:]) })
        channel("not if a channel's start is lost", false) { $0.phase = .sent(.unknown) }
        channel("nor if its predecessor is on a channel", false) { $0.card.isOnChannel = false }
        channel("at a channel's time limit", true) {
            ($0.seen, $0.now) = (Seen(), now + 7 * hour)
        }
    }

    @Test(arguments: [CardRules.FailedStart.blocked, .refused(wasRecalled: false)])
    func aStartThatHasFailed(start: CardRules.FailedStart) {
        let usual = tokenless.with { ($0.wanted.hasFallback, $0.wanted.isFirstPass) = (true, true) }
        let row = Table(usual: usual) { $0.decideFallback(for: start) }
        row("gets one", true)
        row("if it asks for one", false) { $0.wanted.hasFallback = false }
        row("in its first pass", false) { $0.wanted.isFirstPass = false }
        row("not if muted", false) { $0.wanted.isMuted = true }
        row("only once", false) { $0.apply(.fallbackSent) }
        #expect(!usual.decideFallback(for: .refused(wasRecalled: true)))
        #expect(!usual.with { $0.seen.hadFallbackBefore = true }.decideFallback(for: .blocked))
        #expect(!usual.with { $0.card = Card(generation: 1).retired(as: .withdrawn) }.decideFallback(for: .blocked))
        #expect(!usual.with { $0.seen.tokenSince = now }.decideFallback(for: .blocked))
    }

    @Test func aDeviceThatJoinedDuringASplitHearsNoStart() {
        let late = CardRules.withoutCard.with {
            ($0.wanted.isByTopic, $0.wanted.hasFallback, $0.wanted.dueAt) = (
                true, true, now - hour
            )
            ($0.wanted.isFirstPass, $0.wanted.joinedDuringSplit) = (true, true)
        }
        decisions(late)("its start is quiet", .start(.first, .starting))
        #expect(!late.decideFallback(for: .blocked) && !late.decideFallback(for: .refused(wasRecalled: false)))
    }

    @Test func aQuietStartThatIsRefusedHasNoFallback() {
        let row = Table(usual: .started.with { ($0.wanted.hasFallback, $0.wanted.isFirstPass) = (true, true) }) {
            $0.decideFallback(for: .refused(wasRecalled: false))
        }
        row("with its alert", true)
        row("quiet", false) { $0.card.notes = .quiet }
    }
}
