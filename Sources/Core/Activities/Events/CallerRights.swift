import Codes
package import Delivery
import LiveActivity
import Wire

/// The callers' rights under the current configuration. The gateway checks them when a request arrives; the owner
/// checks again where much time may have passed since.
package protocol CallerRights: Sendable {
    /// Whether `user` may publish to a name and register tokens for it.
    func allowsForwarded(user: String, app: String, name: ArraySlice<UInt8>) -> Bool
    /// Whether `user` may start activities on the devices of `owner`.
    func allowsForwarded(user: String, app: String, startsFor owner: [UInt8]) -> Bool
    /// Whether `user` may register and remove the device tokens of `owner`.
    func allowsForwarded(user: String, app: String, devicesOf owner: [UInt8]) -> Bool
}

/// The events of one producer that are held back because this node's configuration does not allow them.
package struct WithheldEvents: Hashable, Sendable {
    /// The producer's name.
    package var producer: String
    /// How many names have such an event.
    package var names: Int
    /// The time until the first of them fails, in milliseconds.
    package var millisecondsLeft: Int64

    /// Makes the figures of one producer.
    package init(producer: String, names: Int, millisecondsLeft: Int64) {
        self.producer = producer
        self.names = names
        self.millisecondsLeft = millisecondsLeft
    }
}

/// Checks rights again at release: an event may be sent long after it was accepted, when its producer has lost them.
extension OwnerCore {
    /// How long an event is held back before it fails, in milliseconds. Configuration changes reach the nodes one by
    /// one, so a name may have moved to a node that does not know its producer yet.
    static let withheldMilliseconds: Int64 = 600_000
    /// How often a withheld event is checked again.
    static let withheldPauseMilliseconds: Int64 = 10_000

    /// Installs new rights, and retries the withheld events.
    package func use(_ rights: any CallerRights, now: Moment) {
        (self.rights, self.now) = (rights, now)
        rightsSince = now.bootMilliseconds
        let held = withheld.keys.sorted()
        withheld = [:]
        for name in held { requestTurn(name) }
    }

    private func mayUse(_ name: Name, _ producer: [UInt8]) -> Bool {
        // Without certificates, producers are anonymous.
        guard let rights, !producer.isEmpty else { return true }
        return rights.allowsForwarded(
            user: String(decoding: producer, as: UTF8.self), app: settings.apps[Int(name.account.app)],
            name: name.stem.ownNameBytes)
    }

    private func mayLeave(_ record: Record, _ name: Name) -> Bool {
        guard let rights, !record.producer.isEmpty else { return true }
        guard mayUse(name, record.producer) else { return false }
        guard record.event == .start, let audience = StartAudience(packed: record.audience) else { return true }
        return rights.allowsForwarded(
            user: String(decoding: record.producer, as: UTF8.self),
            app: settings.apps[Int(name.account.app)], startsFor: audience.user)
    }

    /// Whether the name's due record is held back because its producer has lost the right to publish it. A record that
    /// was already sent to devices remains the name's state.
    func withhold(_ name: Name) -> Bool {
        guard rights != nil else { return false }
        // Usually the record was accepted on this node under the current rights, and needs no second look.
        guard let waiting = name.waiting, let newest = name.newest, waiting.acceptedHereAt ?? .min <= rightsSince,
            waiting !== newest || newest.isDue(now: now), !mayLeave(waiting.record, name)
        else {
            if !withheld.isEmpty { withheld[name] = nil }
            return false
        }
        let since = withheld[name] ?? now.bootMilliseconds
        withheld[name] = since
        // Give up after the time limit, or at once if a permitted newer state waits behind the withheld record.
        let newestIsDue = !newest.isReleased && newest.isDue(now: now)
        let newestMayLeave = newestIsDue && mayLeave(newest.record, name)
        guard newestMayLeave || now.bootMilliseconds - since >= Self.withheldMilliseconds else { return true }
        withheld[name] = nil
        let refusal = EventOutcome.failed(reason: Code.notAllowed.slug)
        if waiting !== newest { dropBeside(name, as: refusal) }
        guard newestIsDue, !newestMayLeave else { return false }
        // The record stays stored but expires, so that tokens that register later do not get it.
        newest.expire()
        touchRecord(name)
        giveUp(newest, of: name, as: refusal)
        return false
    }

    /// Whether an event of the name is being held back.
    func isWithheld(_ name: Name) -> Bool { withheld[name] != nil && name.waiting != nil }

    /// The events that have been held back for longer than this, by producer.
    package func withheldEvents(longerThan milliseconds: Int64, now: Moment) -> [WithheldEvents] {
        var found: [[UInt8]: (names: Int, since: Int64)] = [:]
        for (name, since) in withheld where now.bootMilliseconds - since > milliseconds {
            guard let producer = name.waiting?.record.producer else { continue }
            let known = found[producer] ?? (0, since)
            found[producer] = (known.names + 1, min(known.since, since))
        }
        return found.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map { producer, held in
            WithheldEvents(
                producer: String(decoding: producer, as: UTF8.self), names: held.names,
                millisecondsLeft: max(0, held.since + Self.withheldMilliseconds - now.bootMilliseconds))
        }
    }

    // MARK: Tokens

    /// Whether the token follows a name that another producer may use and the caller may not. Each activity on a phone
    /// has its own token, so a token never needs to change producers. Without this check, any caller that learned a
    /// token could take the phone over.
    func belongsToOtherProducer(_ destination: Destination, for producer: [UInt8]) -> Bool {
        let held = quarantine[destination]
        guard let name = tokens[destination]?.name ?? held?.name else { return false }
        return isOfOtherProducer(name, registrant: tokens[destination]?.producer ?? held?.row.producer, for: producer)
    }

    /// Whether the name's creator or `registrant` may use the name, and `producer` may not.
    func isOfOtherProducer(_ name: Name, registrant: [UInt8]?, for producer: [UInt8]) -> Bool {
        guard rights != nil, name.isUsed, !mayUse(name, producer) else { return false }
        return [name.creator, registrant ?? []].contains { !$0.isEmpty && $0 != producer && mayUse(name, $0) }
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
