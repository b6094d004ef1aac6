import CarillonActivityTypes
import CarillonClockLiterals
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCards

/// Renewal on a phone whose activities compete for room.
@Suite struct CrowdedRenewalTests {
    private let renewed = CardDecision.start(.renewal(attempt: 1), .renewing)
    private let old = CardRules.showing.with {
        ($0.wanted.policy, $0.card.sentAt, $0.seen.room) = (
            .renewing, now - 450 * minute, .contested
        )
        $0.list([1: .running])
    }

    @Test func aCardInItsLastHalfHourLeavesThePlaceToOthers() {
        let row = Table(usual: old) { $0.decideRenewal(of: $0.card, on: $0.phone) }
        row("until it has run out", .wait(.shown, until: now + 31 * minute))
        row("not earlier", renewed) { $0.now -= 1 }
        row("not later", renewed) { $0.now += 31 * minute }
        row("not without rivals", renewed) { $0.seen.room = .cleared }
        row("not if it may have stopped", renewed) { $0.list([1: nil]) }
        row("not if it is on time", renewed) { $0.wanted.policy = CardPolicy(renewAfterMilliseconds: 449 * minute) }
        row("not during a renewal", .start(.renewal(attempt: 2), .renewing)) {
            ($0.card.attempts, $0.card.expiresAt) = (1, .zero)
        }
    }

    @Test func aDroppedRenewalIsRepeatedWhenTheOldCardStops() {
        let dropped = old.with {
            $0.apply(
                .offered(Card(sentAt: now - 2 * minute, generation: 2), .renewal(attempt: 1)))
            $0.card.attempts = 3
        }
        let row = Table(usual: dropped) { $0.decideRenewal(of: $0.card, on: $0.phone).action }
        let nextAttempt = CardDecision.Action.wait(until: now + 38 * minute)
        row("not before", .wait(until: now + 31 * minute))
        row("then", .start(.repeated, isQuiet: true)) {
            ($0.now, $0.seen.room) = (now + 31 * minute, .cleared)
        }
        row("unless an attempt comes first", .wait(until: now + 18 * minute)) {
            $0.card.attempts = 2
        }
        row("or the phone was not full", nextAttempt) { $0.seen.room = .crowded }
        row("or it has arrived", nextAttempt) { $0.list([1: .running, 2: .running]) }
        row("or no card runs", nextAttempt) { $0.list([:]) }
        row("or the list is old", nextAttempt) { $0.since = now }
        row("or it left after that stop", nextAttempt) { $0.card.predecessorAge = 481 * 60 }
        row("or renewal is off", .wait(until: nil)) { $0.wanted.policy = .identifying }
    }

    @Test func aRenewalThatItsPredecessorKeptOutNeedsNoFreshList() {
        let lapsed = old.with { ($0.card.generation, $0.card.attempts) = (2, 1) }.with { $0.list([1: nil], ago: hour) }
        let row = Table(usual: lapsed) { $0.repeatTime(of: $0.card, $0.phone.presence) != nil }
        row("with a token", true)
        row("on a channel", true) { ($0.card.attempts, $0.card.isOnChannel, $0.seen.tokenSince) = (0, true, nil) }
        row("no renewal", false) { $0.card.attempts = 0 }
        row("renewal is off", false) { $0.wanted.policy = .identifying }
        row("with room", false) { $0.seen.room = .cleared }
        row("the old card runs", false) { $0.list([1: .running], ago: hour) }
        row("there was none", false) { $0.list([:], ago: hour) }
    }

    @Test func aCardThatLostItsTokenAtTheTimeLimitIsRenewed() {
        let row = decisions(old.with { ($0.seen.tokenSince, $0.now) = (nil, now + hour) })
        row("after a wait for room", renewed)
        row("not with room", .wait(.noUpdateToken)) { $0.seen.room = .ample }
        row("not before the limit", .wait(.noUpdateToken)) { $0.now = now - 1 }
        row("not two hours after it", .wait(.noUpdateToken)) { $0.now = now + 150 * minute }
        row("not without a list", .wait(.tokenLost)) { $0.seen = Seen() }
    }

    @Test func aWorkingCardDoesNotGiveWayToItsRenewal() {
        let row = Table(usual: old) { $0.givesWay(1, .wait(.phoneFull)) }
        row("with a token", false)
        row("without one", true) { $0.seen.tokenSince = nil }
        let channel = Table(
            usual: old.with { $0.card = Card(sentAt: now, generation: 2, isOnChannel: true) },
            ask: row.ask)
        channel("a young activity", true)
        channel("an old one", false) { $0.wanted.dueAt = 0 }
        channel("a mute", true) { ($0.wanted.dueAt, $0.card.isMuted) = (0, true) }
        channel("an old card", false) { ($0.card.predecessorDistance, $0.card.predecessorAge) = (1, 320 * 60 - 1) }
        channel("a young one", true) { ($0.card.predecessorDistance, $0.wanted.dueAt) = (1, 0) }
    }

    @Test func aMissingSuccessorLeavesTheOldCardShown() {
        let missing = old.with { ($0.card.generation, $0.card.attempts) = (2, 1) }
        let row = Table(usual: missing) { $0.phone.condition }
        row("while it works", .shown)
        row("not without updates", .startLost) { $0.seen.tokenSince = nil }
        row("not once retired", .startLost) { $0.card.floor = 2 }
        row("a full phone", .phoneFull) { $0.seen.room = .full }
        row("after three repeats", .startLost) { ($0.seen.room, $0.card.repeats) = (.full, 3) }
        row("with no old card", .startLost) { ($0.seen.room, $0.seen.cards) = (.full, []) }
        decisions(missing)("at the hourly limit", .wait(.shown, until: now + 5 * minute)) {
            $0.wanted.isLimited = true
        }
    }

    @Test func aSuccessorOnAFullPhoneWaitsForTheEnd() {
        let row = Table(
            usual: old.with {
                $0.apply(.endedForSuccessor); $0.seen.tokenSince = nil
            }
        ) { $0.freeingOwnRoom(.renewing) }
        row("not for an old one", nil)
        row("that a new owner sends again", .wait(.renewing, until: now + 3 * second)) {
            $0.wanted.loadedAt = now
        }
        row("not for a fast clock", nil) { $0.since = now + hour }
        row("no second end", nil) { ($0.phase, $0.seen.tokenSince) = (.withdrawn, now) }
        row("a channel gets none", .wait(.phoneFull)) { $0.card.isOnChannel = true }
    }
}
