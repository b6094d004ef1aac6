import CarillonActivityTypes
import CarillonPrimitives
import CarillonRows

/// The starts that this node has sent to each device in the last hour. They outlive their keys and devices.
struct StartHistory {
    static let hour: Int64 = 3_600_000

    private(set) var times = LargeMap<DeviceName, [StartTime]>()
    /// How many of the entries in `times` each producer has caused, by `StartTime.producer`.
    private(set) var counts: [UInt32: Int] = [:]
    /// The devices that have start times in each shard, so that a handoff need not scan all devices.
    private var devicesByShard: [UInt16: Set<DeviceName>] = [:]
    /// All start times in order, for dropping each after an hour. `since` is the same time as stored.
    private var line = TimeLine<BootTime, (device: DeviceName, since: WallTime)>()

    func count(of producer: UInt32) -> Int { counts[producer] ?? 0 }

    /// How many starts a producer has sent to the device in the last hour. One whose producer is unknown counts for
    /// every producer.
    func count(of producer: UInt32, on device: DeviceName, now: Moment) -> Int {
        (times[device] ?? []).count { time in
            (time.producer == producer || time.producer == 0) && now.isWithin(Self.hour, ofStored: time.milliseconds)
        }
    }

    func times(of device: DeviceName, in shard: UInt16) -> [StartTime] {
        (times[device] ?? []).filter { $0.shard == shard }
    }

    mutating func add(_ time: StartTime, of device: DeviceName, now: Moment) {
        times.change(device, from: []) { $0.append(time) }
        counts[time.producer, default: 0] += 1
        devicesByShard[time.shard, default: []].insert(device)
        watch(device, since: time.milliseconds, now: now)
    }

    /// Returns the next device with a start time that has become an hour old, for `dropOld`; nil if there is none.
    mutating func takeDue(now: Moment) -> DeviceName? {
        guard let first = line.first, first.time + Self.hour <= now.boot else { return nil }
        line.removeFirst()
        let (device, since) = first.item
        // The time still counts if the wall clock was set back, or is behind that of the former owner.
        if now.isWithin(Self.hour, ofStored: since) { watch(device, since: since, now: now) }
        return device
    }

    private mutating func watch(_ device: DeviceName, since: WallTime, now: Moment) {
        line.append(.init(item: (device, since), time: now.bootTime(ofStored: since)))
    }

    // MARK: Removing times

    /// Drops the device's start times that are more than an hour old. Returns the shards whose rows must be rewritten.
    mutating func dropOld(of device: DeviceName, now: Moment) -> [UInt16] {
        let old = remove(of: device) { _, time in !now.isWithin(Self.hour, ofStored: time.milliseconds) }
        return Set(old.map(\.shard)).sorted()
    }

    /// Removes the device's latest start time in a shard. Returns false if there is none.
    mutating func removeLast(of device: DeviceName, in shard: UInt16) -> Bool {
        let last = times[device]?.lastIndex { $0.shard == shard }
        return !remove(of: device) { index, _ in index == last }.isEmpty
    }

    /// Drops the times of a shard that has moved away.
    mutating func letGo(of shard: UInt16) {
        for device in devicesByShard.removeValue(forKey: shard) ?? [] {
            _ = remove(of: device) { _, time in time.shard == shard }
        }
    }

    mutating func remove(of device: DeviceName, where goes: (Int, StartTime) -> Bool) -> [StartTime] {
        guard let all = times[device], all.enumerated().contains(where: goes) else { return [] }
        var gone = [StartTime]()
        var kept = [StartTime]()
        for (index, time) in all.enumerated() {
            if goes(index, time) { gone.append(time) } else { kept.append(time) }
        }
        if kept.isEmpty { times.removeValue(forKey: device) } else { times.updateValue(kept, forKey: device) }
        for time in gone {
            let left = count(of: time.producer) - 1
            counts[time.producer] = left > 0 ? left : nil
            if !kept.contains(where: { $0.shard == time.shard }) { devicesByShard[time.shard]?.remove(device) }
        }
        return gone
    }
}
