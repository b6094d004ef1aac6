import CarillonActivityTypes
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCards

/// A phone that has listed as many running cards as it can show.
@Suite struct RoomTests {
    private let waits = CardDecision.wait(.phoneFull)

    private func full(_ usual: CardRules, _ cards: KeyValuePairs<UInt16, ReportedCard.Status?> = [:]) -> CardRules {
        usual.with {
            $0.list(cards)
            $0.seen.room = .full
        }
    }

    /// Its renewal is due, and it is one of the five.
    private func old(_ usual: CardRules) -> CardRules {
        full(
            usual.with { ($0.wanted.policy, $0.card.sentAt) = (.renewing, now - 6 * hour) },
            [1: .running])
    }

    @Test func aFirstStartWaitsForRoom() {
        let row = decisions(full(.withoutCard))
        row("full", .fail(.phoneFull, .phoneFull))
        row("also over the hourly limit", .fail(.phoneFull, .phoneFull)) { $0.wanted.isLimited = true }
        row("without a start token", .fail(.noStartToken, .noStartToken)) { $0.wanted.startToken = nil }

        let waiting = decisions(full(.withoutCard).with { ($0.phase, $0.since) = (.failed(.phoneFull), now) })
        waiting("still full", waits)
        waiting("a listed card has stopped", CardDecision(.start(.first, isQuiet: false), .starting)) {
            $0.seen.room = .ample
        }
        waiting("a successor goes first", .wait(.phoneFull, until: now + 4 * second)) {
            ($0.seen.room, $0.seen.reportedAt) = (.ample, now - second)
        }
        waiting("room, but switched off", .wait(.activitiesOff)) {
            ($0.seen.room, $0.seen.reportedAt, $0.wanted.activitiesEnabled) = (
                .ample, now - second, false
            )
            $0.card = Card(generation: 1).retired(as: .withdrawn)
        }
        waiting("room, but over the hourly limit", .wait(.limited, until: now + 5 * minute)) {
            ($0.seen.room, $0.wanted.isLimited) = (.ample, true)
        }
        waiting("expired meanwhile", .wait(.tooLate)) { $0.wanted.isClosed = true }
        #expect(StoredStatus(state: .refused, reason: "phone-full").phase == .failed(.phoneFull))
        #expect(CardRecord(.failed(.phoneFull)).storedStatus.reason == "phone-full")
    }

    @Test func aDroppedStartIsNotRepeatedUntilThereIsRoom() {
        let row = decisions(full(.onChannel))
        row("missing", .record(.dropped, .phoneFull))
        row("after many repeats", .record(.dropped, .phoneFull)) {
            ($0.card.repeats, $0.card.sentAt) = (3, now - 2 * minute)
        }
        row("recorded", waits) { $0.apply(.dropped) }
        row("room, hours later", .start(.first, .starting)) {
            $0.apply(.dropped)
            ($0.seen.room, $0.now) = (.ample, now + 3 * hour)
        }
    }

    @Test func alertsFallBackOnlyWithoutACard() {
        let row = Table(usual: full(.withoutCard)) { $0.getsFallback }
        row("room, but over the hourly limit", true) {
            ($0.phase, $0.seen.room, $0.wanted.isLimited) = (.failed(.phoneFull), .ample, true)
        }
        row("waiting", true)
        row("muted", false) { $0.wanted.isMuted = true }
        row("the app has started one", false) { $0.list([0: .running]) }
        row("dropped", true) { $0 = full(.onChannel).with { $0.apply(.dropped) } }
        row("the old card still runs", false) { $0 = old(.onChannel) }
    }

    @Test func theAlertOfADroppedStartFallsBackWhileItIsNews() {
        let row = Table(
            usual: .started.with {
                ($0.wanted.hasFallback, $0.wanted.dueAt) = (true, now - minute)
            }
        ) {
            $0.decideFallback(for: .dropped)
        }
        row("recent", true)
        row("old", false) { $0.now += minute }
        row("a late follower", false) { $0.card.notes = .quiet }
        row("a quiet repeat", false) { $0.card.generation = 2 }
        row("muted", false) { $0.wanted.isMuted = true }
        row("heard", false) { $0.apply(.fallbackSent) }

        let early = row.usual.with {
            ($0.card.sentAt, $0.seen.reportedAt) = (
                now - 16 * second, now - 14 * second
            )
        }
        let crossed = Table(usual: early, ask: row.ask)
        crossed("the phone has not corrected its list", true)
        crossed("it could not, during a failover", false) { $0.wanted.loadedAt = now }
        crossed("or while the owner was cut off", false) { $0.now += 10 * second }
    }

    @Test func aRenewalWaitsUntilTheCardHasRunOut() {
        let row = decisions(old(.showing))
        row("due", waits)
        row("its dropped successor is not repeated", waits) {
            $0.apply(
                .offered(Card(sentAt: now - 2 * minute, generation: 2), .renewal(attempt: 1)))
        }
        row("the time limit has made room", .start(.renewal(attempt: 1), .renewing)) {
            $0.list([1: nil])
            ($0.seen.room, $0.seen.tokenSince, $0.now) = (.ample, nil, now + 2 * hour + minute)
        }
        for usual in [CardRules.showing, .onChannel] {
            #expect(old(usual).decideRemoval(ofCard: 1, isForeign: false) == nil && !old(usual).getsFallback)
        }
    }

    @Test func aTokenCardIsEndedForItsRestart() {
        let row = decisions(old(.showing).with { $0.apply(.restarted) })
        row("restarted", .record(.endedForSuccessor, .renewing))
        row("over the hourly limit", .wait(.limited, until: now + 5 * minute)) {
            $0.wanted.isLimited = true
        }
        row("no successor can be sent", .wait(.renewing, until: now + 5 * minute)) {
            $0.wanted.mayStartAgain = false
        }
        row("not among the five", waits) { $0.list([1: nil]) }

        let ended = decisions(
            old(.showing).with {
                ($0.since, $0.seen.tokenSince, $0.card.confirmed) = (now, nil, 1)
                $0.apply(.endedForSuccessor)
            })
        ended("the end has a lead", .wait(.renewing, until: now + 3 * second))
        ended("then the start", .start(.renewal(attempt: 1), .renewing)) { $0.now += 3 * second }
        ended("the end has not arrived", waits) {
            $0.apply(.offered(Card(sentAt: now, generation: 2), .renewal(attempt: 1)))
            $0.now += 2 * minute
            $0.list([1: .running])
        }
    }

    @Test func onlyTheAppRemovesACardWithoutAToken() {
        let restarted = full(.started, [1: .running]).with {
            $0.sent = CardRecord(
                $0.phase, marks: [.sent, .accepted], since: $0.since, card: $0.card)
            $0.apply(.listedRunning(hasToken: false))
            $0.apply(.restarted)
        }
        let row = decisions(restarted)
        row("restarted", waits)
        row("ended, and then restarted", waits) {
            $0.apply(.revoked(.device))
            $0.apply(.restarted)
        }
        row("removed", .start(.replacement, .replacing)) {
            $0.list([1: .removed])
            $0.seen.room = .ample
        }
        #expect(restarted.getsFallback)
        #expect(restarted.decideRemoval(ofCard: 1, isForeign: false) == .replaced)
        let ended = restarted.with { $0.apply(.revoked(.device)) }
        let listed = RunningCard(generation: 1, listedAt: ended.since, hasSuccessor: false)
        #expect(
            listed.fate(by: ended.sent, beganAt: now - hour, now: now)
                == .running)
    }

    @Test func onlyTheAppRemovesAChannelCard() {
        decisions(old(.onChannel))("due", waits)
        let restarted = old(.onChannel).with { $0.apply(.restarted) }
        let row = Table(usual: restarted) { $0.decideRemoval(ofCard: 1, isForeign: false) }
        row("restarted", .replaced)
        row("to be muted", .replaced) {
            $0 = old(.onChannel).with { ($0.wanted.isMuted, $0.wanted.choosesChannel) = (true, true) }
        }
        row("with room", nil) { $0.seen.room = .ample }
        row("over the hourly limit", nil) { $0.wanted.isLimited = true }
        row("no successor can be sent", nil) { $0.wanted.mayStartAgain = false }
        row("after the end", nil) { $0.wanted.stage = .ended }
        row("it has come since the list", nil) { $0.list([:]) }
    }

    @Test func aChannelCardMakesRoomForTheRepeatOfItsDroppedSuccessor() {
        let dropped = full(.onChannel, [1: .running]).with {
            ($0.card.generation, $0.card.sentAt, $0.seen.reportedAt) = (
                2, now - 5 * second, now - second
            )
        }
        let row = Table(usual: dropped) { $0.decideRemoval(ofCard: 1, isForeign: false) }
        row("right after the start", .replaced)
        row("right after a later list", .replaced) { $0.card.sentAt = now - 20 * minute }
        row("the list is older than the start", nil) { $0.seen.reportedAt = now - minute }
        row("with room", nil) { $0.seen.room = .ample }
        row("over the hourly limit", nil) { $0.wanted.isLimited = true }
        row("the successor was a renewal", nil) {
            ($0.wanted.policy, $0.wanted.dueAt) = (.renewing, now - 6 * hour)
        }
        row("the repeat has to pause", nil) { ($0.card.generation, $0.card.repeats) = (5, 3) }
        let paused = dropped.with { ($0.card.generation, $0.card.repeats) = (5, 3) }
        row("its pause ends in 16 s", .replaced) {
            $0 = paused.with { $0.card.sentAt = now - 884 * second }
        }
        row("its pause ends in 17 s", nil) {
            $0 = paused.with { $0.card.sentAt = now - 883 * second }
        }
    }

    @Test func aMissingCardKeepsItsPlaceInTheLine() {
        let row = Table(usual: .started.with { $0.list([:], ago: second) }) { $0.missingSince(after: $0.decide()) }
        row("from the first list that lacks it", now - second)
        row("not from a later one", now - 3 * second) {
            $0.seen.missingSince = now - 3 * second
        }
        row("while only room is lacking", now - minute) {
            $0 = full(.onChannel, [1: .running]).with {
                ($0.card.generation, $0.seen.missingSince) = (2, now - minute)
            }
        }
        row("not once it is listed", nil) { $0.list([1: .running]) }
    }

    @Test func aListedCardStopsCounting() {
        let row = Table(usual: .showing) {
            let listed = RunningCard(generation: 1, listedAt: $0.seen.reportedAt, hasSuccessor: $0.seen.cards.count > 1)
            return listed.fate(by: $0.sent, beganAt: now - hour, now: $0.now) == .stopped
        }
        row("running", false)
        row("at eight hours", false) { $0.now += 7 * hour }
        row("a minute later", true) { $0.now += 7 * hour + minute }
        row("listed even later", false) {
            ($0.now, $0.seen.reportedAt) = (
                now + 8 * hour, now + 8 * hour
            )
        }
        row("five minutes after that list", true) {
            ($0.now, $0.seen.reportedAt) = (
                now + 8 * hour + 5 * minute, now + 8 * hour
            )
        }
        row("listed beside its successor", true) {
            $0.list([1: .running, 2: .running])
            ($0.card.generation, $0.seen.reportedAt) = (2, now - 5 * minute)
        }
        row("its successor was dropped", false) {
            ($0.card.generation, $0.seen.reportedAt) = (2, now - 5 * minute)
        }
        row("a restart since that list does not remove it from a channel", false) {
            ($0.card.generation, $0.card.isOnChannel, $0.seen.reportedAt) = (
                2, true, now - 5 * minute
            )
            $0.apply(.restarted)
        }
        row("and it can be eight hours old", true) {
            ($0.card.generation, $0.seen.reportedAt, $0.now) = (
                2, now - 5 * minute, now + 7 * hour + minute
            )
        }
        row("it came after its start was repeated", false) {
            ($0.card.generation, $0.card.repeats, $0.seen.reportedAt, $0.now) = (
                2, 1, now - 5 * minute, now + 7 * hour
            )
        }
        row("listed before it", false) {
            ($0.card.generation, $0.seen.reportedAt) = (2, now - 2 * hour)
        }
        row("ended", true) { $0.apply(.revoked(.device)) }
        row("the end is under way", false) { ($0.phase, $0.since) = (.withdrawn, now) }
        row("listed after its end", false) {
            ($0.phase, $0.seen.reportedAt) = (.withdrawn, now)
        }
        row("on a channel", false) { ($0.phase, $0.card.isOnChannel) = (.withdrawn, true) }
        row("ended for its successor", false) { $0.apply(.endedForSuccessor) }
    }
}
