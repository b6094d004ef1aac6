import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonDevices
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// Writes, loads and deletes the rows of `UnsentFallback`s.
final class FallbackStore {
    private typealias Row = (key: StartRowKey, value: UnsentFallback)

    /// How long loaded rows wait at most for the device changes that their former owner may have known.
    private static let catchUpMilliseconds: Int64 = 5_000

    /// How many notifications in flight have a row.
    private(set) var count: Int = 0
    /// The rows whose devices have yet to be looked up.
    private var loaded = LargeMap<KeyState, [Row]>()
    private var loadedAt: WallTime = .zero
    private let context: OwnerContext
    private let registry: DeviceRegistry

    init(context: OwnerContext, registry: DeviceRegistry) {
        self.context = context
        self.registry = registry
    }

    /// A row for each device and retry would be too much for a large audience in an outage.
    var hasRoom: Bool { count < context.settings.passedOnTokensMax && context.featureLevel.supports(.unsentFallbacks) }

    /// Call it when no lane can send the notification before it is offered again.
    func store(_ fallback: Fallbacks.Fallback) {
        guard fallback.rowKey == nil, hasRoom, let name = registry.table.owner(of: fallback.destination) else { return }
        let keyState: KeyState = fallback.keyState
        let key = StartRowKey(
            activity: keyState.rowKey, plan: fallback.item.offer.event, part: .fallback,
            number: FNV1a.hash(fallback.destination.address))
        let row = UnsentFallback(fallback.item, for: name, dueAt: fallback.dueAt)
        context.buffer.write(keyState, .startPlan, key.bytes, row.bytes)
        if fallback.isPassedOn { context.shards.notePutBack(in: keyState.shard, batch: context.buffer.batchNumber) }
        fallback.rowKey = key
        count += 1
    }

    /// Call it before the notification is offered again, or given up. The row stays if its key is no longer served.
    func delete(_ fallback: Fallbacks.Fallback) {
        guard let key = fallback.rowKey.take() else { return }
        count -= 1
        if fallback.keyState.isUsed { context.buffer.write(fallback.keyState, .startPlan, key.bytes, nil) }
    }

    // MARK: Loading

    func load(_ value: [UInt8], as key: StartRowKey, of keyState: KeyState) {
        guard let row = UnsentFallback(value, app: keyState.account.app) else { return }
        loaded.change(keyState, from: []) { $0.append((key, row)) }
        loadedAt = context.now.wall
    }

    /// Deletes the key's loaded rows whose time meets the condition.
    func deleteLoaded(of keyState: KeyState, dueAt isMeant: (WallTime) -> Bool) {
        guard !loaded.isEmpty, let rows = loaded.removeValue(forKey: keyState) else { return }
        for row in rows where isMeant(row.value.dueAt) {
            context.buffer.write(keyState, .startPlan, row.key.bytes, nil)
        }
        let kept: [Row] = rows.filter { !isMeant($0.value.dueAt) }
        if !kept.isEmpty { _ = loaded.updateValue(kept, forKey: keyState) }
    }

    /// The loaded notifications whose devices still have a token and the same user, once the registry can tell.
    func takeLoaded() -> [Fallbacks.Fallback] {
        guard !loaded.isEmpty, context.knowsDevices, context.hasCurrentDevices,
            context.devicesKnownUntil >= loadedAt || !context.now.isWithin(Self.catchUpMilliseconds, ofStored: loadedAt)
        else { return [] }
        defer { loaded = LargeMap() }
        var found: [Fallbacks.Fallback] = []
        for (keyState, rows) in loaded.all where keyState.isUsed && !context.shards[keyState.shard].isPaused {
            found += rows.compactMap { resume($0, of: keyState) }
        }
        count += found.count
        return found
    }

    private func resume(_ row: Row, of keyState: KeyState) -> Fallbacks.Fallback? {
        let (name, dueAt): (DeviceName, WallTime) = (row.value.name, row.value.dueAt)
        guard let token = registry.table.token(of: name, .ordinaryToken, []),
            !registry.hasSignedOut(name, since: dueAt), !registry.wasErased(name, since: dueAt)
        else {
            context.buffer.write(keyState, .startPlan, row.key.bytes, nil)
            return nil
        }
        var item: PushItem = row.value.item(
            keyHandle: keyState.keyHandles.current, sequence: row.key.plan, now: context.now)
        item.registrant = token.registrant
        let fallback = Fallbacks.Fallback(item, to: token.destination, of: keyState, dueAt: dueAt, event: nil)
        fallback.rowKey = row.key
        return fallback
    }
}
