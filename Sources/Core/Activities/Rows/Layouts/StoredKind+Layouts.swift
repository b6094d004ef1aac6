import CarillonActivityTypes
package import CarillonCoreTypes
import Wire

extension StoredKind {
    /// The highest layout version of this kind of row that this release can read. The row encoders of higher layers
    /// take their version from here.
    package var newestLayout: UInt8 {
        switch self {
        case .record, .beside: EventRecordFields.runLayoutVersion
        case .intent, .settlement: SmallRows.layoutVersion
        case .token: TokenRow.layoutVersion
        case .behind: UnalertedRow.layoutVersion
        case .deviceProfile: 1
        case .deviceToken: 2
        case .signOut, .erasure: 1
        case .start: 2
        case .startTimes: 2
        case .startPlan: 1
        case .activityChannel, .split, .channelOrigin: 1
        case .openings: Openings.layoutVersion
        case .alerts: KnownAlerts.layoutVersion
        case .runs: RunRecord.layoutVersion
        case .timeline: StoredTimeline.layoutVersion
        case .channel, .node, .charter, .consensus, .logEntry, .logSnapshot, .shardState: .max
        }
    }
}
