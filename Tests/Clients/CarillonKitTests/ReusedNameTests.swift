import Foundation
import Testing

@testable import CarillonKit

/// How the ledger keeps the runs of one name apart.
struct ReusedNameTests {
    private func ledger(_ steps: LedgerStep...) -> CardLedger { LedgerStep.play(steps).cards }

    @Test(
        arguments: [(1, 2, "dismissed"), (2, 2, "replaced"), (nil, 2, "replaced"), (nil, nil, "replaced")]
            as [(Int?, Int?, String)])
    func aSwipeCountsIfTheOtherCardIsOfAnEarlierRun(older: Int?, newer: Int?, status: String) {
        var cards = CardLedger()
        let now = Date(timeIntervalSince1970: 0)
        for (id, instance) in [("older", older), ("newer", newer)] {
            let card = CarillonCard(activity: "a", instance: instance, generation: 1, channel: false)
            cards.add(ActivitySnapshot(id: id, card: card, state: .running, token: nil), card: card, now: now)
        }
        cards.stop("newer", as: .dismissed, now: now)
        #expect(cards.summary == "running " + status)
    }

    @Test func aStartOutranksAHigherInstanceThatIsAnHourOld() {
        func current(after seconds: TimeInterval, _ step: LedgerStep) -> [String] {
            ledger(.add("a2", instance: 5), .wait(seconds), step).current.map(\.id)
        }
        #expect(current(after: 3_599, .add("a1")) == ["a2"])
        #expect(current(after: 3_600, .add("a1")) == ["a1"])
        #expect(current(after: 3_600, .add("a0")) == ["a2"], "a card that the app started does not")
        #expect(current(after: 3_600, .add("a1", instance: 5)) == ["a2"], "nor does an earlier generation")
    }

    @Test func anUnsentStopIsRestatedNearTheTimeLimit() {
        func restated(at seconds: TimeInterval, isUnsent: Bool = true, _ steps: LedgerStep...) -> String {
            var cards: CardLedger = LedgerStep.play([.add("a1")] + steps).cards
            cards.restateLateReports(now: Date(timeIntervalSince1970: seconds)) { _ in isUnsent }
            return cards.summary
        }
        let (end, loss): (LedgerStep, LedgerStep) = (.stop("a1", .ended), .stop("a1", .vanished))
        #expect(restated(at: 28_499, end) == "ended")
        #expect(restated(at: 28_500, end) == "removed")
        #expect(restated(at: 28_500, isUnsent: false, end) == "ended")
        #expect(restated(at: 28_500, end, .accepted) == "ended")
        #expect(restated(at: 27_899, loss) == "vanished")
        #expect(restated(at: 27_900, loss) == "dismissed")
        #expect(restated(at: 28_500, .wait(27_900), loss) == "vanished")
    }

    @Test func anEndIsLongOverAnHourAfterItsReport() {
        func isLongOver(_ steps: LedgerStep...) -> Bool {
            let (cards, now) = LedgerStep.play([.add("a1")] + steps)
            return cards.entries[0].isLongOver(now: now)
        }
        #expect(isLongOver(.stop("a1", .ended), .accepted, .wait(3_600)))
        #expect(!isLongOver(.stop("a1", .ended), .accepted, .wait(3_599)))
        #expect(!isLongOver(.stop("a1", .ended), .wait(3_600)))
        #expect(!isLongOver(.stop("a1", .dismissed), .accepted, .wait(3_600)))
    }
}
