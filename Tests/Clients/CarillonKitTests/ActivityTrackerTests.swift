import Foundation
import Testing

@testable import CarillonKit

/// A phone whose properties and streams a test sets by hand.
@MainActor final class MemoryPhone: Phone, ActivitySource, StateFile {
    let attributesType: String = "T"
    let now = Date(timeIntervalSince1970: 0)
    var activities: [ActivitySnapshot] = []
    var startToken: String?
    var isEnabled: Bool = true
    var yieldStartToken: (@MainActor (String) -> Void)?
    var observers: [String: @MainActor (ActivityChange) -> Void] = [:]
    var calls: [String] = []

    var settings: PhoneSettings {
        .init(
            osVersion: "18", language: nil, environment: .sandbox, activitiesEnabled: isEnabled, frequentUpdates: true)
    }

    func observe(foreground: @escaping @MainActor () -> Void, settings: @escaping @MainActor () -> Void) {}
    func observe(newActivity: @escaping @MainActor () -> Void, startToken: @escaping @MainActor (String) -> Void) {
        yieldStartToken = startToken
    }
    func observe(activity id: String, _ handler: @escaping @MainActor (ActivityChange) -> Void) {
        #expect(observers.updateValue(handler, forKey: id) == nil, "an activity is observed twice")
    }
    func after(_ seconds: TimeInterval, _ action: @escaping @MainActor () -> Void) {}
    func beginBackgroundTask() -> @MainActor () -> Void { {} }
    func remove(activity id: String) async { calls.append("remove \(id)") }
    func show(_ content: CardContent, in id: String) async { calls.append("show \(id)") }
    func read() -> Store.State? { Store.State(startTokens: ["T": "stored", "Untracked": "stale"]) }
    func write(_ state: Store.State) {}

    /// Lists the card "a1", or nothing.
    func list(_ state: ActivitySnapshot.State?, token: String? = nil, card: CarillonCard? = CarillonCard(id: "a1")) {
        activities = state.map { [ActivitySnapshot(id: "a1", card: card, state: $0, token: token)] } ?? []
    }

    func yield(_ change: ActivityChange) { observers["a1"]?(change) }
}

@MainActor struct ActivityTrackerTests {
    private func launch(_ first: ActivitySnapshot.State? = .running) -> (MemoryPhone, Store, ActivityTracker) {
        let phone = MemoryPhone()
        let store = Store(file: phone)
        let tracker = ActivityTracker(
            sources: [phone], phone: phone, store: store, onChange: { phone.calls.append("change") },
            onError: { _ in phone.calls.append("error") })
        phone.list(first)
        tracker.read()
        return (phone, store, tracker)
    }

    @Test func aCardsFateIsReadFromListAndStream() {
        func row(_ name: Comment, _ read: String, _ reconciled: String? = nil, _ event: (MemoryPhone) -> Void) {
            let (phone, store, tracker) = launch()
            event(phone)
            tracker.read()
            #expect(store.state.cards.summary == read, name)
            tracker.reconcile()
            #expect(store.state.cards.summary == reconciled ?? read, name)
        }
        row("a live card stays", "running") { $0.yield(.state(.running)) }
        row("a swipe is noted", "dismissed") { $0.yield(.state(.dismissed)) }
        row("an end is noted without the stream", "ended") { $0.list(.ended) }
        row("a listed dismissal waits for the stream", "running", "vanished") { $0.list(.dismissed) }
        row("so does an absence", "running", "vanished") { $0.list(nil) }
        row("turning activities off is no swipe", "removed") { ($0.isEnabled, $0.activities) = (false, []) }
        let (_, store, _) = launch(.dismissed)
        #expect(store.state.cards.summary == "dismissed", "a swipe before the launch is noted")
        #expect(store.state.cards.entries.first?.isMissing == true, "and is no twin of a later card")
    }

    @Test func tokensComeFromStreamsAndProperties() {
        let (phone, store, tracker) = launch()
        #expect(store.state.startTokens == ["T": "stored"], "only a dropped type loses its token")
        phone.yieldStartToken?("s1")
        phone.yield(.token("t1"))
        #expect(store.state.startTokens["T"] == "s1" && store.state.cards.entries.first?.token == "t1")
        #expect(phone.calls == ["change", "change"], "each token is uploaded")
        phone.startToken = "s2"
        phone.list(.running, token: "t2")
        tracker.reconcile()
        #expect(store.state.startTokens["T"] == "s2" && store.state.cards.entries.first?.token == "t2")
        let (bare, _, bareTracker) = launch(nil)
        bare.list(.running, card: nil)
        for _ in 1...2 { bareTracker.read() }
        #expect(bare.calls == ["error"] && bare.observers.isEmpty, "a card without a label is reported once")
    }

    @Test func aVerdictAppliesOnlyToARunningCard() async {
        let show = CardVerdict.show(CardContent(aps: [:], seconds: 1))
        let rows: [(Comment, CardVerdict, ActivitySnapshot.State?, ActivitySnapshot.State, [String])] = [
            ("a kept card is untouched", .keep, .running, .running, []),
            ("a missed update is shown", show, .running, .running, ["show a1"]),
            ("but not over an end", show, .ended, .running, []),
            ("a stray card is removed once", .remove, .running, .running, ["remove a1"]),
            ("also if it ends and leaves the list", .remove, nil, .ended, ["remove a1"]),
            ("a card that has ended keeps its final state", .remove, .ended, .ended, []),
            ("unless it is another user's", .foreign, .ended, .ended, ["remove a1"]),
            ("but not once it is off the screen", .remove, nil, .dismissed, []),
        ]
        for (name, verdict, listed, next, calls) in rows {
            let (phone, _, tracker) = launch()
            phone.list(listed)
            phone.activities.append(.init(id: "b1", card: CarillonCard(id: "b1"), state: .running, token: nil))
            await tracker.follow(verdict, for: "a1")
            phone.yield(.state(next))
            for _ in 1...2 {
                tracker.beginRemovals()
                await tracker.finishRemovals()
            }
            #expect(phone.calls.filter { $0 != "change" } == calls, name)
        }
    }
}
