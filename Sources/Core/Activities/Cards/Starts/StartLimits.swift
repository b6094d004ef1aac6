import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDevices
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// The limits on starts: for a device in an hour, and on the records of an activity and of a producer.
final class StartLimits {
    /// Each device's starts in the last hour. It omits each activity's latest topic start, which would cost a row for
    /// each device; `RecentTopicStarts` finds those in the activities' `StartLedger`s.
    private(set) var history = StartHistory()

    private let context: OwnerContext
    private let records: StartRecords
    private let index: AudienceIndex
    private let topicStarts: RecentTopicStarts

    init(
        context: OwnerContext, records: StartRecords, index: AudienceIndex, registry: DeviceRegistry,
        audiences: Audiences
    ) {
        self.context = context
        self.records = records
        self.index = index
        topicStarts = RecentTopicStarts(context: context, registry: registry, audiences: audiences)
    }

    private var now: Moment { context.now }

    /// Whether a producer is at its limit of `most` starts: either the activities of the key's creator have that many
    /// start records, or the producer has sent that many starts in the last hour.
    func hasReached(_ most: Int, producer: [UInt8], app: UInt16, _ keyState: KeyState?) -> Bool {
        let sent = history.count(of: StartTime.number(of: producer))
        return context.isFull(.producerStarts, of: producer, count: sent, own: sent, most: most)
            || records.isFull(for: keyState?.creator ?? producer, app: app, most: most)
    }

    /// Whether the activity is below `startsPerActivityMax`, its limit on start records. Those of topic starts do not
    /// count.
    func hasRoom(in plan: StartPlan) -> Bool {
        let most = context.settings.startsPerActivityMax
        return plan.ledger.count < most
            || plan.ledger.totals.reduce(0) { $0 + ($1.status.marks.contains(.ofTopic) ? 0 : $1.count) } < most
    }

    /// Whether the device has reached its hourly limit of starts. Each node counts by itself, and separately for each
    /// producer, so that one producer cannot use up another's allowance.
    func isLimited(_ device: DeviceName, _ producer: UInt32) -> Bool {
        let left: Int = startsLeft(device, producer)
        guard left > 0, left <= index.topicRequestCount else { return left <= 0 }
        return topicStarts.count(on: device, of: producer) >= left
    }

    /// Does the costly part of a later `isLimited` now, where the caller can bound it.
    func prepare(for device: DeviceName, _ producer: UInt32) {
        if startsLeft(device, producer) <= index.topicRequestCount { topicStarts.prepare(for: device) }
    }

    /// How many more starts the producer may send to the device in this hour, counting only those in `history`, which
    /// omits most topic starts.
    private func startsLeft(_ device: DeviceName, _ producer: UInt32) -> Int {
        min(context.settings.startsPerDeviceHourMax, DeviceStartRows.timesMax)
            - history.count(of: producer, on: device, now: now)
    }

    /// Counts a start against the device's hourly limit. `former` is the card of its previous start for this activity.
    func count(_ device: DeviceName, for request: StartRequest, after former: Card? = nil) {
        if request.hasTopics { topicStarts.add(request, on: device) }
        let shard = request.keyState.shard
        for time in timesForHistory(request, after: former) {
            dropOldTimes(device)
            history.add(StartTime(shard: shard, milliseconds: time, producer: request.producer), of: device, now: now)
            writeTimes(shard, device)
        }
    }

    /// Takes back the count of a start that was not sent after all.
    func uncount(_ device: DeviceName, for request: StartRequest, after former: Card?) {
        let shard = request.keyState.shard
        for _ in timesForHistory(request, after: former) where history.removeLast(of: device, in: shard) {
            writeTimes(shard, device)
        }
    }

    /// The times that a start adds to `history`: its own unless it is for a topic, and that of the topic start of
    /// `former` if it was within the hour, because the new card is about to overwrite that time.
    private func timesForHistory(_ request: StartRequest, after former: Card?) -> [WallTime] {
        let own: [WallTime] = request.hasTopics ? [] : [now.wall]
        guard let former, former.wasSent, (request.plan.requests[former.request] ?? request).hasTopics else {
            return own
        }
        return now.isWithin(StartHistory.hour, ofStored: former.sentAt) ? [former.sentAt] + own : own
    }

    func load(_ times: [StartTime], of device: DeviceName) {
        for time in times { history.add(time, of: device, now: now) }
    }

    func erase(_ device: DeviceName, where isErased: (StartTime) -> Bool) {
        let removed = history.remove(of: device) { isErased($1) }
        for shard in Set(removed.map(\.shard)).sorted() { writeTimes(shard, device) }
    }

    func unload(_ shard: UInt16) { history.letGo(of: shard) }

    func dropOldTimes() {
        topicStarts.dropOld()
        while let device = history.takeDue(now: now) { dropOldTimes(device) }
    }

    private func dropOldTimes(_ device: DeviceName) {
        for shard in history.dropOld(of: device, now: now) { writeTimes(shard, device) }
    }

    /// Writes the times of the starts that this shard has sent to the device, or deletes their row if there are none.
    private func writeTimes(_ shard: UInt16, _ device: DeviceName) {
        let times = history.times(of: device, in: shard)
        context.buffer.write(
            shard, .startTimes, DeviceStartRows.timesKey(device, app: context.settings.apps[Int(device.app)]),
            times.isEmpty ? nil : DeviceStartRows.timesValue(times))
    }
}
