import CarillonActivityTypes
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCards

/// Since when a card counts as missing, and when its start is repeated.
@Suite struct MissingCardTests {
    private let justMissed = CardRules.started.with {
        $0.list([:], ago: second)
        $0.seen.missingSince = now - 2 * second
    }

    private func remembered(after decision: CardDecision) -> Table<WallTime?> {
        Table(usual: justMissed) { $0.missingSince(after: decision) }
    }

    @Test func aWaitForAnotherReasonRemembersNothing() {
        let row = remembered(after: .wait(.limited, until: now + minute))
        row("of a card that runs", nil) { $0.list([1: .running]) }
        row("before the repeat is due", nil)
        row("unless it is due", now - 5 * second) { $0.seen.missingSince = now - 5 * second }
        row("or the phone is full", now - 2 * second) { $0.seen.room = .full }
    }

    @Test func onlyARepeatThatIsNearIsRemembered() {
        let near = remembered(after: .wait(.startLost, until: now + 10 * minute - 1))
        near("within ten minutes", now - 2 * second)
        near("not for a closed card", nil) { $0.phase = .closed(.dismissed) }
        remembered(after: .wait(.startLost, until: now + 10 * minute))("not later", nil)
        remembered(after: .wait(.startLost))("not without a time", nil) {
            $0.seen.missingSince = now - minute
        }
        remembered(after: .start(.repeated, .startLost))("until it has left", now - 2 * second)
        remembered(after: .start(.replacement, .replacing))("not after another start", nil)

        let full = remembered(after: .wait(.phoneFull))
        full("a wait for room keeps the time", now - 2 * second)
        full("but sets none", nil) { $0.seen.missingSince = nil }
    }

    @Test func theTimeOfARepeat() {
        let recent = justMissed.with {
            ($0.card.sentAt, $0.since) = (now - 10 * minute, now - 10 * minute)
        }
        let (soon, paused) = (now + 3 * second, now + 5 * minute)
        let row = Table(usual: recent) { $0.repeatTime(of: $0.card, .missing(.doubtful)) }
        row("the third", soon) { $0.card.repeats = 2 }
        row("the fourth", paused) { $0.card.repeats = 3 }
        row("the fourth on a full phone", soon) { ($0.card.repeats, $0.seen.room) = (3, .full) }
        row("the sixth without a response", soon) { ($0.card.repeats, $0.phase) = (5, .sent(.unknown)) }
        row("the seventh", paused) { ($0.card.repeats, $0.phase) = (6, .sent(.unknown)) }
        row("owed for two hours after the list", soon) { $0.now = $0.seen.reportedAt + 2 * hour - 1 }
        row("and no longer", nil) { $0.now = $0.seen.reportedAt + 2 * hour }
        #expect(recent.repeatTime(of: recent.card, .missing(.outdated)) == nil)
    }

    @Test func anAndroidListMayHaveCrossedTheStart() {
        let crossed = CardRules.showing.with {
            $0.seen.phone = .android
            $0.list([:], ago: hour - 15 * second + 1)
        }
        let row = Table(usual: crossed) { $0.phone.presence }
        row("within 15 seconds", .missing(.doubtful))
        row("not later", .missing(.certain)) { $0.seen.reportedAt += 1 }

        let loaded = Table(usual: crossed.with { $0.seen.mayLackLaterList = true }) { $0.phone.presence }
        loaded("a new owner assumes a later list", .missing(.outdated))
        loaded("unless the start had no response", .missing(.doubtful)) {
            $0.sent = CardRecord(.sent(.unknown), marks: .sent, since: $0.since, card: $0.card)
        }
        loaded("or the list came late", .missing(.doubtful)) { $0.seen.reportedAt += 1 }
    }
}
