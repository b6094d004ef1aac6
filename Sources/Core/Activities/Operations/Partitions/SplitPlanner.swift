import CarillonActivityTypes
import CarillonCards
import CarillonCoreTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Decides whether an activity is split, where its partitions lie, and what they begin with.
struct SplitPlanner {
    /// An activity with more published starts than this is not split, because every partition stores all of them.
    private static let startsMax: Int = 64
    private static let usersPerChange: Int = 500

    let context: OwnerContext
    let registry: DeviceRegistry
    let events: EventLayer
    let cards: CardLayer

    private var settings: PartitionSettings { context.settings.partitions }

    func isLarge(_ targets: StartTargets, app: UInt16) -> Bool {
        let followers: Int = targets.topics.reduce(0) { $0 + registry.table.slots(following: $1, app: app).count }
        return followers + targets.recipients.count >= settings.threshold
    }

    /// Plans the split; nil if the activity stays whole. One that already has too many devices stays whole, because
    /// devices never move to a partition.
    func split(of keyState: KeyState) -> AudienceSplit? {
        let (devices, starts): (Int, Int) = cards.size(of: keyState)
        let most: Int = TransferRecord.Split.residentsMax
        guard context.shards.membersCount >= settings.ownersMin,
            context.knowsDevices, keyState.isUsed, keyState.share == nil, !keyState.isChannel,
            !keyState.stem.isOfPartition, !keyState.hasEnded || keyState.newest?.isDue(now: context.now) == false,
            max(devices, keyState.subscribers.tokenCount) <= most / 2, starts <= Self.startsMax
        else { return nil }
        let id: Int64 = context.now.wall.milliseconds
        let shards: [UInt16] = Self.choose(
            from: context.shardsByOwner(), atLeast: settings.countMin,
            seed: SipHash.hash(keyState.stem.bytes, seed: (UInt64(truncatingIfNeeded: id), 0)))
        guard !shards.isEmpty, let residents = homes(in: keyState, atMost: most) else { return nil }
        return AudienceSplit(id: id, shards: shards, residents: residents)
    }

    /// The changes that bring a new partition to where the activity is, in their order.
    func changes(toReach keyState: KeyState) -> [ActivityChange] {
        let states: [ActivityChange] = [keyState.protected, keyState.newest].compactMap { event in
            guard let event, !event.isStart, event.record.instance == keyState.instance else { return nil }
            var record: EventRecord = event.record
            // As without a split, devices that join after the event's release get no fallback for it.
            if event.isReleased { record.fields.flags.remove(.fallback) }
            return ActivityChange(.event, record)
        }
        let all: [ActivityChange] = (cards.changes(startsOf: keyState) + states).sorted {
            $0.record?.originalSequence ?? 0 < $1.record?.originalSequence ?? 0
        }
        // The first event opens the instance. The partition reads the whole message before it starts anybody.
        return Array(all.prefix(1)) + revocations(in: keyState) + all.dropFirst()
    }

    /// The changes that list the users whose cards a producer has ended. Every partition needs them, because such a
    /// user's next device may belong to any.
    private func revocations(in keyState: KeyState) -> [ActivityChange] {
        let devices: [DeviceName] = cards.requests.revokedDevices(in: keyState)
        return stride(from: 0, to: devices.count, by: Self.usersPerChange).map {
            ActivityChange(revoking: devices[$0...].prefix(Self.usersPerChange))
        }
    }

    /// Picks the shards for an activity's partitions, equally many from each owner's list. It aims for at least
    /// `count`, within `partitionsMax` and the shards that there are.
    static func choose(from owners: [[UInt16]], atLeast count: Int, seed: UInt64) -> [UInt16] {
        let most: Int = TransferRecord.Split.partitionsMax
        let owners: [[UInt16]] = Array(owners.filter { !$0.isEmpty }.prefix(most))
        guard !owners.isEmpty else { return [] }
        let each: Int = min((count + owners.count - 1) / owners.count, most / owners.count)
        return owners.flatMap { (shards: [UInt16]) -> [UInt16] in
            let first = Int(seed % UInt64(shards.count))
            let taken: Int = min(each, shards.count)
            return (0..<taken).map { shards[(first + $0 * shards.count / taken) % shards.count] }
        }
    }

    /// The homes of the devices that the activity knows, and so must go on serving; nil if there are more than `most`.
    private func homes(in keyState: KeyState, atMost most: Int) -> Set<UInt32>? {
        guard let formerlyStarted = cards.formerlyStartedDevices(in: keyState, atMost: most) else { return nil }
        var homes: Set<UInt32> = []
        func add(_ name: DeviceName, token: [UInt8]) {
            homes.insert(registry.table.home(of: name, token: token))
            // Also add the hash of the device's own name, by which it is assigned to a part after it has signed out, or
            // while an import has not restored the registry.
            guard name.isNamed || !name.user.isEmpty else { return }
            homes.insert(AudienceSplit.home(user: name.user[...], device: name.device[...]))
        }
        for start in cards.queries.starts(of: keyState) where start.name.isNamed { add(start.name, token: []) }
        for name in formerlyStarted { add(name, token: []) }
        let active = keyState.subscribers.tokensByInstance.joined().map(\.destination)
        for token in active + events.tokens.quarantine.destinations(of: keyState) {
            guard let row = events.tokens.active[token]?.row ?? events.tokens.quarantine[token]?.row else { continue }
            add(row.deviceName(app: token.app), token: token.address)
        }
        return homes.count <= most ? homes : nil
    }
}
