import CarillonActivityTypes
import CarillonClockLiterals
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCards

/// Cards that were taken away, or whose user has left the topic or the phone.
@Suite struct DepartedCardTests {
    private let withdrawn = CardRules.showing.with { $0.apply(.withdrawn(endsToken: false)) }

    @Test func aCardStillChangesChannelAfterAnUnfollow() {
        let left = CardRules.onChannel.with {
            ($0.wanted.audience, $0.wanted.choosesChannel, $0.wanted.isMuted) = (.left, true, true)
            $0.list([1: .running])
        }
        let row = decisions(left)
        row("to mute it", .start(.replacement, .replacing))
        row("only once", .wait(.unfollowed)) { $0.card.isMuted = true }
        row("not for a stranger", .wait(.notInAudience)) { $0.wanted.audience = .never }
        row("not without a card", .wait(.unfollowed)) { $0.list([:]) }
        row("not at the last generation", .wait(.unfollowed)) { $0.card.generation = .max - 1 }
        let lost = decisions(left.with { ($0.card.generation, $0.card.isMuted) = (2, true) })
        lost("a lost start is repeated", .start(.repeated, .startLost))
        lost("after a pause", .wait(.startLost, until: now + 5 * second)) {
            $0.seen.reportedAt = now
        }
        lost("not on the producer's channel", .wait(.unfollowed)) { $0.wanted.choosesChannel = false }
    }

    @Test func anotherUsersCardIsRemoved() {
        let row = Table(usual: withdrawn.with { $0.wanted.audience = .left }) {
            $0.decideRemoval(ofCard: 2, isForeign: false)
        }
        row("after an unfollow", .unfollowed)
        row("not if nothing was retired", nil) { $0.sent = CardRecord() }
        row("not beside a live record", nil) { $0.phase = .showing(.token) }
        row("the user's own is only retired", .replaced) { $0.card = Card(generation: 2).retired(as: .withdrawn) }
        row("not for a member", nil) { $0.wanted.audience = .member }
        row("unless the start is not due", .scheduled) { ($0.wanted.audience, $0.wanted.stage) = (.member, .scheduled) }
        let early = CardRules.withoutCard.with { $0.wanted.stage = .scheduled }
        #expect([true, false].map { early.decideRemoval(ofCard: 1, isForeign: $0) } == [.scheduled, nil])
    }

    @Test func aGuestsSwipe() {
        let (live, none) = (CardRules.showing.sent, CardRecord())
        #expect(CardRules.isSwipe(.dismissed, ofGuest: live, user: none))
        #expect(!CardRules.isSwipe(.ended, ofGuest: live, user: none))
        #expect(!CardRules.isSwipe(.dismissed, ofGuest: none, user: none))
        #expect(!CardRules.isSwipe(.dismissed, ofGuest: live, user: live))
        let roles = [0, 1].map { CardRules.decideRole(ofToken: $0, CardRecord(.closed(.dismissed)), isForeign: false) }
        #expect(roles == [.ordinary, .outdated])
    }

    @Test func aLaterStartAfterASignOut() {
        let row = decisions(
            .showing.with {
                ($0.since, $0.wanted.dueAt, $0.wanted.startToken) = (
                    now, now, .init(registeredAt: now - 1)
                )
            })
        row("believes the registry", .start(.first, .starting)) { $0.apply(.signedOut) }
        row("unless the token has left", .wait(.signedOut)) { $0.apply(.tokenSignedOut) }
        let away = decisions(row.usual.with { $0.apply(.tokenSignedOut) })
        away("a new registration", .start(.first, .starting)) {
            $0.wanted.startToken?.registeredAt = now
        }
        away("outside the audience", .wait(.signedOut)) { $0.wanted.audience = .never }
        away("switched off", .wait(.activitiesOff)) { $0.wanted.activitiesEnabled = false }
    }

    @Test func alertsFallBackBesideTheTokenOfAStoppedCard() {
        let row = Table(usual: withdrawn.with { ($0.since, $0.seen.reportedAt) = (now, now) }) {
            $0.getsFallback
        }
        row("that the list lacks", true)
        row("not if it runs", false) { $0.list([1: .running]) }
        row("not by a partial list", false) { $0.seen.isComplete = false }
        row("not by an older list", false) { $0.seen.reportedAt = now - hour }
        row("not if the token came later", false) { $0.since = now - hour }
        row("not if nothing was retired", false) { $0.sent = CardRecord(since: now) }
        let listed = Table(usual: withdrawn.with { $0.seen = Seen() }.with { $0.list([1: .running]) }, ask: row.ask)
        listed("a card without its token", true)
        listed("not one on a channel", false) { $0.card.isOnChannel = true }
        listed("nor the app's own", false) { $0.list([0: .running]) }
        listed("an old swipe does not count", true) {
            $0.sent = CardRecord(card: Card(generation: 1)); $0.list([1: .dismissed])
        }
    }

    @Test func alertsFallBackOnlyIfNobodyChoseTheEnd() {
        let row = Table(usual: .showing.with { $0.phase = .closed(.ended) }) { $0.getsFallback }
        row("the app's end", false)
        row("a removal", true) { $0.list([1: .removed]) }
        row("the setting", true) { $0.wanted.activitiesEnabled = false }
        row("even beside a token", true) { ($0.phase, $0.wanted.activitiesEnabled) = (.showing(.token), false) }
        row("a card before a scheduled start", true) { $0 = .started.with { $0.wanted.stage = .scheduled } }
    }

    @Test func aStartMayReachANewInstallation() {
        let moved = CardRules.onChannel.with {
            $0.apply(.movedAway); $0.wanted.startToken?.registeredAt = now - hour
        }
        let row = Table(usual: moved) { !$0.getsFallback }
        row("on a channel", true)
        row("not without one", false) { $0.card.isOnChannel = false }
        row("not past the time limit", false) { $0.now += 7 * hour }
        row("not if it has failed", false) { ($0.phase, $0.card) = (.failed(.limited), CardRules.onChannel.card) }
    }

    @Test func aRestartAppliesToAnOlderInheritedCard() {
        func heir(_ phase: CardPhase, at time: WallTime, fate: Card.Fate = .restarted) -> Card.Fate? {
            var record = CardRecord(.withdrawn, since: 5, card: Card().retired(as: fate))
            let former = CardRecord(phase, since: time, card: Card(sentAt: time, generation: 1))
            _ = record.apply(.inherited(former, keepsCard: true), now: now)
            return record.card?.fate
        }
        for (phase, fate): (CardPhase, Card.Fate) in [
            (.showing(.token), .restarted), (.closed(.dismissed), .withdrawn),
        ] {
            #expect(heir(phase, at: 5) == fate)
            #expect(heir(phase, at: 6) == .unchanged)
            #expect(heir(phase, at: 5, fate: .withdrawn) == .unchanged)
        }
    }
}
