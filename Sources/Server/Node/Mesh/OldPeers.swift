import CarillonPrimitives

/// The nodes whose frames this node refuses, because they speak a mesh protocol from before the previous release.
struct OldPeers {
    /// For how long one frame is reported. A node pings even a dead peer every 10 s.
    private static let reportedMilliseconds: Int64 = 30_000
    /// The most nodes that are remembered. With a shared key, a sender chooses its own ID.
    private static let countMax: Int = 64

    private var latest: [String: (software: String, at: BootTime)] = [:]

    mutating func record(_ name: String, software: String, now: BootTime) {
        latest = latest.filter { now - $0.value.at < Self.reportedMilliseconds }
        if latest[name] != nil || latest.count < Self.countMax { latest[name] = (software, now) }
    }

    var isEmpty: Bool { latest.isEmpty }

    /// Call it when a frame was understood, since its sender may have been upgraded.
    mutating func forget(_ name: String) { latest[name] = nil }

    func recent(now: BootTime) -> [(name: String, software: String)] {
        latest.filter { now - $0.value.at < Self.reportedMilliseconds }.sorted { $0.key < $1.key }.map {
            ($0.key, $0.value.software)
        }
    }
}
