package import CarillonActivityTypes
package import CarillonCards
package import CarillonDevices
package import CarillonEvents
package import CarillonKeys
package import CarillonPrimitives
package import CarillonRows
import Wire

/// Routes messages and loaded rows to this node's split activities (`SplitActivities`) and to its partitions
/// (`PartitionReceiver`).
package final class PartitionLayer {
    /// Messages beyond this many in one turn are dropped. Their senders repeat them.
    private static let inboxMax: Int = 4_096

    package let activities: SplitActivities
    private let partitions: PartitionReceiver
    private var inbox: [PartitionMessage] = []

    private let context: OwnerContext
    private let keys: KeyStore
    private let retention: Retention

    package init(
        context: OwnerContext, registry: DeviceRegistry, events: EventLayer, cards: CardLayer, retention: Retention,
        activities: SplitActivities, publisher: Publisher
    ) {
        self.context = context
        keys = events.keys
        self.retention = retention
        self.activities = activities
        let inspector = PartInspector(context: context, events: events, cards: cards, retention: retention)
        partitions = PartitionReceiver(registry: registry, inspector: inspector, publisher: publisher)
    }

    /// When this layer next has work.
    package var deadline: BootTime {
        let now: BootTime = context.now.boot
        return inbox.isEmpty && !keys.splits.hasChanges
            ? max(now + 1, min(activities.deadline, partitions.deadline)) : now
    }

    /// Queues a message until the end of the turn, when the node knows whether it has a lease.
    package func receive(_ bytes: [UInt8]) {
        if inbox.count < Self.inboxMax, let message = PartitionMessage(bytes) { inbox.append(message) }
    }

    /// Applies the queued messages between split activities and their partitions. Call it before the turn releases
    /// events.
    package func readMessages() {
        guard !inbox.isEmpty else { return }
        for message in inbox {
            if let feed = message.feed { partitions.handleFeed(feed, in: message) }
            if let report = message.report { activities.handleReport(report, in: message) }
        }
        inbox = []
    }

    /// Splits activities that have grown large, sums their parts' outcomes, and sends the due messages between them and
    /// their partitions. Call it after the turn has released events, and before its rows are written.
    package func endTurn() {
        for keyState in retention.takeUnusedParts() where context.mayExchange(in: keyState.shard) {
            activities.noteUnused(keyState)
            partitions.noteUnused(keyState)
        }
        for (keyState, isOnlyCounts) in keys.splits.hasChanges ? keys.splits.takeChanged() : [] where keyState.isUsed {
            if keyState.stem.isOfPartition {
                partitions.noteChange(of: keyState, isOnlyCounts: isOnlyCounts)
            } else {
                activities.review(keyState)
            }
        }
        activities.endTurn()
        partitions.reportDue()
    }

    // MARK: Loading and handoff

    /// Restores split activities and partitions from their rows. `partialShards` may have lost rows. Call it after the
    /// keys' records are loaded, and before the keys are resumed.
    package func load(_ staged: StagedSplits, partialShards: Set<UInt16>) {
        for (name, rows) in staged.all {
            guard let split = rows.split, let keyState = keys.keyState(for: name, in: rows.shard) else { continue }
            keys.splits.add(keyState, to: split)
            keyState.noteUse(stored: WallTime(milliseconds: split.id))
            guard !keyState.stem.isOfPartition else {
                partitions.open(keyState, at: rows.progress.position)
                // Have the partition report soon, so that its activity replies with the events that it wants results
                // for.
                partitions.noteChange(of: keyState, isOnlyCounts: false)
                continue
            }
            var log = ChangeLog(of: keyState, rows.progress, rows.changes, context: context)
            // After data loss or a restore, drop the changes whose events are retired, since phones may show newer
            // states.
            let loss: DataLoss = context.loss(isPartial: partialShards.contains(rows.shard))
            log.recover(from: loss, splitAt: WallTime(milliseconds: split.id))
            activities.open(keyState, log: log)
        }
    }

    /// Makes an empty key a part of a split activity, for an import.
    package func add(_ keyState: KeyState, to split: AudienceSplit) {
        keys.splits.add(keyState, to: split)
        context.buffer.write(split, of: keyState)
        guard !keyState.stem.isOfPartition else { return partitions.open(keyState, at: .zero) }
        activities.open(keyState, log: ChangeLog(of: keyState, SplitProgress(), [], context: context))
    }

    /// Drops a part whose shard has moved. Returns the events that still need a final receipt.
    package func unload(_ keyState: KeyState) -> [StoredEvent] {
        partitions.unload(keyState)
        return activities.unload(keyState)
    }
}
