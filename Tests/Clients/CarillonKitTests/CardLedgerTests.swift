import Foundation
import Testing

@testable import CarillonKit

/// An event in a ledger. In a card's ID, the letter is its name and the digit its generation.
enum LedgerStep {
    case add(String, instance: Int = 1, channel: Bool = false, state: ActivitySnapshot.State = .running)
    case token(String)
    case stop(String, CardLedger.Status)
    case remove(String, CardLedger.Status)
    case running(Set<String>)
    case shown(Set<String>)
    case keep(String, sparing: Bool)
    case wait(TimeInterval)
    case accepted

    /// Returns the ledger and the time after the steps.
    static func play(_ steps: [LedgerStep]) -> (cards: CardLedger, now: Date) {
        var (cards, now) = (CardLedger(), Date(timeIntervalSince1970: 0))
        for step in steps {
            switch step {
            case .add(let id, let instance, let channel, let state):
                let card = CarillonCard(id: id, instance: instance, channel: channel)
                cards.add(ActivitySnapshot(id: id, card: card, state: state, token: nil), card: card, now: now)
            case .token(let id): cards.setToken("token", of: id)
            case .stop(let id, let cause): cards.stop(id, as: cause, now: now)
            case .remove(let id, let cause): cards.remove(as: cause, now: now) { $0.id == id }
            case .running(let ids): cards.noteRunning(ids)
            case .shown(let ids): cards.reconcile(shown: ids, now: now)
            case .keep(let id, let sparing):
                for kept in cards.entries where kept.id == id {
                    cards.removeDuplicates(of: kept, sparingOldest: sparing, now: now)
                }
            case .wait(let seconds): now += seconds
            case .accepted: cards.noteListAccepted(now: now)
            }
        }
        return (cards, now)
    }
}

extension CarillonCard {
    init(id: String, instance: Int = 1, channel: Bool = false) {
        let generation = Int(id.dropFirst()) ?? 0
        self.init(activity: String(id.prefix(1)), instance: instance, generation: generation, channel: channel)
    }
}

extension CardLedger {
    /// The statuses in order, with "!" for a card that is to be taken off the screen.
    var summary: String { entries.map { $0.status.rawValue + ($0.mustRemove ? "!" : "") }.joined(separator: " ") }
}

/// Each row starts with the running card "a1".
struct CardLedgerTests {
    private let swipe: LedgerStep = .stop("a1", .dismissed)
    private let end: LedgerStep = .stop("a1", .ended)
    private let second: LedgerStep = .add("a2")

    private func row(_ name: Comment, _ steps: [LedgerStep], _ summary: String) {
        #expect(LedgerStep.play([.add("a1")] + steps).cards.summary == summary, name)
    }

    private func row(_ name: Comment, _ steps: [LedgerStep], listed: Set<String>, current: [String]) {
        let (cards, now) = LedgerStep.play([.add("a1")] + steps)
        #expect(Set(cards.listed(now: now).map(\.id)) == listed, name)
        #expect(cards.current.map(\.id) == current, name)
    }

    @Test func aStopIsBlamedOnItsRealCause() {
        let both: [LedgerStep] = [second, .running(["a1", "a2"])]
        row("the dismissal after an end is no swipe", [end, swipe], "ended")
        row("a late swipe counts", [.wait(28_499), swipe], "dismissed")
        row("the eight-hour limit is no swipe", [.wait(28_500), swipe], "removed")
        row("the app's end counts at any age", [.wait(28_500), .stop("a1", .closed)], "closed")
        row("so does a replacement", [.wait(28_500), .stop("a1", .replaced)], "replaced")
        row("swiping the older twin keeps the newer", both + [swipe], "replaced running")
        row("swiping the newer twin keeps the older", both + [.stop("a2", .dismissed)], "running replaced")
        row("swiping both counts", both + [.stop("a2", .dismissed), swipe], "dismissed replaced")
        let other: [LedgerStep] = [.add("b3"), .stop("a2", .dismissed), swipe]
        row("another name is no successor", both + other, "dismissed replaced running")
        row("a swipe before the renewal counts", [second, .running(["a2"]), swipe], "dismissed running")
        row("a missing renewal is no twin", [second, .running(["a1"]), swipe], "dismissed running")
        row("another name is no twin", [.add("b1"), .stop("b1", .dismissed)], "running dismissed")
        row("a stopped card is no twin", [second, end, .stop("a2", .dismissed)], "ended dismissed")
        row("a sign-out takes ended cards too", [end, .remove("a1", .disowned)], "disowned!")
        row("a removal keeps the first cause", [swipe, .remove("a1", .removed)], "dismissed!")
    }

    @Test func aCardArrivesOrComesBack() {
        let lost: [LedgerStep] = [.running([]), .shown([])]
        row("a card that iOS hid comes back", lost + [.add("a1")], "running")
        row("also after a setting", [.running([]), .stop("a1", .removed), .add("a1")], "running")
        row("not as an ended one", lost + [.add("a1", state: .ended)], "vanished")
        row("not after a swipe", [.running([]), swipe, .add("a1")], "dismissed")
        row("not if it was never missing", [.running(["a1"]), .stop("a1", .removed), .add("a1")], "removed")
        row("not while it is removed", [.running([]), .remove("a1", .removed), .add("a1")], "removed!")
        for status: CardLedger.Status in [.dismissed, .vanished, .closed] {
            row("a refusal outlasts a renewal", [.stop("a1", status), second], "\(status.rawValue) running")
        }
        row("an end does not", [end, second], "replaced running")
        row("a new instance lifts a refusal", [swipe, .add("a2", instance: 2)], "replaced running")
        row("so does a repeated start", [swipe, .add("a01")], "replaced running")
        row("another name changes nothing", [end, .add("b2")], "ended running")
        row("a former user's card stays so", [.remove("a1", .disowned), second], "disowned! running")
        row("a shown card does not vanish", [.add("b1"), .shown(["b1"])], "vanished running")
        row("a swipe is kept for a day", [swipe, .wait(86_400), .shown([])], "dismissed")
        row("and then forgotten", [swipe, .wait(86_401), .shown([])], "")
        row("unless it is on the screen", [end, .wait(86_401), .shown(["a1"])], "ended")
        let back = LedgerStep.play([.add("a1")] + lost + [.accepted, .add("a1")]).cards.entries
        #expect(back.map(\.stoppedAt) == [nil] && back.map(\.reportedAt) == [nil], "a returned card does not age out")
    }

    @Test func onlyDuplicatesLeaveTheScreen() {
        let (keep, spare): (LedgerStep, LedgerStep) = (.keep("a2", sparing: false), .keep("a2", sparing: true))
        row("the older twin goes", [.token("a1"), second, .add("b3"), keep], "replaced! running running")
        row("it stays while only it gets updates", [.token("a1"), second, spare], "running running")
        row("without a token it gets none", [second, spare], "replaced! running")
        row("a channel needs none", [.add("a0", channel: true), second, spare], "running replaced! running")
        let (older, live): ([LedgerStep], [LedgerStep]) = ([.add("a0"), .token("a0")], [.token("a1"), second, spare])
        row("a stopped card is not spared", older + [.stop("a0", .ended)] + live, "replaced! running running")
        row("a missing one is passed over", older + [.running(["a1"])] + live, "running running running")
        row("so is another name", [.add("b0"), .token("b0")] + live, "running running running")
        row("a missing card replaces nothing", [second, .running(["a1"]), keep], "running running")
        row("a missing card may have been swiped", [second, .running(["a2"]), keep], "running running")
        row("an earlier instance's result goes", [end, .add("a2", instance: 2), keep], "replaced! running")
        row("its running card goes", [.add("a2", instance: 2), keep], "replaced! running")
    }

    @Test func theServerHearsOfTheCardsThatMatter() {
        row("all running cards, in any order of arrival", [.add("a0")], listed: ["a0", "a1"], current: ["a1"])
        row("an instance outranks a generation", [.add("a0", instance: 2)], listed: ["a0", "a1"], current: ["a0"])
        row("of equals the later is current", [.add("a01")], listed: ["a01", "a1"], current: ["a01"])
        row("a refusal beside its renewal", [swipe, second], listed: ["a1", "a2"], current: ["a2"])
        row("no superseded end", [end, second], listed: ["a2"], current: ["a2"])
        row("a start that arrived", [second, .stop("a2", .dismissed)], listed: ["a1", "a2"], current: ["a1"])
        row("no card of a former user", [.remove("a1", .disowned)], listed: [], current: [])
        row("an end until it is reported", [.accepted, end, .wait(7_200)], listed: ["a1"], current: ["a1"])
        row("and for an hour more", [end, .accepted, .wait(3_599)], listed: ["a1"], current: ["a1"])
        row("from the first report", [end, .accepted, .wait(3_600), .accepted], listed: [], current: ["a1"])
        let swipes: [LedgerStep] = (1...64).flatMap { [.wait(1), .add("b\($0)"), .stop("b\($0)", .dismissed)] }
        let newest = Set<String>((2...64).map { "b\($0)" } + ["a1"])
        row("a full list drops the oldest stop", swipes, listed: newest, current: ["b64", "a1"])
    }
}
