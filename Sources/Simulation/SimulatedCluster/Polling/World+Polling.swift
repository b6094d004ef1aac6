internal import CarillonCoreTypes
internal import CarillonDelivery

/// The plan `polling`: two replicas of a backend call `put` and `end` through any node, and guarantee 13 holds (I40).
extension World {
    /// How long after a phone's report its lost start is repeated, and the broadcasts that follow a start are over.
    private static var repairMilliseconds: Int64 { 35_000 }

    /// Call it after each response.
    mutating func checkResponses(of polling: Polling, _ node: SimulatedNode) {
        for activity in polling.activities {
            if let text = activity.problem { fail(.putsAreIdempotent, node, "\(activity.name) \(text)") }
            guard let number = activity.removeUnproven() else { continue }
            let needed: Int = report.disksLost > 0 ? 1 : min(2, nodes.count, checks.placement.fewestReplicas)
            let copies: Int = nodes.count { Self.newestState(of: activity, on: $0.disk) ?? -1 >= number }
            guard copies < needed else { continue }
            fail(
                .putsAreIdempotent, node, "\(activity.name) is unchanged by state \(number), which \(copies) disks have"
            )
        }
    }

    mutating func checkPause(before request: PushRequest, _ node: SimulatedNode) {
        if let text = story?.polling?.admin?.problem(with: request, now: time) { fail(.pausesStopPushes, node, text) }
    }

    /// The replicas go on calling, and that must cause nothing but refreshes.
    mutating func checkAtRest(_ polling: Polling) {
        wait(for: "the backoff after the faults") { polling.reportedAt != nil }
        advance(to: max(time, (polling.reportedAt ?? time) + Self.repairMilliseconds))
        // A sick connection outlasts the faults until a push meets it, so it can swallow the repeated start too.
        if let reportedAt = polling.reportedAt, scheme.startsSufferedAt.contains(where: { $0 >= reportedAt }) {
            for activity in polling.activities { activity.reportMissingCards() }
            advance(to: time + Self.repairMilliseconds)
        }
        for case let text? in polling.activities.map({ $0.problemAtRest() }) { fail(.putsAreIdempotent, nil, text) }
        polling.beginCounting()
        advance(to: time + Polling.countedMilliseconds)
        polling.endCounting()
    }

    private static func newestState(of activity: PolledActivity, on disk: SimulatedDisk) -> Int? {
        let prefix: [UInt8] = Array(PollingStyle.statePrefix(of: activity.index).utf8)
        return disk.rows.compactMap { place, row -> Int? in
            guard place.kind == StoredKind.record.rawValue, let range = row.firstRange(of: prefix) else { return nil }
            return Int(String(decoding: row[range.upperBound...].prefix { $0 != UInt8(ascii: "}") }, as: UTF8.self))
        }.max()
    }
}
