import ActivityTypes
package import Codes
package import CoreTypes

extension Fault {
    /// Why a row cannot be decoded: it is damaged, or a newer version wrote it.
    package static func unreadable(_ kind: StoredKind, _ value: [UInt8]) -> Fault {
        // Every layout begins with its version.
        let isNewer = value.first.map { $0 > kind.newestLayout } ?? false
        return Fault(isNewer ? .rowTooNew : .rowUnreadable, "kind \(kind)")
    }
}

extension StoredKind {
    /// The highest version of this kind's layout.
    package var newestLayout: UInt8 {
        switch self {
        case .record, .beside: RecordFields.lifecycleLayoutVersion
        case .intent, .settlement: SmallRows.layoutVersion
        case .token: TokenRow.layoutVersion
        case .behind: UnrungRow.layoutVersion
        case .deviceProfile: 1
        case .deviceToken, .startTimes: 2
        case .signOut, .erasure, .start, .startPlan, .activityChannel: 1
        case .channel, .node, .charter, .consensus, .logEntry, .logSnapshot, .shardState: .max
        }
    }
}
