import CarillonActivityTypes
import CarillonCoreTypes
import CarillonPrimitives

/// Collects the node's output in order: effects, the rows of the open batch, and effects that wait for those rows.
final class Outbox {
    var counters = NodeCounters()
    private(set) var disk: Disk
    /// The effects that `takeEffects` has not returned yet.
    private(set) var effects: [NodeEffect] = []

    init(_ settings: NodeCoreSettings) {
        disk = Disk(
            retryMilliseconds: settings.core.storeRetryMilliseconds, hangMilliseconds: settings.hangMilliseconds,
            mutant: settings.mutant)
    }

    func emit(_ effect: consuming NodeEffect) { effects.append(effect) }

    /// Emits the effect once everything written so far is durable.
    func emitWhenDurable(_ effect: NodeEffect) { disk.after(effect, into: &effects) }

    /// Lets `body` append effects. It must not use the outbox itself.
    func collect(_ body: (inout [NodeEffect]) -> Void) { body(&effects) }

    /// Appends the pending effects to `taken` in order, and clears them.
    func takeEffects(into taken: inout [NodeEffect]) {
        guard !taken.isEmpty else { return swap(&taken, &effects) }
        taken += effects
        effects.removeAll(keepingCapacity: true)
    }

    // MARK: Batches

    func write(_ writes: [StoreWrite]) { disk.write(writes) }

    /// Adds the writes of the `Consensus` save numbered `mark` to the open batch. `takeDurableMark` returns that number
    /// once they are durable.
    func write(_ writes: [StoreWrite], mark: UInt64) {
        disk.write(writes)
        disk.record(mark: mark)
    }

    func takeDurableMark() -> UInt64? { disk.takeMark() }

    func open(batch: UInt64) { disk.open(batch: batch) }

    func closeBatch() { disk.close(into: &effects) }

    func retryWrites(now: BootTime) { disk.retry(now: now) }

    /// Records that all batches up to `batch` are durable, and emits the effects that waited for them. Returns false if
    /// none of these batches was in flight.
    func stored(upTo batch: UInt64, now: BootTime) -> Bool { disk.stored(upTo: batch, now: now, into: &effects) }

    /// Queues a failed batch for a retry. Returns false if it was not in flight.
    func failed(_ batch: UInt64, now: BootTime) -> Bool { disk.failed(batch, now: now) }

    /// Checks whether the oldest batch has been in flight for `hangMilliseconds`. Returns true once for each hang.
    func detectHang(now: BootTime) -> Bool { disk.check(now: now) }
}
