import CarillonActivityTypes
import CarillonCoreTypes
import CarillonRows
import Codes
import LiveActivity
import Wire

/// Checks the timeline of an imported state, whose entries no gateway has seen.
extension RecordImporter {
    /// A placeholder state for checking timeline entries that have no state of their own.
    private static let emptyState: [UInt8] = Array(#"{"aps":{"event":"update","content-state":{}}}"#.utf8)

    func checkTimeline(of state: TransferRecord.State, hasEnded: Bool) throws(Fault) {
        guard let pending = state.timeline?.pending, !pending.isEmpty else { return }
        guard !hasEnded, state.key.partitionShard == nil else {
            throw Fault(.badField, "an ended instance or a partition cannot have `pending` entries", at: "timeline")
        }
        let kind: RequestKind = state.key.kind == .channel ? .broadcast : .device
        for (index, entry) in pending.enumerated() {
            let payload: TimelinePayload? = TimelinePayload(entry: entry.payload, newest: Self.emptyState, kind: kind)
            guard let payload, payload.bytes.count <= RequestKind.broadcast.payloadBytesMax,
                payload.event == .update || index == pending.count - 1
            else {
                let detail: String = "`pending[\(index)]` is not a valid entry; see `carillon lint --timeline`"
                throw Fault(.badField, detail, at: "timeline")
            }
        }
    }
}
