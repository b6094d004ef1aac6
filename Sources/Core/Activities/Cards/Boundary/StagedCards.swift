import CarillonActivityTypes
package import CarillonCoreTypes
import CarillonRows
package import Wire

/// The rows of cards, which can be applied only after all records are loaded, each with the shard it came from.
package struct StagedCards {
    private(set) var starts: [(shard: UInt16, activity: [UInt8], start: DeviceStart)] = []
    private(set) var startTimes: [(name: DeviceName, times: [StartTime])] = []
    private(set) var startPlans: [(shard: UInt16, key: StartRowKey, row: RowContent)] = []
    private(set) var formerStarts: [(shard: UInt16, key: StartRowKey, start: FormerStart)] = []
    private(set) var fallbacks: [(shard: UInt16, key: StartRowKey, value: [UInt8])] = []
    private(set) var channels: [(shard: UInt16, key: Key, row: ActivityChannelRow)] = []

    package init() {}

    /// Decodes and keeps a row of starts, start times or an automatic channel. Returns false if it is corrupt, of an
    /// unknown app or of another kind.
    package mutating func addStartRow(
        _ stored: RowContent, _ kind: StoredKind, in shard: UInt16, apps: [String: UInt16]
    ) -> Bool {
        let key: [UInt8] = stored.key
        let value: [UInt8] = stored.value ?? []
        if kind == .start, let row = DeviceStartRows.decodeStart(key: key, value: value) {
            starts.append((shard, row.activity, row.start))
        } else if kind == .startTimes, let row = DeviceStartRows.decodeTimes(shard, key: key, value: value, apps: apps)
        {
            startTimes.append(row)
        } else if kind == .startPlan, let key = StartRowKey(key) {
            if key.part == .formerStart {
                guard let start = FormerStart(key, value: value) else { return false }
                formerStarts.append((shard, key, start))
            } else if key.part == .fallback {
                guard UnsentFallback(value) != nil else { return false }
                fallbacks.append((shard, key, value))
            } else {
                startPlans.append((shard, key, stored))
            }
        } else if kind == .activityChannel, let key = Key(nameBytes: key), apps[key.app] != nil,
            let row = ActivityChannelRow(value)
        {
            channels.append((shard, key, row))
        } else {
            return false
        }
        return true
    }

    /// The `Key.nameBytes` of the activity that a `start` or `startPlan` row belongs to; nil for other rows.
    /// `addStartRow` does not check the app of these two kinds.
    package static func activity(of kind: StoredKind, _ key: [UInt8], _ value: [UInt8]) -> [UInt8]? {
        switch kind {
        case .start: DeviceStartRows.decodeStart(key: key, value: value)?.activity
        case .startPlan: StartRowKey(key)?.activity
        default: nil
        }
    }
}
