internal import CarillonCluster
internal import CarillonReplication
internal import Wire

/// Checks I13, I14 and I18 by inspecting every node: which node serves a shard, which version its epoch builds on, and
/// whether all copies have the same rows at the same version.
struct ReplicaChecks: Sendable {
    private struct Moment: Hashable, Sendable {
        var shard: UInt16
        var version: ShardVersion
    }

    private struct Content: Hashable, Sendable {
        var count: UInt32
        var hash: UInt64
    }

    /// The last observed state of one shard on one node.
    private struct Place: Sendable {
        var watermark = ShardVersion.zero
        var openedEpoch: UInt64 = 0
        var purged = ShardVersion.zero
        var isMostlyTombstones: Bool = false
        var isActive = false
        /// An epoch whose commits on this node the operator has given up, although the node was only cut off.
        var lostEpoch: UInt64?
        /// When the node last ceased to serve it; never, while it keeps the shard for its next epoch.
        var leftAt = Int64.min
    }

    /// An owner keeps this many tombstones for a replica that is away, even if they outnumber the live rows.
    private static let tombstonesKept: Int = 64

    let watched: [UInt16]
    private var places: [[Place]]
    private var contents: [Moment: Content] = [:]
    private var committed: [ShardVersion]
    /// By shard: the version up to which an owner has purged tombstones while they outnumbered the live rows.
    private var earlyPurges: [UInt16: ShardVersion] = [:]
    private var openings: [[(epoch: UInt64, base: ShardVersion)]]

    init(nodes: Int, watched: [UInt16]) {
        self.watched = watched
        places = [[Place]](repeating: [Place](repeating: Place(), count: watched.count), count: nodes)
        committed = [ShardVersion](repeating: .zero, count: watched.count)
        openings = [[(epoch: UInt64, base: ShardVersion)]](repeating: [], count: watched.count)
    }

    mutating func started(_ node: Int) {
        for at in watched.indices {
            places[node][at] = Place(leftAt: places[node][at].leftAt)
        }
    }

    func isWatched(_ shard: UInt16) -> Bool { watched.contains(shard) }

    /// Whether any node has opened a later epoch of the shard, even if it has crashed since.
    func wasOpened(_ shard: UInt16, after epoch: UInt64) -> Bool {
        watched.firstIndex(of: shard).map { openings[$0].contains { $0.epoch > epoch } } ?? false
    }

    /// When a node ceased to serve a shard; nil while it serves it.
    func leftAt(_ node: Int, _ shard: UInt16) -> Int64? {
        guard let at = watched.firstIndex(of: shard), !places[node][at].isActive else { return nil }
        return places[node][at].leftAt
    }

    /// The operator has accepted the loss of the `missing` nodes' data. Only changes up to `surviving` must be kept.
    mutating func forget(_ shard: UInt16, above surviving: ShardVersion, missing: [Int]) {
        guard let at = watched.firstIndex(of: shard) else { return }
        committed[at] = min(committed[at], surviving)
        openings[at] = []
        for node in missing { places[node][at].lostEpoch = places[node][at].openedEpoch }
    }

    /// Checks a core after its turn. Appends to `begun` the shards that it has started to serve, and to `purged` the
    /// served shards whose tombstones it has purged, unless there were too many to keep.
    mutating func turned(
        _ core: NodeCore, on node: Int, at time: Int64, begun: inout [UInt16], purged: inout [UInt16]
    ) -> Checks.Problem? {
        for (at, shard) in watched.enumerated() {
            if let problem = checked(core, node, at, shard, time, &begun) { return problem }
            guard places[node][at].isActive else { continue }
            let purge = core.purged(of: shard)
            if purge > places[node][at].purged, purge > earlyPurges[shard] ?? .zero {
                if places[node][at].isMostlyTombstones { earlyPurges[shard] = purge } else { purged.append(shard) }
            }
            let (live, tombstones): (Int, Int) = core.rowCounts(of: shard)
            places[node][at].isMostlyTombstones = tombstones > max(Self.tombstonesKept, live)
            places[node][at].purged = purge
        }
        return nil
    }

    private mutating func checked(
        _ core: NodeCore, _ node: Int, _ at: Int, _ shard: UInt16, _ time: Int64, _ begun: inout [UInt16]
    ) -> Checks.Problem? {
        let watermark = core.watermark(of: shard)
        if watermark != places[node][at].watermark {
            places[node][at].watermark = watermark
            if core.isValid(shard), let problem = compareRows(core, shard) { return problem }
        }
        let opened = core.opened(shard)
        if places[node][at].isActive, opened?.epoch != places[node][at].openedEpoch {
            places[node][at].isActive = false
            places[node][at].leftAt = time
        }
        if core.isRenewing(shard) {
            places[node][at].leftAt = .max
        } else if places[node][at].leftAt == .max {
            places[node][at].leftAt = time
        }
        guard let opened else { return nil }
        if opened.epoch != places[node][at].openedEpoch {
            places[node][at].openedEpoch = opened.epoch
            if let problem = opens(at, shard, opened.epoch, opened.base) { return problem }
        }
        if !places[node][at].isActive, core.role(of: shard) == .owner(.active) {
            places[node][at].isActive = true
            begun.append(shard)
        }
        guard opened.epoch != places[node][at].lostEpoch else { return nil }
        return commits(at, shard, core.committed(of: shard))
    }

    /// Checks that copies with the same watermark have the same rows.
    private mutating func compareRows(_ core: NodeCore, _ shard: UInt16) -> Checks.Problem? {
        guard let digest = core.digest(of: shard), digest.watermark != .zero else { return nil }
        let content = Content(count: digest.count, hash: digest.hash)
        let moment = Moment(shard: shard, version: digest.watermark)
        guard let known = contents[moment] else {
            contents[moment] = content
            return nil
        }
        guard known != content else { return nil }
        return (
            .replicasAgree,
            "its copy of shard \(shard) at \(Self.text(digest.watermark)) has \(content.count) rows and is not the one"
                + " of \(known.count) rows that another node had there"
        )
    }

    /// An epoch begins with everything that was committed before it.
    private mutating func opens(_ at: Int, _ shard: UInt16, _ epoch: UInt64, _ base: ShardVersion) -> Checks.Problem? {
        openings[at].append((epoch, base))
        guard committed[at].epoch < epoch, base < committed[at] else { return nil }
        return (
            .acknowledgedIsReplicated,
            "it opens epoch \(epoch) of shard \(shard) on \(Self.text(base)), and"
                + " \(Self.text(committed[at])) was committed"
        )
    }

    /// Checks that no version is committed which a later, already opened epoch lacks.
    private mutating func commits(_ at: Int, _ shard: UInt16, _ version: ShardVersion) -> Checks.Problem? {
        guard version > committed[at] else { return lateCommit(at, shard, version) }
        committed[at] = version
        return lateCommit(at, shard, version)
    }

    private func lateCommit(_ at: Int, _ shard: UInt16, _ version: ShardVersion) -> Checks.Problem? {
        guard let newer = openings[at].last(where: { $0.epoch > version.epoch && $0.base < version }) else {
            return nil
        }
        return (
            .acknowledgedIsReplicated,
            "it commits \(Self.text(version)) of shard \(shard), and epoch \(newer.epoch) has begun on"
                + " \(Self.text(newer.base))"
        )
    }

    static func text(_ version: ShardVersion) -> String { "(\(version.epoch), \(version.count))" }
}
