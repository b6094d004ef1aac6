/// An Android app that shows Carillon's data messages as notifications, one for each activity. It starts signed in.
/// `now` is in milliseconds since 1970.
package struct AndroidPhone: Hashable, Sendable {
    private struct Entry: Hashable {
        var record: PhoneCardRecord
        var changedAt: Int64
    }

    private static let dayMilliseconds: Int64 = 86_400_000
    private static let attributesWaitMilliseconds: Int64 = 15_000
    private static let alertsMax: Int = 1_000
    private static let listedMax: Int = 64

    /// The latest 1,000 alerts, oldest first.
    package private(set) var alerts: [AndroidAlert] = []
    private var entries: [String: Entry] = [:]
    private var isSignedIn: Bool = true
    private var checksNewCardsUntil: Int64 = .min
    private var owesListing: Bool = false
    private var attributesDueAt: Int64?

    package init() {}

    // MARK: Input

    /// Applies a data message. Returns false if it is not a well-formed message from Carillon.
    @discardableResult
    package mutating func receive(_ data: [String: String], at now: Int64) -> Bool {
        guard let message = CardMessage(data) else { return false }
        guard isSignedIn else { return true }
        guard message.kind != .remove || now >= checksNewCardsUntil else {
            doubt(message, at: now)
            return true
        }
        var record = PhoneCardRecord(
            instance: message.instance, awaitsCheck: now < checksNewCardsUntil)
        if let known: PhoneCardRecord = self.record(message.activity, at: now) {
            let age: PhoneCardRecord.Age = known.age(of: message)
            if age == .older { return true }
            if age == .same { record = known }
        } else {
            entries = entries.filter { Self.isKept($0.value, at: now) }
        }
        if record.apply(message, at: now), let alert: String = message.alert {
            if alerts.count == Self.alertsMax { alerts.removeFirst() }
            alerts.append(
                AndroidAlert(
                    activity: message.activity, instance: message.instance, timestamp: message.timestamp, alert: alert))
        }
        if record.lacksAttributes, attributesDueAt == nil { attributesDueAt = now + Self.attributesWaitMilliseconds }
        store(record, message.activity, at: now)
        return true
    }

    /// Applies the response to a check of `card`, unless another instance has replaced the card meanwhile.
    package mutating func apply(_ check: CardCheck, began: Int64? = nil, to card: ListedCard, at now: Int64) {
        guard var record: PhoneCardRecord = record(card.activity, at: now), record.instance == card.instance else {
            return
        }
        if let began, record.precedes(began: began) {
            entries[card.activity] = nil
            owesListing = true
            return
        }
        if check == .remove, record.awaitsCheck, record.listing(card.activity)?.generation == card.generation {
            return entries[card.activity] = nil
        }
        record.apply(check, generation: card.generation)
        store(record, card.activity, at: now)
    }

    /// The user dismisses a notification. Returns false if it is not in the shade.
    @discardableResult
    package mutating func swipe(_ activity: String, at now: Int64) -> Bool {
        guard var record: PhoneCardRecord = record(activity, at: now), record.isShowing(at: now) else { return false }
        record.swipe()
        store(record, activity, at: now)
        owesListing = true
        return true
    }

    /// Removes all cards and ignores messages until `signIn`. For a day, new cards show only after a check.
    package mutating func signOut(at now: Int64) {
        entries = [:]
        isSignedIn = false
        owesListing = false
        attributesDueAt = nil
        checksNewCardsUntil = now + Self.dayMilliseconds
    }

    package mutating func signIn() { isSignedIn = true }

    // MARK: Output

    /// The notifications that are showing, ordered by activity.
    package func shade(at now: Int64) -> [AndroidCard] {
        entries.keys.sorted().compactMap { record($0, at: now)?.card($0, at: now) }
    }

    /// The list for `POST devices`: running cards and those that changed in the last day, latest change first.
    package func cards(at now: Int64) -> [ListedCard] {
        let listed: [ListedCard] = entries.sorted { ($1.value.changedAt, $0.key) < ($0.value.changedAt, $1.key) }
            .compactMap { activity, entry in
                guard let card: ListedCard = record(activity, at: now)?.listing(activity) else { return nil }
                return card.status == .running || now - entry.changedAt < Self.dayMilliseconds ? card : nil
            }
        return Array(listed.prefix(Self.listedMax))
    }

    /// Returns true once whenever the phone should send `cards`: a card has gone, or attributes are overdue.
    package mutating func takeListingRequest(at now: Int64) -> Bool {
        if let due: Int64 = attributesDueAt, due <= now {
            attributesDueAt = nil
            if entries.values.contains(where: \.record.lacksAttributes) { owesListing = true }
        }
        defer { owesListing = false }
        return owesListing
    }

    // MARK: Records

    private mutating func doubt(_ removal: CardMessage, at now: Int64) {
        guard var record: PhoneCardRecord = record(removal.activity, at: now) else { return }
        switch record.age(of: removal) {
        case .older: break
        case .newer: entries[removal.activity] = nil
        case .same:
            record.doubt(generation: removal.generation)
            store(record, removal.activity, at: now)
        }
    }

    private static func isKept(_ entry: Entry, at now: Int64) -> Bool { now - entry.changedAt < 2 * dayMilliseconds }

    private func record(_ activity: String, at now: Int64) -> PhoneCardRecord? {
        entries[activity].flatMap { Self.isKept($0, at: now) ? $0.record : nil }
    }

    private mutating func store(_ record: PhoneCardRecord, _ activity: String, at now: Int64) {
        if entries[activity]?.record != record { entries[activity] = Entry(record: record, changedAt: now) }
    }
}
