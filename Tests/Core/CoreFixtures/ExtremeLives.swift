package import CarillonActivityTypes
import CarillonDelivery
import LiveActivity
package import Wire

/// What a producer may say of one name when it takes the extremes of every number that the protocol lets through.
package struct ExtremeLife: Sendable {
    package static let longs: [Int64] = [.min, .min + 1, -1, 0, 1, .max - 1_000, .max - 999, .max - 1, .max]
    package static let instances: [UInt32] = [0, 1, 2, .max - 1, .max]

    package var expiresAt: Int64?
    package var notBefore: Int64?
    package var revision: Int64?
    package var instance: UInt32?

    /// Each number by itself, and all together.
    package static let all: [ExtremeLife] =
        longs.map { ExtremeLife(expiresAt: $0) } + longs.map { ExtremeLife(notBefore: $0) }
        + longs.map { ExtremeLife(revision: $0) } + instances.map { ExtremeLife(instance: $0) }
        + longs.map { ExtremeLife(expiresAt: $0, notBefore: $0, revision: $0, instance: .max) }
        + longs.map { ExtremeLife(expiresAt: .max, notBefore: 1, revision: $0, instance: .max - 1) }

    private func event(_ id: String, _ key: Key, _ event: EventKind, important: Bool = false) -> PublishInput {
        let audience = event == .start ? StartAudience(user: Array("u".utf8), attributesType: Array("T".utf8)) : nil
        return PublishInput(
            origin: 0, producer: Array("p".utf8), app: 0, key: key, instance: instance, eventID: Array(id.utf8),
            event: event, important: important, revision: revision, notBeforeMilliseconds: notBefore,
            expiresAtMilliseconds: expiresAt, audience: audience, payload: Array("{}".utf8),
            layout: PayloadLayout(stampOffset: 0, stampLength: 0, stampInsertion: .alone))
    }

    private func token(_ key: Key, _ instance: UInt32?) -> RegisterInput {
        let name = "\(key.name)-\(instance ?? 0)"
        return RegisterInput(
            origin: 0, key: key, instance: instance,
            destination: Destination(kind: .token, app: 0, address: Array(name.utf8)), user: Array("u".utf8),
            device: Array(name.utf8))
    }

    /// What is asked in the order of its life. Between two chapters time passes, a node restarts or another takes
    /// over.
    package func chapters(_ key: Key, channel: Key) -> [[OwnerInput]] {
        let registrations = [instance, nil, 1, 2, 7, .max].map { OwnerInput.register(token(key, $0)) }
        var nextStart = event("next", key, .start)
        nextStart.instance = nil
        return [
            registrations + [
                .publish(event("first", key, .update)), .publish(event("goal", key, .update, important: true)),
                .publish(event("ball", key, .update)), .publish(event("score", channel, .update)),
            ],
            [
                .publishToBoth(
                    channel: event("both", channel, .update), activity: event("both", key, .update)),
                .publish(event("start", key, .start)),
            ],
            [.publish(event("end", key, .end)), .publish(event("end", channel, .end))] + registrations,
            [.publish(nextStart), .publish(event("again", key, .update)), .publish(event("again", channel, .start))],
            registrations.reversed() + [
                .get(origin: 0, key: key, instance: instance), .showActivity(origin: 0, key: key),
                .status(origin: 0, eventID: Array("end".utf8), key: key),
                .unregister(token(key, instance), end: .dismissed), .publish(event("last", key, .end)),
            ],
        ]
    }
}

extension OwnerInput {
    /// The same question of another caller.
    package func asked(by origin: UInt64) -> OwnerInput {
        switch self {
        case .publish(var event):
            event.origin = origin
            return .publish(event)
        case .publishToBoth(var channel, var activity):
            channel.origin = origin
            activity.origin = origin
            return .publishToBoth(channel: channel, activity: activity)
        case .register(var input):
            input.origin = origin
            return .register(input)
        case .unregister(var input, let end):
            input.origin = origin
            return .unregister(input, end: end)
        case .get(_, let key, let instance): return .get(origin: origin, key: key, instance: instance)
        case .status(_, let eventID, let key, let instance):
            return .status(origin: origin, eventID: eventID, key: key, instance: instance)
        case .showActivity(_, let key): return .showActivity(origin: origin, key: key)
        default: return self
        }
    }
}
