/// The fields of a `put` that say where and when its run is shown, and not what it shows.
package struct RunOptions: Hashable, Sendable {
    /// The allowed range of `min_interval_s`. 0 turns pacing off.
    package static let intervals: ClosedRange<Int64> = 0...3_600

    /// The name of the backend's own channel; empty if the call names none.
    package var channel: [UInt8] = []
    package var startAtMilliseconds: Int64?
    package var minIntervalSeconds: Int32 = 0
    /// Whether one of the call's payloads has `NotificationKeys`.
    package var hasNotification: Bool = false

    package init() {}

    package var isEmpty: Bool { self == RunOptions() }

    init(_ fields: inout HeaderReader) throws(WireFault) {
        channel = Array(try fields.name("channel", limit: Key.nameBytesMax) ?? [])
        startAtMilliseconds = try fields.time("start_at_ms")
        minIntervalSeconds = Int32(try fields.integer("min_interval_s", in: Self.intervals) ?? 0)
    }

    mutating func code(_ coder: inout Coder) {
        coder.bytes(&channel, limit: Key.nameBytesMax)
        coder.optional(&startAtMilliseconds)
        coder.require(startAtMilliseconds.map(ActivityOperation.timesMilliseconds.contains) ?? true)
        coder.field(&minIntervalSeconds)
        coder.field(&hasNotification)
        coder.require(Self.intervals.contains(Int64(minIntervalSeconds)) && !isEmpty)
    }
}

extension Key {
    /// The channel of this name in the key's app; nil for an empty name.
    package func channel(named name: [UInt8]) -> Key? { Key(appBytes: appBytes, kind: .channel, nameBytes: name[...]) }
}

extension HeaderReader {
    /// Reads a point in time, in milliseconds since 1970.
    mutating func time(_ name: StaticString) throws(WireFault) -> Int64? {
        guard let time = try integer(name, in: Int64.min...Int64.max) else { return nil }
        guard ActivityOperation.timesMilliseconds.contains(time) else {
            throw fault(name, "must be a time in milliseconds since 1970")
        }
        return time
    }
}
