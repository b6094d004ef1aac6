import CarillonActivityTypes
import CarillonClockLiterals
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCards

/// What a record and a list tell about the card on the phone.
@Suite struct RecordEvidenceTests {
    @Test func anOverdueTokenIsNoSignOfTheCard() {
        let rows: [(CardPhase, CardMarks, Int64)] = [
            (.sent(.overdue), .sent, 1), (.sent(.overdue), [], 2), (.sent(.accepted), .sent, 2),
        ]
        for (phase, marks, time) in rows {
            #expect(CardRecord(phase, marks: marks, since: 2, card: Card(sentAt: 1)).lastSignAt.milliseconds == time)
        }
    }

    @Test func aCardThatNeverHadAToken() {
        #expect(CardRecord(.sent(.accepted)).neverHadToken && CardRecord(marks: .sent).neverHadToken)
        #expect(!CardRecord(marks: [.sent, .tokenReported]).neverHadToken)
        let rows: [(CardMarks, UInt16, Bool)] = [([], 1, true), (.tokenReported, 1, false), ([], 2, false)]
        for (marks, generation, expected) in rows {
            let former = CardRecord(.sent(.accepted), marks: marks, card: Card(generation: generation).listed())
            var heir = CardRecord()
            _ = heir.apply(.inherited(former, keepsCard: false), now: now)
            #expect(heir.neverHadToken == expected)
        }
    }

    @Test func aCardThatWasListedWithoutAToken() {
        let row = Table(usual: .started.with { $0.card.notes = .listed }) { $0.sent.wasListedWithoutToken }
        row("a successor", true)
        row("its token has come", false) { $0.phase = .showing(.token) }
        row("on a channel", false) { $0.card.isOnChannel = true }
        row("the app's own", false) { $0.card.generation = 0 }
    }

    @Test func whatWasSent() {
        #expect(!CardRecord(marks: [.sent, .accepted]).lacksResponse)
        #expect(CardRecord(marks: .onChannel).isOnChannel)
        let cards = [Card(request: 1, generation: 1), Card(request: 1), Card(generation: 1)]
        #expect(cards.map(\.wasSent) == [true, false, false])
        #expect(CardRules.started.with { $0.apply(.dropped) }.sent.isWorthInheriting)
    }

    @Test func aListedPredecessorCountsUntilTheAppHasCheckedIt() {
        let row = Table(usual: .showing.with { ($0.card.generation, $0.card.floor) = (2, 2) }) {
            RunningCard(generation: 1, listedAt: now - 5 * minute, hasSuccessor: false)
                .fate(by: $0.sent, beganAt: now - hour, now: $0.now)
        }
        row("after five minutes", .checked)
        row("not before", .running) { $0.now -= 1 }
        row("not long after, when the answer may have changed", .running) { $0.now += minute }
        row("not if it is valid", .running) { $0.card.floor = 1 }
        row("not by a list before the start", .running) { $0.card.sentAt = now }
        row("on a channel", .checked) { $0.card.isOnChannel = true }
        row("after a restart", .checked) { $0.apply(.restarted) }
        row("not both", .running) {
            $0.card.isOnChannel = true; $0.apply(.restarted)
        }
        row("an unknown generation", .running) { $0.card = Card() }
    }

    @Test func aListIsRecordedOnlyIfItTellsSomethingNew() {
        let row = decisions(.onChannel.with { $0.list([1: .running]) })
        row("as expected", .wait(.shown))
        row("against the stored one", .record(.listedRunning(hasToken: false), .shown)) {
            $0.seen.contradictsStoredList = true
        }
    }

    @Test func aListWithoutTheAppsOwnCard() {
        let own = CardRules.showing.with {
            ($0.card.generation, $0.seen.tokenSince, $0.seen.reportedAt) = (
                0, now, now
            )
        }
        let row = Table(usual: own) { $0.phone.presence }
        row("may have crossed its token", .unknown)
        row("unless their order is known", .missing(.certain)) { $0.seen.hasTokenBeforeList = true }
        row("says nothing of a retired one", .unknown) {
            $0.seen.hasTokenBeforeList = true; $0.apply(.restarted)
        }
    }
}
