import Wire

/// Identifies an event in all parts of a split activity. A `Version` cannot, because each part assigns its own.
package struct EventReference: Hashable, Sendable {
    /// The 64-bit hash of the event ID (`EventID.mark`).
    package private(set) var mark: UInt64
    package private(set) var instance: UInt32

    package init(mark: UInt64 = 0, instance: UInt32 = 0) {
        self.mark = mark
        self.instance = instance
    }

    package init(_ record: EventRecord) { self.init(mark: record.eventMark, instance: record.instance) }

    mutating func code(_ coder: inout Coder) {
        coder.field(&mark)
        coder.field(&instance)
    }
}

/// What has become of an event in one part of a split activity, or in all together.
package struct EventResult: Hashable, Sendable {
    /// Whether a part of a split activity has the event, and subscribers for it. Raw values are sent in mesh messages.
    package enum Participation: UInt8, Sendable {
        /// The part never got the event, or no longer remembers it.
        case absent
        /// The part has released the event and had no subscriber for it.
        case idle
        case active
    }

    /// The result that a partition reports for a scheduled event that it lost in a recovery from data loss. The
    /// activity counts it as `unknown`.
    package static let lost = EventResult(.active, .failed(reason: "lost"))

    package var participation: Participation
    package var outcome: EventOutcome
    package var tally: Tally
    package var isDemoted: Bool = false

    package init(
        _ participation: Participation = .active, _ outcome: EventOutcome = .accepted, _ tally: Tally = Tally()
    ) {
        self.participation = participation
        self.outcome = outcome
        self.tally = tally
    }

    /// Combines the results of a split activity and all its partitions, by the same rules that combine the results of
    /// one key's subscribers. The outcome is final once that of every `active` part is.
    package init(sumOf parts: [EventResult]) {
        let active: [EventResult] = parts.filter { $0.participation == .active }
        self.init(active.isEmpty ? .idle : .active)
        for part in active { tally.add(part.tally) }
        isDemoted = active.contains(where: \.isDemoted)
        if active.allSatisfy(\.outcome.isFinal) {
            outcome = active.max { $0.weight < $1.weight }?.outcome ?? .accepted
            // Keep the outcome open: an idle part that has not got the newer event yet could still send this one.
            let mayYetArrive: Bool = parts.contains { $0.participation == .idle }
            if mayYetArrive, outcome == .superseded || outcome == .expired { outcome = .accepted }
        } else if active.contains(where: { $0.outcome == .deferred }) {
            outcome = .deferred
        }
    }

    /// Ranks this part's outcome. The part with the highest weight decides the combined outcome, and among parts that
    /// delivered nothing, one that had destinations outranks one that had none.
    private var weight: Int {
        let base: Int = tally.offered > 0 ? 10 : 0
        switch outcome {
        case .apnsAccepted: return 30
        case .unknown: return 20
        case .superseded: return base + 4
        case .expired: return base + 3
        case .failed(let reason):
            return base + (reason == "no-follower" ? 0 : reason == StartState.tokenless.name ? 1 : 2)
        case .accepted, .deferred: return -1
        }
    }

    mutating func code(_ coder: inout Coder) {
        coder.choice(&participation)
        var isDeferred: Bool = outcome == .deferred
        coder.field(&isDeferred)
        outcome.code(&coder)
        if isDeferred { outcome = .deferred }
        for field in Tally.fields { coder.field(&tally[keyPath: field]) }
        coder.field(&isDemoted)
    }
}

extension Tally {
    fileprivate static var fields: [WritableKeyPath<Tally, UInt32>] {
        [\.offered, \.accepted, \.superseded, \.expired, \.failed, \.gone, \.unknown, \.fallbacks]
    }

    fileprivate mutating func add(_ other: Tally) {
        for field in Self.fields { self[keyPath: field] &+= other[keyPath: field] }
    }
}

extension EventOutcome {
    mutating func code(_ coder: inout Coder) {
        let kind: UInt8 = coder.coded(code)
        let limit: Int = RecentEvents.reasonBytesMax
        let text: [UInt8] = coder.coded(Array(reason.utf8.prefix(limit)), limit: limit)
        if let known = EventOutcome(code: kind, reason: text) { self = known } else { coder.refuse() }
    }
}
