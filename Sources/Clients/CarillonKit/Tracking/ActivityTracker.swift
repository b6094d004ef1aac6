import Foundation

/// Copies ActivityKit's cards and tokens into the store, and ends the cards that the ledger marks for removal.
@MainActor final class ActivityTracker {
    private let sources: [any ActivitySource]
    private let phone: any Phone
    private let store: Store
    private let onChange: @MainActor () -> Void
    private let onError: @MainActor (any Error) -> Void
    private var observed: Set<String> = []
    /// The sources of the observed cards that were not dismissed. An ended one can leave `activities` before that.
    private var undismissed: [String: any ActivitySource] = [:]
    private var removals: [String: Task<Void, Never>] = [:]

    init(
        sources: [any ActivitySource], phone: any Phone, store: Store, onChange: @escaping @MainActor () -> Void,
        onError: @escaping @MainActor (any Error) -> Void
    ) {
        self.sources = sources
        self.phone = phone
        self.store = store
        self.onChange = onChange
        self.onError = onError
        store.state.startTokens = store.state.startTokens.filter { tracks($0.key) }
        if store.state.appBuild != phone.appBuild {
            store.state.appBuild = phone.appBuild
            store.state.cards.noteAppUpdate()
        }
        for source in sources {
            source.observe(newActivity: onChange) { [type = source.attributesType] token in
                store.state.startTokens[type] = token
                onChange()
            }
        }
    }

    func tracks(_ attributesType: String) -> Bool { sources.contains { $0.attributesType == attributesType } }

    /// Reads the properties, which override what the streams have yielded.
    func read() {
        var states: [String: ActivitySnapshot.State] = [:]
        for source in sources {
            if let token = source.startToken { store.state.startTokens[source.attributesType] = token }
            for activity in source.activities {
                let isNew = observed.insert(activity.id).inserted
                if isNew { observe(activity, in: source) }
                // A dismissal is left to the stream, which may still hold the end that came before it.
                guard let card = activity.card, isNew || activity.state != .dismissed else { continue }
                store.state.cards.add(activity, card: card, now: phone.now)
                if let token = activity.token { store.state.cards.setToken(token, of: activity.id) }
                states[activity.id] = activity.state
            }
        }
        // A card that was gone at launch, while Live Activities were still on, has not gone with that setting.
        for entry in store.state.cards.entries where entry.isMissing == true && !observed.contains(entry.id) {
            if !phone.settings.activitiesEnabled { store.state.cards.stop(entry.id, as: .dismissed, now: phone.now) }
        }
        store.state.cards.noteRunning(Set(states.filter { $0.value == .running }.keys))
        let absent: ActivitySnapshot.State = phone.settings.activitiesEnabled ? .running : .dismissed
        for entry in store.state.cards.entries { apply(.state(states[entry.id] ?? absent), to: entry.id) }
        store.state.cards.preferOwnCards(now: phone.now)
    }

    /// Finds cards that disappeared unobserved. Call it only when the streams have nothing left to deliver.
    func reconcile() {
        read()
        let shown = sources.flatMap { $0.activities }.filter { $0.state != .dismissed }.map(\.id)
        store.state.cards.reconcile(shown: Set(shown), now: phone.now)
    }

    /// Does what the server's check says about a card, unless that has stopped meanwhile. Another user's card goes
    /// even after its end, because it would stay on the Lock Screen for hours.
    func follow(_ verdict: CardVerdict, for id: String) async {
        read()
        let statuses: [CardLedger.Status] = if case .foreign = verdict { [.running, .ended] } else { [.running] }
        guard store.state.cards.entries.contains(where: { $0.id == id && statuses.contains($0.status) }) else { return }
        switch verdict {
        case .keep: break
        case .remove, .foreign: store.state.cards.remove(as: .removed, now: phone.now) { $0.id == id }
        case .show(let content):
            await source(listing: id)?.show(content, in: id)
        }
    }

    func beginRemovals() {
        let marked = Set(store.state.cards.entries.filter(\.mustRemove).map(\.id))
        for id in marked.sorted() where removals[id] == nil {
            guard let source = undismissed[id] ?? source(listing: id) else { continue }
            removals[id] = Task { await source.remove(activity: id) }
        }
        removals = removals.filter { marked.contains($0.key) }
    }

    func finishRemovals() async {
        for removal in removals.values { await removal.value }
    }

    private func source(listing id: String) -> (any ActivitySource)? {
        sources.first { $0.activities.contains { $0.id == id } }
    }

    private func observe(_ activity: ActivitySnapshot, in source: any ActivitySource) {
        guard activity.card != nil else {
            let advice = "Pushed cards need `identify_cards` or `card_attribute`. Start local cards with the kit."
            onError(CarillonError("A \(source.attributesType) activity has no `carillon` attribute. \(advice)"))
            return
        }
        undismissed[activity.id] = source
        source.observe(activity: activity.id) { [weak self] change in
            if case .state(.dismissed) = change { self?.undismissed[activity.id] = nil }
            self?.apply(change, to: activity.id)
            self?.onChange()
        }
    }

    private func apply(_ change: ActivityChange, to id: String) {
        switch change {
        case .token(let token): store.state.cards.setToken(token, of: id)
        case .state(.running): break
        case .state(let state):
            // Turning Live Activities off removes every card, which says nothing about this one.
            let cause: CardLedger.Status = state == .ended ? .ended : .dismissed
            store.state.cards.stop(id, as: phone.settings.activitiesEnabled ? cause : .removed, now: phone.now)
        }
    }
}
