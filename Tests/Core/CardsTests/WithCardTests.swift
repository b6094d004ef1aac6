import CarillonActivityTypes
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCards

/// What becomes of a card that a phone may have, or has closed.
@Suite struct WithCardTests {
    let repeated = CardDecision.start(.repeated, .startLost)
    let replaced = CardDecision.start(.replacement, .replacing)
    let confirmed = CardDecision.record(.listedRunning(hasToken: false), .shown)
    let lost = CardDecision.record(.withdrawn(endsToken: false), .starting)

    @Test func theReasonOfACardThatNeedsNothing() {
        let row = decisions(.started)
        row("accepted", .wait(.awaitingPhone))
        row("overdue", .wait(.noUpdateToken)) { $0.phase = .sent(.overdue) }
        row("with a token", .wait(.shown)) { $0 = .showing }
        row("its token has gone", .wait(.tokenLost)) { $0.phase = .showing(.token) }
        row("it runs without its token", .wait(.noUpdateToken)) {
            $0.phase = .showing(.token)
            $0.list([1: .running])
        }
        row("it runs, and was confirmed", .wait(.noUpdateToken)) {
            $0.card.confirmed = 1
            $0.list([1: .running])
        }
        row("eight hours after it could arrive", .wait(.timeLimit)) { $0.now += 7 * hour }
        row("just before", .wait(.awaitingPhone)) {
            ($0.now, $0.card.expiresAt) = (
                now + 7 * hour, now - hour + 1
            )
        }

        let token = decisions(.showing.with { $0.now += 7 * hour })
        token("eight hours after its token", .wait(.timeLimit)) { $0.card.expiresAt = now }
        token("a later token", .wait(.shown)) { $0.seen.tokenSince = now }
        token("a later start", .wait(.shown)) { $0.card.sentAt = now }
        token("no limit on Android", .wait(.shown)) { $0.seen.phone = .android }

        let channel = decisions(.onChannel)
        channel("on a channel", .wait(.shown))
        channel("listed", .wait(.shown)) { $0.list([1: .running]) }
        channel("not listed yet", .wait(.awaitingPhone)) { $0.list([:], ago: 2 * hour) }
    }

    @Test func aCardThatIsNoLongerWanted() {
        let row = decisions(.showing)
        let dropped = CardDecision.record(.withdrawn(endsToken: true), .unfollowed)
        row("stays after an unfollow", .wait(.unfollowed)) { $0.wanted.audience = .left }
        row("goes with its topic", dropped) { ($0.wanted.audience, $0.seen.tokenSince) = (.dropped, nil) }
        row("goes with its user", .record(.signedOut, .signedOut)) { $0.wanted.audience = .signedOut }
        row("goes with the setting", .record(.withdrawn(endsToken: false), .activitiesOff)) {
            $0.wanted.activitiesEnabled = false
        }

        let plain = decisions(.showing.with { $0.dropIdentity() })
        plain("without identity, a token ends it", dropped) { $0.wanted.audience = .dropped }
        plain("and nothing else", .wait(.unfollowed)) { ($0.wanted.audience, $0.seen.tokenSince) = (.dropped, nil) }
        plain("not a sign-out", .wait(.signedOut)) { ($0.wanted.audience, $0.card.generation) = (.signedOut, 1) }
        plain("nor the setting", .wait(.activitiesOff)) { $0.wanted.activitiesEnabled = false }
    }

    @Test func theListCorrectsTheRecord() {
        let row = decisions(.started)
        row("dismissed", .record(.listedClosed(.dismissed, endsToken: false), .dismissed)) { $0.list([1: .dismissed]) }
        row("closed before its successor came", .record(.listedClosed(.ended, endsToken: true), .endedByApp)) {
            $0.card.generation = 2
            $0.list([1: .closed])
        }
        row("removed", lost) { $0.list([1: .removed]) }

        let old = decisions(.started.with { $0.now += 8 * hour }.with { $0.list([1: .ended]) })
        old("at the time limit", .record(.listedClosed(.ended, endsToken: false), .timeLimit))
        old("with renewal", lost) { $0.wanted.policy = .renewing }

        let running = decisions(.started.with { $0.list([1: .running]) })
        running("runs without a token", confirmed)
        running("runs with one", .wait(.shown)) { $0.seen.tokenSince = now - hour }
        running("runs after a repeat", confirmed) { ($0.card.confirmed, $0.card.repeats) = (1, 1) }
        running("runs after a renewal", .record(.listedRunning(hasToken: true), .shown)) {
            ($0.seen.tokenSince, $0.card.attempts) = (now - hour, 1)
        }
        running("runs on its channel", confirmed) { ($0.card.confirmed, $0.card.isOnChannel) = (1, true) }
    }

    @Test func aMissingCardIsRepeated() {
        let row = decisions(.started.with { $0.list([:]) })
        row("after a list without it", repeated)
        row("five seconds after the list", repeated) { $0.list([:], ago: 5 * second) }
        row("in a whole second", .wait(.startLost, until: now + second)) {
            $0.list([:], ago: 5 * second - 1)
        }
        row("after the first such list", repeated) {
            ($0.seen.reportedAt, $0.seen.missingSince) = (
                now, now - minute
            )
        }
        row("while the list is fresh", repeated) { $0.list([:], ago: 10 * minute - 1) }
        row("not later", .wait(.startLost)) { $0.list([:], ago: 10 * minute) }
        row("not for a closed start", .wait(.startLost)) { $0.wanted.isClosed = true }
        row("unless the phone has had a card", repeated) { ($0.wanted.isClosed, $0.card.generation) = (true, 2) }
        row("and a repeat is none", .wait(.startLost)) {
            ($0.wanted.isClosed, $0.card.generation, $0.card.repeats) = (true, 2, 1)
        }
        row("while the phone would remember it", repeated) {
            $0.card.sentAt = now - minute - 24 * hour + 1
        }
        row("not if it would renew a stale card", .wait(.startLost)) { $0.wanted.isStale = true }
        row("not after a day", .wait(.startLost)) { $0.card.sentAt = now - minute - 24 * hour }
        row("unless cards are renewed", repeated) {
            ($0.card.sentAt, $0.wanted.policy) = (now - 30 * hour, .renewing)
        }
        row("not at the last generation", .wait(.startLost)) { $0.card.generation = .max - 1 }
        row("within the hourly limit", .wait(.limited, until: now + 5 * minute)) {
            $0.wanted.isLimited = true
        }

        let recent = decisions(
            .started.with { $0.card.sentAt = now - 10 * second }.with {
                $0.list([:], ago: 9_000)
            })
        recent("15 seconds after its start", .wait(.startLost, until: now + 5 * second)) {
            $0.card.repeats = 2
        }
        recent("the fourth time after 15 minutes", .wait(.startLost, until: now + 5 * minute)) {
            ($0.card.repeats, $0.card.sentAt, $0.since) = (
                3, now - 10 * minute, now - 10 * minute
            )
        }
        recent("if the list is still fresh by then", .wait(.startLost)) { ($0.card.repeats, $0.since) = (3, now) }
    }

    @Test func aFullPhoneIsTheReasonForAMissingCard() {
        let raced = CardRules.started.with {
            ($0.card.sentAt, $0.seen.room) = (now - 10 * second, .full)
            $0.list([:], ago: 9 * second)
        }
        decisions(raced)(
            "while the start may still arrive", .wait(.phoneFull, until: now + 5 * second))
        #expect(raced.getsFallback)
    }

    @Test func aNewOwnerDoesNotCallAStartLostByAnOldList() {
        let row = decisions(
            .started.with {
                $0.list([:], ago: 30 * minute)
                $0.seen.mayLackLaterList = true
            })
        row("without a token", .wait(.awaitingPhone))
        row("which is overdue", .wait(.noUpdateToken)) { $0.phase = .sent(.overdue) }
        row("on a channel", .wait(.awaitingPhone)) { ($0.phase, $0.card.isOnChannel) = (.showing(.channel), true) }
        row("a card that had its token is gone", .wait(.startLost)) {
            ($0.phase, $0.seen.tokenSince) = (.showing(.token), now - hour)
        }
        row("a subscriber proves no earlier card", .wait(.shown)) {
            ($0.phase, $0.seen.tokenSince, $0.seen.phone) = (
                .showing(.token), now - hour, .android
            )
        }
        row("a fresh list still has it repeated", repeated) { $0.list([:]) }
    }

    @Test func aListThatMayHaveCrossedAnAndroidStartDoesNotProveItLost() {
        let android = CardRules.showing.with { $0.seen.phone = .android }
        let row = decisions(android.with { $0.list([:], ago: hour - 15 * second + 1) })
        row("once it is too old for a repeat", .wait(.shown))
        row("a later list does", .wait(.startLost)) { $0.seen.reportedAt += 1 }
        row("an iPhone would have sent another", .wait(.startLost)) { $0.seen.phone = Seen.Capabilities() }
        row("a fresh one still has it repeated", repeated) { $0.now -= 59 * minute }
    }

    @Test func aNewOwnerKnowsThatACardWithoutATokenWasListed() {
        let row = decisions(.started.with { ($0.card.confirmed, $0.seen.mayLackLaterList) = (1, true) })
        row("so its alerts fall back", .wait(.noUpdateToken))
        row("and an older list repeats nothing", .wait(.noUpdateToken)) { $0.list([:]) }
        row("but a new one does", repeated) {
            $0.list([:])
            $0.seen.mayLackLaterList = false
        }
    }

    @Test func aCardIsReplaced() {
        decisions(.showing)("after a restart", replaced) { $0.apply(.restarted) }
        let muted = CardRules.onChannel.with { ($0.wanted.choosesChannel, $0.wanted.isMuted) = (true, true) }
        let row = decisions(muted.with { $0.list([1: .running]) })
        row("to mute it", replaced)
        row("to unmute it", replaced) { ($0.card.isMuted, $0.wanted.isMuted) = (true, false) }
        row("only once", .wait(.shown)) { $0.card.isMuted = true }
        row("not on the producer's channel", .wait(.shown)) { $0.wanted.choosesChannel = false }
        row("not with a token", .wait(.shown)) {
            ($0.card.isOnChannel, $0.seen.tokenSince) = (false, now)
        }
        row("not if the app lists no cards", .wait(.shown)) { $0.seen = Seen() }
    }

    @Test func aCardIsRenewed() {
        let due = now + 260 * minute
        let row = decisions(.showing.with { ($0.wanted.policy, $0.now) = (.renewing, due) })
        let first = CardDecision.start(.renewal(attempt: 1), .renewing)
        row("in time", first)
        row("not before", .wait(.shown, until: due)) { $0.now -= 1 }
        row("not on Android", .wait(.shown)) { $0.seen.phone = .android }
        row("not if its token has gone", .wait(.tokenLost)) {
            ($0.seen.tokenSince, $0.card.confirmed, $0.seen.reportedAt) = (nil, 1, now - 2 * hour)
        }
        row("not while it is stale", .wait(.shown)) { $0.wanted.isStale = true }
        row("even once it has run out", .wait(.timeLimit)) {
            ($0.wanted.isStale, $0.now) = (true, now + 8 * hour)
            $0.list([:])
        }

        let channel = decisions(.onChannel.with { ($0.wanted.policy, $0.now) = (.renewing, due) })
        channel("on a channel", first) { $0.seen.reportedAt = now - 2 * hour }
        channel("if no app removes it, after iOS has", .wait(.shown, until: now + 7 * hour + minute))

        let listing = CardRules.started.with { $0.seen.reportedAt = now - 2 * hour }
        let silent = decisions(listing.with { ($0.wanted.policy, $0.now) = (.renewing, due) })
        silent("not without a sign of it", .wait(.awaitingPhone))
        silent("once it was listed", first) { $0.card.confirmed = 1 }
        silent("or its predecessor was", first) { $0.card.hasPredecessor = true }
        silent("which a repeat does not show", .wait(.awaitingPhone)) {
            ($0.card.hasPredecessor, $0.card.repeats) = (true, 1)
        }
        silent("not again if that start may have arrived", .wait(.renewing)) { $0.card.attempts = 1 }
        silent("but if a list lacks it", .start(.renewal(attempt: 2), .renewing)) {
            ($0.card.attempts, $0.seen.reportedAt) = (1, now)
        }

        let unsent = decisions(silent.usual.with { $0.card.expiresAt = .zero })
        unsent("or it was never taken", .start(.renewal(attempt: 6), .renewing)) { $0.card.attempts = 5 }
        unsent("six times at most", .wait(.renewing)) { $0.card.attempts = 6 }
        unsent("with a pause that doubles", .wait(.renewing, until: due + 40 * minute)) {
            ($0.card.attempts, $0.card.sentAt) = (3, due)
        }
        unsent("of five seconds at least", .wait(.renewing, until: due + 5 * second)) {
            ($0.card.attempts, $0.card.sentAt, $0.wanted.policy) = (
                1, due, CardPolicy(renewAfterMilliseconds: minute)
            )
        }
    }

    @Test func anAndroidCardWithoutASubscriber() {
        let android = CardRules.started.with { $0.seen.phone = .android }
        let row = decisions(android)
        row("is started again", repeated) { ($0.card.repeats, $0.card.sentAt) = (2, now) }
        row("the fourth time later", .wait(.startLost, until: now + 15 * minute)) {
            ($0.card.repeats, $0.card.sentAt) = (3, now)
        }
        row("not for a closed start", .wait(.awaitingPhone)) { $0.wanted.isClosed = true }
        row("unless it was subscribed", repeated) { ($0.wanted.isClosed, $0.phase) = (true, .showing(.token)) }
        row("is subscribed for an update", CardDecision(.subscribe, .tokenLost)) { $0.wanted.hasUpdate = true }
        row("and once it is listed", CardDecision(.subscribe, .tokenLost)) {
            ($0.phase, $0.wanted.isLimited) = (.showing(.token), true)
            $0.list([1: .running])
        }
        row("and after an unfollow", CardDecision(.subscribe, .tokenLost)) { $0.wanted.audience = .left }

        let ended = decisions(android.with { $0.wanted.stage = .ended })
        ended("is subscribed for the end", CardDecision(.subscribe, .activityEnded))
        ended("not on an iPhone", .wait(.activityEnded)) { $0.seen.phone = Seen.Capabilities() }
        ended("not twice", .wait(.activityEnded)) { $0.seen.tokenSince = now }
        ended("not beyond the limit", .wait(.activityEnded)) { $0.wanted.reachedLimit = .activityTokens }
        ended("not with a dead token", .wait(.activityEnded)) { $0.wanted.startToken?.fault = .dead }
        ended("not without a generation", .wait(.activityEnded)) { $0.card.generation = 0 }
        ended("not after a restart", .wait(.activityEnded)) { $0.apply(.restarted) }
        ended("not after a dismissal", .wait(.activityEnded)) { $0.phase = .closed(.dismissed) }
        ended("not beside a start", .wait(.activityEnded)) { $0.isStartInLane = true }
        ended("not after a sign-out", .wait(.activityEnded)) { $0.wanted.audience = .signedOut }
    }

    @Test func aStartThatWentToAnIPhonesFCMToken() {
        let row = decisions(.started.with { ($0.phase, $0.seen.wasMisdirected) = (.showing(.token), true) })
        row("counts as never sent", .record(.misdirected, .starting)) { $0.wanted.dueAt = now }
        row("returns after the start's time", lost)
        row("not after a dismissal", .wait(.dismissed)) { $0.phase = .closed(.dismissed) }
    }

    @Test func aCardThatWasReportedAsEnded() {
        let row = decisions(.started.with { $0.phase = .closed(.ended) })
        let unfollowed = CardDecision.record(.withdrawn(endsToken: false), .unfollowed)
        row("stays away", .wait(.endedByApp)) { $0.list([1: .closed]) }
        row("names the setting", .wait(.activitiesOff)) { $0.wanted.activitiesEnabled = false }
        row("was swiped", .record(.listedClosed(.dismissed, endsToken: false), .dismissed)) { $0.list([1: .dismissed]) }
        row("runs in a newer list", confirmed) { $0.list([1: .running], ago: hour - 1) }
        row("ran in an older one", .wait(.endedByApp)) { $0.list([1: .running], ago: hour) }
        row("was nobody's choice", lost) { $0.list([1: .removed]) }
        row("went with its topic", unfollowed) { ($0.wanted.audience, $0.sent) = (.dropped, .init(.closed(.ended))) }
        row("went after an unfollow", unfollowed) { $0.wanted.audience = .left }
        row("without identity", .wait(.endedByApp)) { ($0.wanted.audience, $0.sent) = (.left, .init(.closed(.ended))) }

        let old = decisions(
            row.usual.with { ($0.card.sentAt, $0.since) = (now - 9 * hour, now) }.with {
                $0.list([1: .ended])
            })
        old("reached the time limit", .wait(.timeLimit))
        old("returns with renewal", lost) { $0.wanted.policy = .renewing }
    }

    @Test func aCardThatWasReportedAsDismissed() {
        let row = decisions(.started.with { ($0.phase, $0.card.generation) = (.closed(.dismissed), 2) })
        row("stays away", .wait(.dismissed)) { $0.list([1: .dismissed]) }
        row("whatever the list's cause", .wait(.dismissed)) { $0.list([2: .removed]) }
        row("after an unfollow too", .wait(.dismissed)) { $0.wanted.audience = .dropped }

        let token = decisions(row.usual.with { $0.seen.tokenSince = now })
        token("takes its successor along", .record(.listedClosed(.dismissed, endsToken: true), .dismissed)) {
            $0.list([1: .dismissed])
        }
        token("if it has one", .wait(.dismissed)) { $0.list([2: .dismissed]) }
    }

    @Test func aLostStartIsRepeatedWhenTheHourlyLimitHasPassed() {
        var held = CardRules.started.with { $0.list([:]) }.with { $0.wanted.isLimited = true }
        for _ in 0..<12 {
            held.seen.missingSince = held.missingSince(after: held.decide())
            held.now += 5 * minute
        }
        let row = decisions(held)
        row("not before", .wait(.limited, until: now + 65 * minute))
        row("without another list", repeated) { $0.wanted.isLimited = false }
        row("even if it is postponed once more", repeated) {
            $0.wanted.isLimited = false
            $0.seen.missingSince = $0.missingSince(after: $0.decide())
        }
        row("but not hours later", .wait(.startLost)) {
            ($0.wanted.isLimited, $0.now) = (false, now + 2 * hour)
        }
    }
}
