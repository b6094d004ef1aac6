import ActivityTypes
package import Cards
import Codes
package import Keys
package import Rows
package import Wire

/// Serves `get`, `status` and the report on an activity. Like acknowledgements, responses wait for the commit, so that
/// callers never see state that a crash could undo.
package final class KeyQueries {
    private let context: OwnerContext
    private let keys: KeyStore
    private let cards: CardLayer
    private let inspector: KeyInspector

    package init(context: OwnerContext, keys: KeyStore, cards: CardLayer, inspector: KeyInspector) {
        self.context = context
        self.keys = keys
        self.cards = cards
        self.inspector = inspector
    }

    package func get(_ origin: UInt64, _ key: Key, _ instance: UInt32?) {
        guard let name = keys.names[key], let record = name.newest?.record,
            instance == nil || instance == record.instance
        else { return refuseUnknown(origin, key) }
        let current = name.standing?.record ?? record
        let answer = StateAnswer(
            key: name.instanceKey, record: current,
            outcome: name.recent.outcome(ofSequence: current.version.sequence) ?? .unknown)
        keys.writer.afterWrites(of: name, .reply(origin: origin, .state(answer)))
    }

    package func status(_ origin: UInt64, _ eventID: [UInt8], _ key: Key?, _ instance: UInt32?) {
        guard let name = find(eventID, key),
            let answer = cards.queries.status(of: eventID, instance: instance, in: name)
                ?? name.status(of: eventID, instance: instance)
        else {
            return refuseUnknown(
                origin, key, "no such event among the last 16 of its key")
        }
        // Without a key `handle` could not tell the shard.
        guard !context.buffer.isStuck(name.shard) else { return context.buffer.refuseStuck(origin) }
        keys.writer.afterWrites(of: name, .reply(origin: origin, .status(answer)))
    }

    package func showActivity(_ origin: UInt64, _ key: Key) {
        guard let name = keys.names[key], key.kind == .activity else {
            return refuseUnknown(origin, key)
        }
        context.buffer.answerAfterWrites(name.shard, origin, .activity(inspector.activity(name)))
    }

    /// Refuses a request as unknown, or as moved if this node does not own the key's shard.
    private func refuseUnknown(_ origin: UInt64, _ key: Key?, _ detail: String = "") {
        if let key, !context.shards.serves(context.shards.shard(of: key)) { return context.outbox.refuseMoved(origin) }
        context.outbox.refuse(origin, .unknownKey, detail)
    }

    private func find(_ eventID: [UInt8], _ key: Key?) -> Name? {
        guard !eventID.isEmpty else { return nil }
        if let key { return keys.names[key] }
        return keys.names.slots.lazy.compactMap(\.self).first { $0.recent.find(id: eventID) != nil }
    }
}
