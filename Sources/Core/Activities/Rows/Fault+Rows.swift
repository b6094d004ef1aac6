import Codes
import CoreTypes

extension Fault {
    /// Why a row cannot be decoded: it is damaged, or a newer version wrote it.
    static func unreadable(_ kind: StoredKind, _ value: [UInt8]) -> Fault {
        // Every layout begins with its version.
        let isNewer = value.first.map { $0 > Self.newestLayout(of: kind) } ?? false
        return Fault(isNewer ? .rowTooNew : .rowUnreadable, "kind \(kind)")
    }

    private static func newestLayout(of kind: StoredKind) -> UInt8 {
        switch kind {
        case .record, .beside: RecordFields.lifecycleLayoutVersion
        case .intent, .settlement: SmallRows.layoutVersion
        case .token: TokenRow.layoutVersion
        case .behind: UnrungRow.layoutVersion
        case .deviceProfile: DeviceProfile.layoutVersion
        case .signOut, .erasure: SignOut.layoutVersion
        case .deviceToken: DeviceRows.tokenLayoutVersion
        case .start: DeviceRows.layoutVersion
        case .startTimes: DeviceRows.timesLayoutVersion
        case .startPlan, .activityChannel: 1
        case .channel, .node, .charter, .consensus, .logEntry, .logSnapshot, .shardState: .max
        }
    }
}
