import Codes
import Delivery
import LiveActivity
import Wire

/// The callers' rights under the current configuration. The gateway checks them when a request arrives; the owner
/// checks again where much time may have passed since.
public protocol CallerRights: Sendable {
    /// Whether `user` may publish to a name and register tokens for it.
    func allowsForwarded(user: String, app: String, name: ArraySlice<UInt8>) -> Bool
    /// Whether `user` may start activities on the devices of `owner`.
    func allowsForwarded(user: String, app: String, startsFor owner: [UInt8]) -> Bool
    /// Whether `user` may register and remove the device tokens of `owner`.
    func allowsForwarded(user: String, app: String, devicesOf owner: [UInt8]) -> Bool
}

/// Checks rights again at release: an event may be sent long after it was accepted, when its producer has lost them.
extension OwnerCore {
    /// How long an event is held back before it fails, in milliseconds. Configuration changes reach the nodes one by
    /// one, so a name may have moved to a node that does not know its producer yet.
    static let withheldMilliseconds: Int64 = 600_000
    /// How often a withheld event is checked again.
    static let withheldPauseMilliseconds: Int64 = 10_000

    /// Installs new rights, and retries the withheld events.
    mutating func use(_ rights: any CallerRights, now: Moment) {
        self.rights = rights
        rightsSince = now.bootMilliseconds
        let held = withheld.keys.sorted()
        withheld = [:]
        for slot in held { requestRelease(slot, now: now) }
    }

    private func mayUse(_ slot: Int, _ producer: [UInt8]) -> Bool {
        // Without certificates, producers are anonymous.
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

    /// Whether the name's due record is held back because its producer has lost the right to publish it. A record that
    /// was already sent to devices remains the name's state.
    mutating func withhold(_ slot: Int, now: Moment, into effects: inout [CoreEffect]) -> Bool {
        guard rights != nil else { return false }
        let place = importants.isEmpty ? nil : importants[slot]
        // The usual case: the record was accepted on this node under the current rights.
        if place == nil, let accepted = slots[slot].acceptedHereAt, accepted > rightsSince { return false }
        var isHeld = (important: false, newest: false)
        if let place, !place.isHanded || catchUps[slot]?.important.isForAll == true,
            slots[slot].isUnsettled(place.record)
        {
            isHeld.important = !mayLeave(place.record, slot)
            guard isHeld.important else { return false }
        }
        let newestIsDue =
            slots[slot].isDue(now: now) && (!slots[slot].isHanded || catchUps[slot]?.newest.isForAll == true)
        if newestIsDue, let record = slots[slot].record, slots[slot].isUnsettled(record) {
            isHeld.newest = !mayLeave(record, slot)
        }
        guard isHeld.important || isHeld.newest else {
            withheld[slot] = nil
            return false
        }
        let since = withheld[slot] ?? now.bootMilliseconds
        withheld[slot] = since
        // Give up after the time limit, or at once if a permitted newer state waits behind the withheld record.
        let isOver = now.bootMilliseconds - since >= Self.withheldMilliseconds
        guard isOver || isHeld.important && newestIsDue && !isHeld.newest else { return true }
        withheld[slot] = nil
        if isHeld.important { giveUpImportant(slot, into: &effects) }
        if isHeld.newest { giveUpNewest(slot, into: &effects) }
        return false
    }

    private static let notAllowed = EventOutcome.failed(reason: Code.notAllowed.slug)

    private mutating func giveUpImportant(_ slot: Int, into effects: inout [CoreEffect]) {
        guard let record = importants[slot]?.record else { return }
        catchUps[slot]?.important.clear()
        clearImportant(slot)
        conclude(slot, eventOf: record, Self.notAllowed, afterWrites: true, into: &effects)
    }

    /// Fails the newest record. It stays stored but expires, so tokens that register later do not get it.
    private mutating func giveUpNewest(_ slot: Int, into effects: inout [CoreEffect]) {
        guard let record = slots[slot].record else { return }
        catchUps[slot]?.newest.clear()
        slots[slot].expireNewest()
        touchRecord(slot)
        conclude(slot, eventOf: record, Self.notAllowed, afterWrites: true, into: &effects)
    }

    // MARK: Tokens

    /// Whether the token follows a name that another producer may use and the caller may not. Each activity on a phone
    /// has its own token, so a token never needs to change producers. Without this check, any caller that learned a
    /// token could take the phone over.
    func belongsToOtherProducer(_ destination: Destination, for producer: [UInt8]) -> Bool {
        let held = quarantined[destination]
        guard rights != nil, let slot = tokens[destination]?.slot ?? held?.slot, slots[slot].isUsed,
            !mayUse(slot, producer)
        else { return false }
        let holders = [slots[slot].creator, tokens[destination]?.producer ?? held?.row.producer ?? []]
        return holders.contains { !$0.isEmpty && $0 != producer && mayUse(slot, $0) }
    }

    /// Whether the token belongs to a user whose devices the caller may not manage. A phone can change users, but only
    /// a caller that could unregister its token may move it.
    func belongsToOtherUser(_ input: DeviceTokenInput) -> Bool {
        guard let rights, !input.producer.isEmpty, let holder = deviceTable.owner(of: input.destination),
            holder.user != input.name.user
        else { return false }
        return !rights.allowsForwarded(
            user: String(decoding: input.producer, as: UTF8.self), app: settings.apps[Int(input.name.app)],
            devicesOf: holder.user)
    }
}
