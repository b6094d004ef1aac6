import CarillonActivityTypes
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCards

/// What a phone without a card gets.
@Suite struct WithoutCardTests {
    let alerting = CardDecision(.start(.first, isQuiet: false), .starting)
    let quiet = CardDecision.start(.first, .starting)

    @Test func whoIsStarted() {
        let row = decisions(.withoutCard)
        row("a member", alerting)
        row("a stranger", .wait(.notInAudience)) { $0.wanted.audience = .never }
        row("one that has left", .wait(.unfollowed)) { $0.wanted.audience = .left }
        row("one that has left with its cards", .wait(.unfollowed)) { $0.wanted.audience = .dropped }
        row("one that has signed out", .wait(.signedOut)) { $0.wanted.audience = .signedOut }
        row("before its time", .wait(.scheduled, until: now + hour)) {
            ($0.wanted.stage, $0.wanted.dueAt) = (.scheduled, now + hour)
        }
        row("after the end", .wait(.activityEnded)) { $0.wanted.stage = .ended }
        row("a start is being sent", .wait(.starting, until: now + second)) {
            $0.phase = .sending
        }
        row("a lane has a start", .wait(.starting, until: now + second)) {
            $0.isStartInLane = true
        }
        row("the user's cards were ended", .wait(.endedByProducer)) { $0.wanted.isUserRevoked = true }
        row("this card was ended", .wait(.endedByProducer)) { $0.apply(.revoked(.device)) }
        row("this card was restarted since", quiet) {
            ($0.wanted.isUserRevoked, $0.card.generation) = (true, 1)
            $0.apply(.restarted)
        }
        row("the app has started it", CardDecision(.adopt, .shown)) { $0.seen.startedItself = true }
        row("but a later list lacks it", alerting) {
            ($0.seen.startedItself, $0.seen.tokenSince) = (true, now - hour)
            $0.list([:])
        }
    }

    @Test func aPausedStartIsRetried() {
        let row = decisions(.withoutCard.with { $0.wanted.stage = .paused })
        row("after five minutes", .wait(.starting, until: now + 5 * minute))
        row("also with renewal", .wait(.starting, until: now + 5 * minute)) {
            $0.wanted.policy = .renewing
        }
        row("sooner with a quick renewal", .wait(.starting, until: now + minute)) {
            $0.wanted.policy = CardPolicy(renewAfterMilliseconds: 32 * minute)
        }
        row("never without identity", .wait(.starting)) { $0.dropIdentity() }
    }

    @Test func obstacles() {
        let row = decisions(.withoutCard)
        row("switched off", .fail(.activitiesOff, .activitiesOff)) { $0.wanted.activitiesEnabled = false }
        row("no token", .fail(.noStartToken, .noStartToken)) { $0.wanted.startToken = nil }
        row("a dead token", .fail(.refused(reason: TokenFault.dead.name), .refused)) {
            $0.wanted.startToken?.fault = .dead
        }
        row("a token on trial", alerting) { ($0.wanted.startToken!.fault, $0.wanted.mayTryToken) = (.dead, true) }
        row("too many tokens", .fail(.refused(reason: "token-limit"), .refused)) {
            $0.wanted.reachedLimit = .activityTokens
        }
        row("the hourly limit", .fail(.limited, .limited)) { $0.wanted.isLimited = true }

        let again = decisions(.withoutCard.with { ($0.phase, $0.wanted.isLimited) = (.failed(.limited), true) })
        again(
            "a known obstacle is not recorded again", .wait(.limited, until: now + 5 * minute)
        ) { $0.list([:]) }
        again("but a later request records it", .fail(.limited, .limited)) { $0.wanted.isFirstPass = true }
        again("and so does another obstacle", .fail(.refused(reason: "token-limit"), .refused)) {
            $0.list([:])
            $0.wanted.reachedLimit = .activityTokens
        }
    }

    @Test func aLateDevice() {
        let row = decisions(.withoutCard.with { $0.wanted.dueAt = now - minute })
        row("is too late after late_start_ms", .wait(.tooLate))
        row("but not just before", alerting) { $0.wanted.dueAt += 1 }
        row("says that it is switched off", .wait(.activitiesOff)) { $0.wanted.activitiesEnabled = false }
        row("in the first pass", alerting) { $0.wanted.isFirstPass = true }
        row("of a closed start", .wait(.tooLate)) { ($0.wanted.isFirstPass, $0.wanted.isClosed) = (true, true) }
        row("of a topic", quiet) { $0.wanted.isByTopic = true }
        row("without identity", alerting) { $0.dropIdentity() }
        row("on a node with the right key", quiet) { $0.wanted.hasGainedKey = true }

        let listing = decisions(.withoutCard.with { $0.list([:]) })
        listing("that lists its cards, within eight hours", quiet) {
            $0.wanted.dueAt = now - 8 * hour + 1
        }
        listing("after them", .wait(.tooLate)) { $0.wanted.dueAt = now - 8 * hour }
        listing("with renewal", quiet) {
            ($0.wanted.dueAt, $0.wanted.policy) = (now - 8 * hour, .renewing)
        }
    }

    @Test func aFailedStartIsTriedAgain() {
        let refused = CardRules.withoutCard.with {
            ($0.phase, $0.since) = (.failed(.refused(reason: "Bad")), now - 500)
        }
        let row = decisions(refused)
        row("not without a cause", .wait(.refused))
        row("for a later request", alerting) {
            ($0.wanted.isFirstPass, $0.wanted.dueAt) = (true, now - 499)
        }
        row("not for the same one", .wait(.refused)) {
            ($0.wanted.isFirstPass, $0.wanted.dueAt) = (true, now - 500)
        }
        row("not outside its first pass", .wait(.refused)) { $0.wanted.dueAt = now - 499 }
        row("with the right key", alerting) { $0.wanted.hasGainedKey = true }
        row("below the limit that it met", alerting) { $0.phase = .failed(.refused(reason: "token-limit")) }
        row("not at that limit", .wait(.refused)) {
            ($0.phase, $0.wanted.reachedLimit) = (.failed(.refused(reason: "token-limit")), .activityTokens)
        }
        row("with a new token", alerting) { $0.wanted.startToken?.registeredAt = now - 499 }
        row("not with the same", .wait(.refused)) {
            $0.wanted.startToken?.registeredAt = now - 500
        }
        row("not with a dead one", .wait(.refused)) {
            $0.wanted.startToken = .init(registeredAt: now, fault: .dead)
        }
        row("with a first token", alerting) { $0.phase = .failed(.noStartToken) }
        row("not a minute later", .wait(.noStartToken)) {
            ($0.phase, $0.since) = (.failed(.noStartToken), now - minute)
        }
        row("not after a fast clock", .wait(.noStartToken)) {
            ($0.phase, $0.since) = (.failed(.noStartToken), now + minute)
        }
        row("once switched on", alerting) { ($0.phase, $0.wanted.activitiesEnabled) = (.failed(.activitiesOff), true) }
        row("not before", .wait(.activitiesOff)) { $0.phase = .failed(.activitiesOff) }
        row("not after the limit, whatever the token", .wait(.limited)) {
            ($0.phase, $0.wanted.startToken!.registeredAt) = (.failed(.limited), now)
        }
        row("after a newer list", alerting) { $0.list([:], ago: 499) }
        row("also one of this moment", alerting) { $0.list([:], ago: 0) }
        row("not after an older one", .wait(.refused)) { $0.list([:], ago: 500) }
        row("not after one from the future", .wait(.refused)) { $0.list([:], ago: -1) }

        let listing = decisions(refused.with { $0.list([:], ago: 2 * hour) })
        listing("after the limit, if the app lists its cards", alerting) { $0.phase = .failed(.limited) }
        listing("and with a token however late", alerting) {
            ($0.phase, $0.since) = (.failed(.noStartToken), now - hour)
        }
    }

    @Test func whoHearsTheAlert() {
        let row = decisions(.withoutCard)
        row("not a muted phone", quiet) { $0.wanted.isMuted = true }
        row("a follower within two seconds", alerting) {
            ($0.wanted.isByTopic, $0.wanted.dueAt) = (true, now - 1_999)
        }
        row("no later one", quiet) {
            ($0.wanted.isByTopic, $0.wanted.dueAt) = (true, now - 2_000)
        }
        row("not after a fallback", quiet) { ($0.wanted.hasFallback, $0.sent) = (true, .init(marks: .hadFallback)) }
        row("nor after one under a former name", quiet) {
            ($0.wanted.hasFallback, $0.seen.hadFallbackBefore) = (true, true)
        }
        row("unless this start has none", alerting) { $0.sent = CardRecord(marks: .hadFallback) }
        row("one that has had no fallback", alerting) { $0.wanted.hasFallback = true }
        row("not after a start that may have arrived", quiet) { $0.card.generation = 1 }
        row("after a card of the app's own", alerting) { $0.card.generation = 0 }

        let failed = decisions(.withoutCard.with { ($0.phase, $0.since) = (.failed(.noStartToken), now) })
        failed("after a start that has failed", alerting) { $0.card.generation = 1 }
        failed("unless a card came before that", quiet) { ($0.card.generation, $0.card.floor) = (1, 1) }
    }

    @Test func aRetiredCardReturns() {
        let row = decisions(.started.with { $0.apply(.withdrawn(endsToken: false)) })
        row("however late", quiet) { $0.wanted.isClosed = true }
        row("beside a card of the app's own", quiet) { $0.seen.startedItself = true }
        row("quietly without identity too", quiet) { $0.wanted.policy = nil }
        row("once it has a token", .wait(.noStartToken)) { $0.wanted.startToken = nil }

        let signedOut = decisions(.started.with { $0.apply(.signedOut) })
        signedOut("not with the token from before a sign-out", .wait(.signedOut)) {
            $0.wanted.startToken?.registeredAt = now - hour - 1
        }
        signedOut("nor without one", .wait(.signedOut)) { $0.wanted.startToken = nil }
        signedOut("with a later one", quiet) { $0.wanted.startToken?.registeredAt = now - hour }

        let later = decisions(
            signedOut.usual.with { $0.since = now }.with {
                $0.wanted.startToken?.registeredAt = now - 1
            })
        later("not if only its update token has changed hands", .wait(.signedOut))
        later("unless the phone reports again", quiet) { $0.list([:], ago: 0) }
        later("after a sign-out that was recorded late", quiet) { $0.wanted.hasSignedOut = true }
    }

    @Test func aUsersEndCoversADeviceThatWasSignedOut() {
        let row = Table(usual: .started.with { $0.wanted.isUserRevoked = true }) { $0.isRevoked }
        row("a card that was restarted since", false)
        row("signed out", true) { $0.apply(.signedOut) }
        row("and then restarted", false) { for event in [CardEvent.signedOut, .restarted] { $0.apply(event) } }
        decisions(row.usual)("which is recorded", .record(.revoked(.user), .endedByProducer)) { $0.apply(.signedOut) }
        row("waiting for room", false) { $0.apply(.dropped) }
        row("signed out while it waited", true) {
            $0.apply(.dropped)
            $0.wanted.hasSignedOut = true
        }
    }

    @Test func aUserWhoReturnsToAnotherPartIsStartedQuietly() {
        let row = decisions(.withoutCard.with { $0.seen.mayHaveAlertedElsewhere = true })
        row("soon after the start", .start(.first, .starting))
        row("even in that part's first pass", .start(.first, .starting)) { $0.wanted.isFirstPass = true }
    }
}
