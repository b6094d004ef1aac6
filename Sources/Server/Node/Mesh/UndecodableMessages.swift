import CarillonPrimitives
internal import Wire

/// The members that have recently sent this node a message that it could not decode.
struct UndecodableMessages {
    /// For how long one such message is reported. The call that causes it may be rare.
    private static let reportedMilliseconds: Int64 = 600_000

    private var latest: [String: (fault: WireFault, at: BootTime)] = [:]

    mutating func record(_ fault: WireFault, from member: String, now: BootTime) {
        latest = latest.filter { now - $0.value.at < Self.reportedMilliseconds }
        latest[member] = (fault, now)
    }

    /// Each such member, with the kind of its last message and what was wrong with it.
    func recent(now: BootTime) -> [(sender: String, problem: String)] {
        latest.filter { now - $0.value.at < Self.reportedMilliseconds }.sorted { $0.key < $1.key }.map {
            let fault: WireFault = $0.value.fault
            return ($0.key, fault.field.isEmpty ? fault.detail : "\(fault.field): \(fault.detail)")
        }
    }
}
