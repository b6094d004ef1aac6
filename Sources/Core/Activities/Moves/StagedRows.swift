import CoreTypes
import Delivery
import Wire

/// Rows that can be applied only after all records are loaded, each with the shard it came from.
struct StagedRows: Sendable {
    var besides: [(shard: UInt16, key: [UInt8], record: Record)] = []
    var intents: [(shard: UInt16, key: [UInt8], born: UInt64)] = []
    var settlements: [(shard: UInt16, key: [UInt8], outcomes: [(sequence: UInt64, outcome: EventOutcome)])] = []
    var tokens: [(shard: UInt16, destination: Destination, row: TokenRow)] = []
    var behind: [(shard: UInt16, destination: Destination)] = []
    var unrung: [UInt16: [Destination: UnrungRow]] = [:]
    var doubts: [Destination: TokenDoubt] = [:]
    var starts: [(shard: UInt16, activity: [UInt8], start: DeviceStart)] = []
    var startTimes: [(name: DeviceName, times: [StartTime])] = []
    var startPlans: [(shard: UInt16, key: StartRowKey, value: [UInt8])] = []
    var channels: [(shard: UInt16, key: Key, row: ActivityChannelRow)] = []

    /// Adds a row that belongs to push-to-start. Returns false if it is unusable.
    mutating func addStartRow(
        _ kind: StoredKind, _ key: [UInt8], _ value: [UInt8], in shard: UInt16, apps: [String: UInt16]
    ) -> Bool {
        if kind == .start, let row = DeviceRows.decodeStart(key: key, value: value) {
            starts.append((shard, row.activity, row.start))
        } else if kind == .startTimes, let row = DeviceRows.decodeTimes(shard, key: key, value: value, apps: apps) {
            startTimes.append(row)
        } else if kind == .startPlan, let key = StartRowKey(key) {
            startPlans.append((shard, key, value))
        } else if kind == .activityChannel, let key = Key(nameBytes: key), apps[key.app] != nil,
            let row = ActivityChannelRow(value)
        {
            channels.append((shard, key, row))
        } else {
            return false
        }
        return true
    }
}
