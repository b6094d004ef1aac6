import Codes
import Delivery
import LiveActivity
package import Wire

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

    /// Whether the key's latest event is a start whose `input-push-channel` gets no broadcasts from this cluster.
    package func startsOnUnknownChannel(_ key: Key) -> Bool {
        guard let name = names[key], let record = name.newest?.record, record.event == .start else { return false }
        let payload = Array(record.payload)
        guard let id = (try? JSONValue(parsing: payload.span))?["aps"]?["input-push-channel"]?.string else {
            return false
        }
        return !channels.serves(Destination(kind: .channel, app: name.account.app, address: Array(id.utf8)))
    }

    /// Why APNs rejects a token of the key's latest instance. Dead tokens are normal, and do not count.
    package func tokenFault(of key: Key) -> TokenFault? {
        guard let name = names[key] else { return nil }
        let rows = quarantine.destinations(of: name).prefix(ActivityAnswer.entriesMax).compactMap {
            quarantine[$0]?.row
        }
        return rows.first { $0.instance == name.instance && $0.fault != .dead }?.fault
    }

    /// Quarantined tokens come first, since they are the likely reason for the query.
    private func views(_ name: Name) -> [ActivityToken] {
        var views = (quarantine.destinations(of: name)).prefix(ActivityAnswer.entriesMax).compactMap { destination in
            quarantine[destination].map { ActivityToken(destination, $0.row) }
        }
        for start in (starts[name]?.all ?? []).suffix(ActivityAnswer.entriesMax) {
            views += deviceTable.tokens(of: start.name).map { token in
                ActivityToken(token, of: start.name)
            }
        }
        return views
            + name.tokens.prefix(ActivityAnswer.entriesMax).compactMap { token in
                tokens[token.destination].map { ActivityToken($0) }
            }
    }
}

extension ActivityToken {
    init(_ token: TokenEntry) { self.init(token.destination, token.row, isBehind: token.isBehind) }

    init(_ destination: Destination, _ row: TokenRow, isBehind: Bool = false) {
        self.init(
            destination: destination, attributesType: [],
            name: DeviceName(app: destination.app, user: row.user, device: row.device),
            registeredAtMilliseconds: row.registeredAtMilliseconds, isBehind: isBehind, fault: row.fault)
    }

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
