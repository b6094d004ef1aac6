import Codes
import Delivery
import LiveActivity
import Wire

/// Answers the question about an activity's tokens and starts.
extension OwnerCore {
    func showActivity(_ origin: UInt64, _ key: Key) {
        guard let name = names[key], key.kind == .activity else {
            return refuseUnknown(origin, key)
        }
        answerAfterWrites(name.shard, origin, .activity(activity(name)))
    }

    /// The tokens and starts of a name's newest instance.
    func activity(_ name: Name) -> ActivityAnswer {
        ActivityAnswer(
            key: name.instanceKey, event: name.newest?.record.event,
            tokenCount: name.tokenCount,
            tokens: Array(views(name).prefix(ActivityAnswer.entriesMax)),
            starts: (starts[name]?.all ?? []).suffix(ActivityAnswer.entriesMax).map {
                ActivityStart($0)
            })
    }

    /// Quarantined tokens come first, since they are the likely reason for the query.
    private func views(_ name: Name) -> [ActivityToken] {
        let app = name.account.app
        var views = (quarantine.destinations(of: name)).prefix(ActivityAnswer.entriesMax).compactMap { destination in
            quarantine[destination].map { view(destination, $0.row, app) }
        }
        for start in (starts[name]?.all ?? []).suffix(ActivityAnswer.entriesMax) {
            views += deviceTable.tokens(of: start.name).map { token in
                ActivityToken(token, of: start.name)
            }
        }
        return views
            + name.tokens.prefix(ActivityAnswer.entriesMax).compactMap { token in
                tokens[token.destination].map { view(token.destination, $0, app) }
            }
    }

    func view(_ destination: Destination, _ entry: TokenEntry, _ app: UInt16) -> ActivityToken {
        ActivityToken(
            destination: destination, attributesType: [],
            name: DeviceName(app: app, user: entry.user, device: entry.device),
            registeredAtMilliseconds: entry.registeredAtMilliseconds, isBehind: entry.follower.isBehind, fault: nil)
    }

    func view(_ destination: Destination, _ row: TokenRow, _ app: UInt16) -> ActivityToken {
        ActivityToken(
            destination: destination, attributesType: [],
            name: DeviceName(app: app, user: row.user, device: row.device),
            registeredAtMilliseconds: row.registeredAtMilliseconds, isBehind: false, fault: row.fault)
    }
}

extension ActivityToken {
    /// A token that belongs to a device.
    init(_ token: DeviceToken, of device: DeviceName) {
        self.init(
            destination: token.destination, attributesType: token.attributesType, name: device,
            registeredAtMilliseconds: token.registeredAtMilliseconds, isBehind: false, fault: token.fault)
    }
}

extension ActivityStart {
    init(_ start: DeviceStart) {
        self.init(
            name: start.name, instance: start.instance, state: start.state, sinceMilliseconds: start.sinceMilliseconds,
            reason: start.reason)
    }
}
