import CarillonActivityTypes
import CarillonClockLiterals
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCards

/// What a phone's list says about its latest start.
@Suite struct PresenceTests {
    let row = Table(usual: .started.with { $0.card.generation = 2 }) { $0.phone.presence }

    @Test func aListedCard() {
        row("runs", .running) { $0.list([2: .running]) }
        row("of a generation that the record lacks", .running) { $0.list([3: .running]) }
        row("without a status", .arrived) { $0.list([2: nil]) }
        row("of the app's own", .running) { $0.list([0: .running, 2: .dismissed]) }
        row("is no successor", .missing(.certain)) {
            $0 = $0.with { $0.list([0: .running]) }.with { $0.card.hasPredecessor = true }
        }
        row("runs beside a dismissed twin", .running) { $0.list([2: .dismissed, 2: .running]) }
        row("is dismissed", .closed(.dismissed, generation: 2)) { $0.list([2: .dismissed]) }
        row("has vanished", .closed(.dismissed, generation: 2)) { $0.list([2: .vanished]) }
        row("is closed", .closed(.ended, generation: 2)) { $0.list([2: .closed]) }
        row("has ended", .closed(.ended, generation: 2)) { $0.list([2: .ended]) }
        row("was removed", .gone(atTimeLimit: false)) { $0.list([2: .removed]) }
        row("counts for nothing without a record", .unknown) {
            $0 = $0.with { $0.list([2: .running]) }.with { $0.dropIdentity() }
        }
    }

    @Test func anotherGeneration() {
        row("a dismissed predecessor counts", .closed(.dismissed, generation: 1)) {
            $0.list([1: .dismissed, 2: .running])
        }
        row("an ended one does not", .missing(.certain)) { $0.list([1: .ended]) }
        row("nor a running one", .missing(.certain)) { $0.list([1: .running]) }
        row("nor a card of the app's own", .missing(.certain)) { $0.list([0: .dismissed]) }
        row("nor a later one", .missing(.certain)) { $0.list([3: .dismissed]) }
        row("nor a retired one", .missing(.certain)) {
            $0.card.floor = 2
            $0.list([1: .dismissed])
        }
        row("an adopted card counts", .closed(.dismissed, generation: 0)) {
            $0.card.generation = 0
            $0.list([0: .dismissed])
        }
    }

    @Test func theLastTenMinutesCountAsTheTimeLimit() {
        let old = Table(
            usual: row.usual.with { $0.card.sentAt = now - 470 * minute }, ask: row.ask)
        old("ended", .gone(atTimeLimit: true)) { $0.list([2: .ended], ago: 0) }
        old("just before", .closed(.ended, generation: 2)) { $0.list([2: .ended], ago: 1) }
        old("vanished", .gone(atTimeLimit: true)) { $0.list([2: .vanished], ago: 0) }
        old("a vanished predecessor", .closed(.dismissed, generation: 1)) { $0.list([1: .vanished], ago: 0) }
        old("the end was reported earlier", .closed(.ended, generation: 2)) {
            $0.phase = .closed(.ended)
            $0.list([2: .ended], ago: 0)
        }
    }

    @Test func aRenewedCardThatHasVanished() {
        let renewed = Table(usual: row.usual.with { $0.list([1: .vanished, 2: .running], ago: 0) }) {
            PhoneState($0.sent, seen: $0.seen, renewalAge: 450 * minute, now: now).presence
        }
        renewed("has reached its time limit", .running) { $0.card.sentAt = now - 20 * minute }
        renewed("was swiped before that", .closed(.dismissed, generation: 1)) {
            $0.card.sentAt = now - 19 * minute
        }
    }

    @Test func aListWithoutTheCard() {
        let empty = Table(usual: row.usual.with { $0.list([:]) }, ask: row.ask)
        empty("shows that it is missing", .missing(.certain))
        empty("unless it is as old as the start", .unknown) { $0.card.sentAt = now - minute }
        empty("or cut short", .unknown) { $0.seen.isComplete = false }
        empty("or the app has started the card", .unknown) { $0.card.generation = 0 }
        empty("an adopted token needs its card", .missing(.certain)) {
            ($0.card.generation, $0.seen.tokenSince) = (0, 0)
        }
        empty("or a token may have overtaken it", .unknown) {
            $0.seen.tokenSince = now - 70 * second + 1
        }
        empty("an older token shows nothing", .missing(.certain)) {
            $0.seen.tokenSince = now - 70 * second
        }
        empty("nor a predecessor's", .missing(.certain)) {
            ($0.seen.tokenSince, $0.card.attempts) = (now, 1)
        }
        empty("nor a start's own subscriber", .missing(.certain)) {
            ($0.seen.tokenSince, $0.seen.phone) = (now, .android)
        }
    }

    @Test func aListThatALaterOneMayHaveFollowed() {
        let lost = Table(usual: row.usual.with { $0.list([:]) }.with { $0.seen.mayLackLaterList = true }, ask: row.ask)
        lost("is doubtful", .missing(.doubtful))
        lost("is outdated if a list has confirmed the card", .missing(.outdated)) { $0.card.confirmed = 2 }
        lost("also on a channel", .missing(.outdated)) { ($0.phase, $0.since) = (.showing(.channel), now) }
        lost("is certain after the card's token", .missing(.certain)) {
            $0.seen.tokenSince = now - hour
        }
        lost("even if that was lost", .missing(.certain)) { $0.phase = .showing(.token) }
        lost("but not after its predecessor's", .missing(.doubtful)) {
            ($0.seen.tokenSince, $0.card.attempts) = (now - hour, 1)
        }
    }

    @Test(arguments: [(0, 0, Room.ample), (2, 2, .ample), (3, 1, .crowded), (2, 3, .cleared), (3, 2, .contested)])
    func room(running: Int, stopped: Int, room: Room) {
        let cards = (0..<running + stopped).map {
            ReportedCard(activity: [UInt8($0)], status: $0 < running ? .running : .ended)
        }
        #expect(Room(beside: cards) == room)
    }
}
