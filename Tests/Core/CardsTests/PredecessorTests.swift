import CarillonActivityTypes
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCards

/// A card beside those that came before it: its predecessor, a guest's, and those of a forgotten activity.
@Suite struct PredecessorTests {
    let successor = Card(
        sentAt: now - 2 * minute, expiresAt: now, generation: 2)

    func replacing(_ usual: CardRules) -> CardRules {
        usual.with {
            $0.apply(.offered(successor, .replacement))
            $0.apply(.answered(.accepted, .replacement, subscribes: false))
        }
    }

    @Test(arguments: [CardPhase.showing(.channel), .sent(.unknown)])
    func aChannelCardWorksUntilItsSuccessorHasAToken(phase: CardPhase) {
        var rules = replacing(.onChannel.with { $0.phase = phase })
        #expect(rules.phase == .showing(.channel) && !rules.card.isOnChannel)
        rules.apply(.successorRegistered(generation: 2))
        #expect(rules.phase == .showing(.token))
    }

    @Test(arguments: [false, true]) func anAlertFallsBackOnceThePredecessorIsGone(isOnChannel: Bool) {
        let usual = replacing(isOnChannel ? .onChannel : .showing)
        let row = Table(usual: usual) { "\($0.decide().reason.rawValue) \($0.getsFallback)" }
        row("no list", "replacing false")
        row("both run", "replacing false") { $0.list([1: .running, 2: .running]) }
        row("the list has crossed the start", "start-lost false") { $0.list([1: .running]) }
        row("only the successor runs", "no-update-token true") { $0.list([2: .running]) }
        row("the predecessor was removed", "no-update-token true") { $0.list([1: .removed, 2: .running]) }
        row("the app's own card runs too", "replacing false") { $0.list([0: .running, 2: .running]) }
        row("a list without statuses", "replacing false") { $0.list([2: nil]) }
        row("a list that was cut short", "replacing false") {
            $0.list([2: .running])
            $0.seen.isComplete = false
        }
    }

    @Test func aRevokedRecordRetiresTheGenerationsOfAFormerName() {
        var rules = CardRules.showing.with { $0.apply(.revoked(.user)) }
        rules.apply(.inherited(CardRecord(.showing(.token), card: Card(generation: 3)), keepsCard: false))
        #expect(rules.phase == .revoked(.user) && rules.card.hasRetired(3) && !rules.card.hasRetired(4))
    }

    @Test func aFirstStartRetiresTheGenerationsThatItSkips() {
        func floor(_ generation: UInt16, after former: UInt16?) -> UInt16 {
            Card(generation: generation).following(former.map { Card(generation: $0) }, for: .first).floor
        }
        #expect([floor(1, after: nil), floor(2, after: 1), floor(2, after: nil), floor(3, after: 1)] == [0, 0, 2, 3])
    }

    @Test func aCardWhoseSuccessorsAreDroppedStopsAtItsOwnTimeLimit() {
        var card = Card(sentAt: now, generation: 3)
        for (delay, purpose) in [(hour, StartPurpose.replacement), (2 * hour, .repeated), (3 * hour, .repeated)] {
            card = Card(sentAt: now + delay, generation: card.generation + 1).following(
                card, for: purpose)
            let listed = RunningCard(generation: 3, listedAt: card.sentAt + second, hasSuccessor: false)
            let stopped = [0, minute].map {
                listed.fate(
                    by: CardRecord(.showing(.token), card: card), beganAt: now - 20 * hour,
                    now: now + 8 * hour + $0)
                    == .stopped
            }
            #expect(stopped == [false, true])
        }
        var page: [StoredCard?] = [StoredCard(card: card), StoredCard(card: card).withoutPredecessor, nil]
        var read: [StoredCard?] = []
        #expect(Coder.decode(Coder.encode { StoredCard.code(&page, &$0) }) { StoredCard.code(&read, &$0) })
        #expect(read == page && read[0] != read[1])
    }

    @Test func startsThatAPNsNeverAcceptedGetMoreQuickRepeats() {
        let lost = CardRules.started.with {
            ($0.card.generation, $0.card.repeats, $0.card.sentAt) = (4, 3, now - minute)
            $0.since = now - minute
            $0.list([:], ago: 10 * second)
        }
        let row = decisions(lost)
        row("accepted", .wait(.startLost))
        row("never accepted", .start(.repeated, .startLost)) { $0.phase = .sent(.unknown) }
        row("stored, but lost in a failover", .start(.repeated, .startLost)) { $0.since = now - 2 * minute }
        row("six in all", .wait(.startLost)) { ($0.phase, $0.card.repeats) = (.sent(.unknown), 6) }
    }

    @Test func aRecordKnowsWhichGenerationsMayHaveLeft() {
        let record = CardRules.started.sent
        #expect(record.mayHaveSent(1) && !record.mayHaveSent(2) && !CardRecord().mayHaveSent(1))
        #expect(CardRecord(.sent(.accepted), marks: .sent).mayHaveSent(1))
    }

    @Test func aPageKeepsWhenEachWaitBegan() {
        var ledger = StartLedger(app: 0, instance: 1)
        for (index, status) in [
            StoredStatus(state: .pending, since: now - 90_500),
            StoredStatus(state: .joined, since: now - minute),
            StoredStatus(state: .dismissed, since: now),
        ].enumerated() {
            DeviceName(app: 0, user: [], device: [UInt8(index)]).withParts {
                ledger.append(user: $0, device: $1, status)
            }
        }
        let row = StartPageRows.encodeStates(0..<3, of: ledger)
        #expect(StartPageRows.decodeStates(row)?.states.map(\.since) == [now - 90_000, now, now])
    }

    @Test func aPageKeepsWhenEachCardHasStopped() {
        var ledger = StartLedger(app: 0, instance: 1)
        let times = [now, now - 1, now - minute, now - 900 * minute]
        for (index, state) in [StartState.channel, .dismissed, .ended, .signedOut].enumerated() {
            DeviceName(app: 0, user: [], device: [UInt8(index)]).withParts {
                ledger.append(
                    user: $0, device: $1, StoredStatus(state: state, since: times[index]))
            }
        }
        let row = StartPageRows.encodeStates(0..<4, of: ledger)
        #expect(StartPageRows.decodeStates(row)?.states.map(\.since) == times)
    }

    @Test func aRenewedCardThatHasRunOutIsNoSwipeInAnyPhase() {
        let row = decisions(.showing.with { ($0.wanted.policy, $0.card.generation) = (.renewing, 2) })
        row("reported as ended", .record(.listedRunning(hasToken: true), .shown)) {
            ($0.card.sentAt, $0.phase, $0.since) = (
                now - 3 * hour, .closed(.ended), now - 2 * minute
            )
            $0.list([1: .vanished, 2: .running])
        }
    }
}
