import Delivery
import LiveActivity
import Primitives
import Wire

/// Checks rights again after a request was accepted, and tracks the events that are withheld for lack of them.
final class RightsCheck {
    /// How long an event is held back before it fails, in milliseconds. Configuration changes reach the nodes one by
    /// one, so a name may have moved to a node that does not know its producer yet.
    static let withheldMilliseconds: Int64 = 600_000

    /// The callers' current rights (nil allows everything), and when they took effect, in milliseconds since boot.
    private var rights: (any CallerRights)?
    private(set) var rightsSince = Int64.min
    /// Names with an event held back because its producer lacks the right to publish it, and when the hold began.
    private var withheld: [Name: Int64] = [:]
    private var withheldStarts: [ObjectIdentifier: (producer: [UInt8], since: Int64)] = [:]

    private let context: OwnerContext

    init(context: OwnerContext) {
        self.context = context
    }

    private var now: Moment { context.now }

    var isEnforced: Bool { rights != nil }

    private func mayPublish(_ name: Name, _ producer: [UInt8]) -> Bool {
        // Without certificates, producers are anonymous.
        guard let rights, !producer.isEmpty else { return true }
        return rights.allowsForwarded(
            user: String(decoding: producer, as: UTF8.self), app: context.settings.apps[Int(name.account.app)],
            name: name.stem.ownNameBytes)
    }

    func mayLeave(_ record: Record, _ name: Name) -> Bool { mayPublish(name, record.producer) }

    /// Begins or continues the hold of a start whose producer may no longer start all of its audience. Returns when
    /// the hold began, in milliseconds since boot; nil if the start may go.
    func hold(_ start: StartRequest) -> Int64? {
        guard start.sending.acceptedHereAt ?? .min <= rightsSince, !mayStart(start) else {
            endHold(of: start)
            return nil
        }
        let since = withheldStarts[ObjectIdentifier(start)]?.since ?? now.bootMilliseconds
        withheldStarts[ObjectIdentifier(start)] = (start.sending.record.producer, since)
        return since
    }

    func endHold(of start: StartRequest) {
        if !withheldStarts.isEmpty { withheldStarts[ObjectIdentifier(start)] = nil }
    }

    func mayStart(_ start: StartRequest) -> Bool {
        let producer = start.sending.record.producer
        guard let rights, !producer.isEmpty else { return true }
        let (user, app) = (
            String(decoding: producer, as: UTF8.self), context.settings.apps[Int(start.name.account.app)]
        )
        return mayPublish(start.name, producer)
            && start.targets.recipients.allSatisfy { rights.allowsForwarded(user: user, app: app, startsFor: $0.user) }
            && start.targets.topics.allSatisfy { rights.allowsForwarded(user: user, app: app, startsTopic: $0) }
    }

    /// Whether an event of the name is being held back.
    func isWithheld(_ name: Name) -> Bool { withheld[name] != nil && name.waiting != nil }

    /// The events that have been held back for longer than this, by producer.
    func withheldEvents(longerThan milliseconds: Int64, now: Moment) -> [WithheldEvents] {
        var found: [[UInt8]: (names: Int, since: Int64)] = [:]
        let holds = withheld.compactMap { name, since in
            name.waiting.map { (producer: $0.record.producer, since: since) }
        }
        for (producer, since) in holds + withheldStarts.values where now.bootMilliseconds - since > milliseconds {
            let known = found[producer] ?? (0, since)
            found[producer] = (known.names + 1, min(known.since, since))
        }
        return found.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map { producer, held in
            WithheldEvents(
                producer: String(decoding: producer, as: UTF8.self), names: held.names,
                millisecondsLeft: max(0, held.since + Self.withheldMilliseconds - now.bootMilliseconds))
        }
    }

    /// Whether the name's creator or `registrant` may use the name, and `producer` may not.
    func isOfOtherProducer(_ name: Name, registrant: [UInt8]?, for producer: [UInt8]) -> Bool {
        guard rights != nil, name.isUsed, !mayPublish(name, producer) else { return false }
        return [name.creator, registrant ?? []].contains { !$0.isEmpty && $0 != producer && mayPublish(name, $0) }
    }

    /// Whether the producer may see the device and remove its tokens, and so move them to another user.
    func mayManage(_ device: DeviceName, producer: [UInt8]) -> Bool {
        guard let rights, !producer.isEmpty else { return true }
        return rights.allowsForwarded(
            user: String(decoding: producer, as: UTF8.self), app: context.settings.apps[Int(device.app)],
            devicesOf: device.user)
    }

    /// Replaces the rights and ends all holds. Returns the keys that were held.
    func install(_ new: any CallerRights) -> [Name] {
        (rights, rightsSince) = (new, now.bootMilliseconds)
        defer { withheld = [:] }
        return withheld.keys.sorted()
    }

    /// Begins or continues a hold. Returns when it began, in milliseconds since boot.
    func beginHold(of name: Name) -> Int64 {
        let since = withheld[name] ?? now.bootMilliseconds
        withheld[name] = since
        return since
    }

    func endHold(of name: Name) { if !withheld.isEmpty { withheld[name] = nil } }

    func hasHold(on name: Name) -> Bool { !withheld.isEmpty && withheld[name] != nil }
}
