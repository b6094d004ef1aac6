import Codes
import Delivery
import LiveActivity
import Wire

/// What callers may do by the configuration as it is now. Whoever takes a request has asked already; the owner of a
/// name asks again where much time may lie in between.
public protocol CallerRights: Sendable {
    /// Whether somebody may publish to a name and register tokens for it.
    func allowsForwarded(user: String, app: String, name: ArraySlice<UInt8>) -> Bool
    /// Whether somebody may start activities on the devices of `owner`.
    func allowsForwarded(user: String, app: String, startsFor owner: [UInt8]) -> Bool
    /// Whether somebody may bring and remove the tokens of the devices of `owner`.
    func allowsForwarded(user: String, app: String, devicesOf owner: [UInt8]) -> Bool
}

/// An event may leave long after it was accepted, and by then its producer may be nobody any more.
extension OwnerCore {
    /// How long an event is held back before it is given up, in milliseconds: a configuration is changed on one node
    /// after the other, and a name may have come to one that does not know its producer yet.
    static let withheldMilliseconds: Int64 = 600_000
    /// How often it is looked at meanwhile.
    static let withheldPauseMilliseconds: Int64 = 10_000

    /// Takes what callers may do from now on.
    mutating func use(_ rights: any CallerRights, now: Moment) {
        self.rights = rights
        rightsSince = now.bootMilliseconds
        let held = withheld.keys.sorted()
        withheld = [:]
        for slot in held { ask(slot, now: now) }
    }

    private func mayUse(_ slot: Int, _ producer: [UInt8]) -> Bool {
        // Without certificates nobody has a name.
        guard let rights, !producer.isEmpty else { return true }
        return rights.allowsForwarded(
            user: String(decoding: producer, as: UTF8.self), app: settings.apps[Int(slots[slot].account.app)],
            name: slots[slot].key.ownNameBytes)
    }

    private func mayLeave(_ record: Record, _ slot: Int) -> Bool {
        guard let rights, !record.producer.isEmpty else { return true }
        guard mayUse(slot, record.producer) else { return false }
        guard record.event == .start, let audience = StartAudience(packed: record.audience) else { return true }
        return rights.allowsForwarded(
            user: String(decoding: record.producer, as: UTF8.self),
            app: settings.apps[Int(slots[slot].account.app)], startsFor: audience.user)
    }

    /// Whether what is due of a name is held back, because whoever published it may not do so any more. What devices
    /// have been sent already stays the name's state.
    mutating func withhold(_ slot: Int, now: Moment, into effects: inout [CoreEffect]) -> Bool {
        guard rights != nil else { return false }
        let place = importants.isEmpty ? nil : importants[slot]
        // Nearly always: it was accepted here, by these rights.
        if place == nil, let accepted = slots[slot].acceptedHereAt, accepted > rightsSince { return false }
        var isHeld = (important: false, newest: false)
        if let place, !place.isHanded || catchUps[slot]?.wholeImportant == true, isUnsettled(place.record, slot) {
            isHeld.important = !mayLeave(place.record, slot)
            guard isHeld.important else { return false }
        }
        let newestIsDue = isTime(slot, now) && (!slots[slot].isHanded || catchUps[slot]?.wholeNewest == true)
        if newestIsDue, let record = slots[slot].record, isUnsettled(record, slot) {
            isHeld.newest = !mayLeave(record, slot)
        }
        guard isHeld.important || isHeld.newest else {
            withheld[slot] = nil
            return false
        }
        let since = withheld[slot] ?? now.bootMilliseconds
        withheld[slot] = since
        // Nobody's state waits behind what may never leave.
        let isOver = now.bootMilliseconds - since >= Self.withheldMilliseconds
        guard isOver || isHeld.important && newestIsDue && !isHeld.newest else { return true }
        withheld[slot] = nil
        if isHeld.important { giveUpImportant(slot, into: &effects) }
        if isHeld.newest { giveUpNewest(slot, into: &effects) }
        return false
    }

    private func isUnsettled(_ record: Record, _ slot: Int) -> Bool {
        slots[slot].active.index(of: record.version.sequence) != nil
    }

    private static let notAllowed = EventOutcome.failed(reason: Code.notAllowed.slug)

    private mutating func giveUpImportant(_ slot: Int, into effects: inout [CoreEffect]) {
        guard let record = importants[slot]?.record else { return }
        catchUps[slot]?.important = []
        catchUps[slot]?.wholeImportant = false
        clearImportant(slot)
        guard let active = slots[slot].active.index(of: record.version.sequence) else { return }
        conclude(slot, active, Self.notAllowed, afterWrites: true, into: &effects)
    }

    /// It stays the newest record, but is over: nobody who registers later gets it.
    private mutating func giveUpNewest(_ slot: Int, into effects: inout [CoreEffect]) {
        guard let record = slots[slot].record else { return }
        catchUps[slot]?.newest = []
        catchUps[slot]?.wholeNewest = false
        slots[slot].isHanded = true
        slots[slot].record!.expiresAtMilliseconds = min(
            record.expiresAtMilliseconds ?? .max, record.acceptedAtMilliseconds)
        touchRecord(slot)
        guard let active = slots[slot].active.index(of: record.version.sequence) else { return }
        conclude(slot, active, Self.notAllowed, afterWrites: true, into: &effects)
    }

    // MARK: Tokens

    /// Whether a token follows a name that the caller may not use, and that somebody else may. Each activity on a
    /// phone has a token to itself, so it never changes hands; but whoever has seen it could take the phone away.
    func isAnothers(_ destination: Destination, for producer: [UInt8]) -> Bool {
        let held = quarantined[destination]
        guard rights != nil, let slot = tokens[destination]?.slot ?? held?.slot, slots[slot].isUsed,
            !mayUse(slot, producer)
        else { return false }
        let holders = [slots[slot].beginner, tokens[destination]?.producer ?? held?.row.producer ?? []]
        return holders.contains { !$0.isEmpty && $0 != producer && mayUse(slot, $0) }
    }

    /// Whether a token belongs to a device of a user whom the caller may not speak for. A phone changes its user, but
    /// only who could unregister its token may move it.
    func isAnotherUsers(_ input: DeviceTokenInput) -> Bool {
        guard let rights, !input.producer.isEmpty, let holder = deviceTable.owner(of: input.destination),
            holder.user != input.name.user
        else { return false }
        return !rights.allowsForwarded(
            user: String(decoding: input.producer, as: UTF8.self), app: settings.apps[Int(input.name.app)],
            devicesOf: holder.user)
    }
}
