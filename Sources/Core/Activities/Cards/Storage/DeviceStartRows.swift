import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDevices
import CarillonPrimitives
import CarillonRows
import Wire

/// The stored forms of single starts, and of the start times for the hourly limit.
enum DeviceStartRows {
    /// The next version also has the record's marks.
    static let layoutVersion: UInt8 = StoredKind.start.newestLayout - 1
    static let timesLayoutVersion: UInt8 = StoredKind.startTimes.newestLayout
    /// The maximum number of start times that are stored for a device.
    static let timesMax = 255

    // MARK: Starts

    static func startKey(_ activity: [UInt8], _ name: DeviceName) -> [UInt8] {
        var key = StartKey(activity: activity, name: name)
        return Coder.encode { key.code(&$0) }
    }

    static func startValue(_ start: DeviceStart) -> [UInt8] {
        var start = start
        return Coder.encode { code(&start, &$0) }
    }

    /// Decodes a `start` row into its activity's `Key.nameBytes` and the record; nil if it is corrupt. The caller fills
    /// in the device's app.
    static func decodeStart(key: [UInt8], value: [UInt8]) -> (activity: [UInt8], start: DeviceStart)? {
        var read = StartKey()
        guard Coder.decode(key, { read.code(&$0) }) else { return nil }
        var start = DeviceStart(name: read.name, instance: 0, state: .sending, sinceMilliseconds: .zero)
        return Coder.decode(value) { code(&start, &$0) } ? (read.activity, start) : nil
    }

    private static func code(_ start: inout DeviceStart, _ coder: inout Coder) {
        let version: UInt8 = coder.coded(start.marks != nil ? layoutVersion + 1 : layoutVersion)
        coder.require((layoutVersion...layoutVersion + 1).contains(version))
        if version > layoutVersion { start.marks = CardMarks(rawValue: coder.coded(start.marks?.rawValue ?? 0)) }
        coder.field(&start.instance)
        coder.choice(&start.state)
        coder.time(&start.sinceMilliseconds)
        var reason = Array(start.reason.utf8.prefix(RecentEvents.reasonBytesMax))
        coder.bytes(&reason, limit: RecentEvents.reasonBytesMax)
        if coder.isReading { start.reason = String(decoding: reason, as: UTF8.self) }
        if coder.isReading, coder.remaining > 0 { start.card = StoredCard() }
        start.card?.code(&coder)
    }

    // MARK: Times

    static func timesKey(_ name: DeviceName, app: String) -> [UInt8] {
        var key = DeviceRows.DeviceKey(app: app, name: name)
        return Coder.encode { key.code(&$0) }
    }

    static func timesValue(_ times: [StartTime]) -> [UInt8] {
        var newest = Array(times.suffix(timesMax))
        return Coder.encode { code(&newest, shard: 0, &$0) }
    }

    static func decodeTimes(
        _ shard: UInt16, key: [UInt8], value: [UInt8], apps: [String: UInt16]
    ) -> (name: DeviceName, times: [StartTime])? {
        var read = DeviceRows.DeviceKey()
        guard Coder.decode(key, { read.code(&$0) }), let name = read.resolved(in: apps) else { return nil }
        var times: [StartTime] = []
        return Coder.decode(value) { code(&times, shard: shard, &$0) } ? (name, times) : nil
    }

    /// Encodes or decodes a device's start times. Their shard is not stored, so decoded times get `shard`.
    private static func code(_ times: inout [StartTime], shard: UInt16, _ coder: inout Coder) {
        coder.version(timesLayoutVersion)
        let blank = StartTime(shard: shard, milliseconds: .zero, producer: 0)
        coder.list(&times, limit: timesMax, smallest: 12, prefix: .oneByte, blank: blank) { time, coder in
            coder.time(&time.milliseconds)
            coder.field(&time.producer)
        }
    }

    private struct StartKey {
        var activity: [UInt8] = []
        var name = DeviceName(app: 0, user: [], device: [])

        mutating func code(_ coder: inout Coder) {
            coder.bytes(&activity, limit: 400)
            coder.bytes(&name.user, limit: DeviceName.bytesMax)
            coder.bytes(&name.device, limit: DeviceName.bytesMax)
        }
    }
}
