import CarillonActivityTypes
package import CarillonCards
package import CarillonKeys
package import CarillonOperations
package import CarillonRows
import Codes
package import Wire

/// Serves `get`, `status` and the report on an activity. Like acknowledgments, responses wait for the commit, so that
/// callers never see state that a crash could undo.
package final class KeyQueries {
    private let context: OwnerContext
    private let keys: KeyStore
    private let cards: CardLayer
    private let inspector: KeyInspector
    private let splits: SplitActivities

    package init(
        context: OwnerContext, keys: KeyStore, cards: CardLayer, inspector: KeyInspector, splits: SplitActivities
    ) {
        self.splits = splits
        self.context = context
        self.keys = keys
        self.cards = cards
        self.inspector = inspector
    }

    package func get(_ origin: UInt64, _ key: Key, _ instance: UInt32?) {
        guard let keyState = keys.states[key], let record = keyState.newest?.record,
            instance == nil || instance == record.instance
        else { return refuseUnknown(origin, key) }
        let current = keyState.participation?.record ?? record
        let response = StateResponse(
            key: keyState.instanceKey, record: current,
            outcome: status(of: current.eventID, current.instance, keyState).flatMap {
                $0.outcome.isFinal ? $0.outcome : nil
            }
                ?? splits.result(of: EventReference(current), in: keyState)?.outcome
                ?? keyState.recent.outcome(ofSequence: current.version.sequence) ?? .unknown)
        keys.writer.afterWrites(of: keyState, .reply(origin: origin, .state(response)))
    }

    package func status(_ origin: UInt64, _ eventID: [UInt8], _ key: Key?, _ instance: UInt32?) {
        guard let keyState = find(eventID, key), let response = status(of: eventID, instance, keyState) else {
            return refuseUnknown(
                origin, key, "no such event among the last 16 of its key")
        }
        // `OwnerCore.handle` cannot check for a stuck shard if the request has no key, so it is checked here.
        guard !context.buffer.isStuck(keyState.shard) else { return context.buffer.refuseStuck(origin) }
        keys.writer.afterWrites(of: keyState, .reply(origin: origin, .status(response)))
    }

    /// An update that has reached no card has the outcome of the start that carries its state.
    private func status(of eventID: [UInt8], _ instance: UInt32?, _ keyState: KeyState) -> StatusResponse? {
        guard var response = ownStatus(of: eventID, instance, keyState) else { return nil }
        guard response.outcome == .accepted || response.outcome == .superseded else { return response }
        let event: StoredEvent? = keyState.unsettled.first { $0.sequence == response.sequence }
        if event === keyState.newest, keyState.startsHaveDeliveredNewest { response.outcome = .apnsAccepted }
        guard let record = cards.openingStart(after: event?.originalSequence ?? response.sequence, in: keyState),
            let start = ownStatus(of: record.eventID, record.instance, keyState)
        else { return response }
        let mayReachCard: Bool = response.outcome == .accepted && keyState.wholeTokenCount(of: record.instance) > 0
        if start.outcome == .apnsAccepted || !mayReachCard {
            response.outcome = start.outcome
            response.tally = start.tally
        }
        return response
    }

    private func ownStatus(of eventID: [UInt8], _ instance: UInt32?, _ keyState: KeyState) -> StatusResponse? {
        guard
            var response = cards.queries.status(of: eventID, instance: instance, in: keyState)
                ?? keyState.status(of: eventID, instance: instance)
        else { return nil }
        let event = EventReference(mark: EventID.mark(of: eventID), instance: response.key.instance)
        if let sum = splits.result(of: event, in: keyState) {
            response.outcome = sum.outcome
            response.tally = sum.tally
            response.isDemoted = sum.isDemoted
        }
        return response
    }

    package func showActivity(_ origin: UInt64, _ key: Key) {
        guard let keyState = keys.states[key], key.kind == .activity else {
            return refuseUnknown(origin, key)
        }
        var response: ActivityResponse = inspector.activity(keyState)
        response.scheduled = cards.schedules.views(of: keyState)
        response.endsAt = keyState.scheduledEnd(now: context.now)
        response.isCancelled = cards.isCancelled(keyState)
        response.scheduledCount = cards.schedules.count(of: keyState)
        for (index, start) in response.starts.enumerated() {
            response.starts[index].card = cards.queries.explain(start.name, in: keyState)?.reason
        }
        context.buffer.respondAfterWrites(keyState.shard, origin, .activity(response))
    }

    /// Refuses a request as unknown, or as moved if this node does not own the key's shard.
    private func refuseUnknown(_ origin: UInt64, _ key: Key?, _ detail: String = "") {
        if let key, !context.shards.serves(context.shards.shard(of: key)) { return context.outbox.refuseMoved(origin) }
        context.outbox.refuse(origin, .unknownKey, detail)
    }

    private func find(_ eventID: [UInt8], _ key: Key?) -> KeyState? {
        guard !eventID.isEmpty else { return nil }
        if let key { return keys.states[key] }
        return keys.states.slots.lazy.compactMap(\.self).first {
            !$0.stem.isOfPartition && $0.recent.find(id: eventID) != nil
        }
    }
}
