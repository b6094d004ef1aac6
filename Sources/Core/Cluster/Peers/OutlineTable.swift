import Wire

/// The outlines of this node and its peers, and the rule that finds *outliers* among them.
///
/// A member is an outlier if it lacks an entry, or has another value, while all other members, at least two, agree on
/// that entry. Only a gap counts that two processes already had when they met, and that no reload of the lacking node
/// has caused. So a reload can end an outlier, but makes none: a producer that is removed by reload must be refused by
/// that node's shards at once. A member whose outline is unknown agrees with nobody.
struct OutlineTable {
    private struct Peer {
        let generation: UInt64
        var outline: SettingsOutline
        var digest: UInt32
        /// What the peer has lacked of this node's outline, and this node of the peer's, ever since they met.
        var itsGaps: Set<String>
        var ownGaps: Set<String>

        mutating func dropClosedGaps(to own: SettingsOutline) {
            if !itsGaps.isEmpty { itsGaps.formIntersection(outline.gaps(to: own)) }
            if !ownGaps.isEmpty { ownGaps.formIntersection(own.gaps(to: outline)) }
        }
    }

    private let me: NodeID
    private(set) var own: SettingsOutline
    private(set) var ownDigest: UInt32
    private var peers: [NodeID: Peer] = [:]

    init(me: NodeID, own: SettingsOutline) {
        self.me = me
        self.own = own
        ownDigest = own.digest
    }

    /// Whether the table has the outline that the header's sender has now.
    func isCurrent(_ header: MeshHeader) -> Bool {
        guard let peer = peers[header.sender] else { return header.outlineDigest == 0 }
        return peer.generation == header.generation && peer.digest == header.outlineDigest
    }

    func knows(_ node: NodeID) -> Bool { node == me || peers[node] != nil }

    mutating func record(_ outline: SettingsOutline, of node: NodeID, generation: UInt64) {
        guard var peer = peers[node], peer.generation == generation else {
            peers[node] = Peer(
                generation: generation, outline: outline, digest: outline.digest,
                itsGaps: outline.gapsSinceStart(to: own), ownGaps: own.gapsSinceStart(to: outline))
            return
        }
        peer.outline = outline
        peer.digest = outline.digest
        peer.dropClosedGaps(to: own)
        peers[node] = peer
    }

    mutating func reload(_ outline: SettingsOutline) {
        own = own.reloading(outline)
        ownDigest = own.digest
        for node in peers.keys { peers[node]?.dropClosedGaps(to: own) }
    }

    mutating func removePeers(where isGone: (NodeID) -> Bool) { peers = peers.filter { !isGone($0.key) } }

    /// The names in which each outlier among `members` differs, sorted. A missing section stands for its settings.
    func outliers(among members: [NodeID]) -> [NodeID: [String]] {
        guard members.count > 2, members.contains(me) else { return [:] }
        var outliers: [NodeID: [String]] = [:]
        for node in members {
            let others: [NodeID] = members.filter { $0 != node }
            let gaps: Set<String> = lastingGaps(of: node, to: others)
            guard !gaps.isEmpty else { continue }
            let hashes: [[String: UInt64]] = others.map { ($0 == me ? own : peers[$0]?.outline)?.hashes ?? [:] }
            let agreed: Set<String> = gaps.filter { name in hashes.allSatisfy { $0[name] == hashes[0][name] } }
            if !agreed.isEmpty { outliers[node] = Self.withoutSettingsOfSections(agreed) }
        }
        return outliers
    }

    /// What this node lacks now, or has with another value, of the outline of any of `members`.
    func ownGaps(to members: [NodeID]) -> [String] {
        let outlines: [SettingsOutline] = members.compactMap { peers[$0]?.outline }
        return Self.withoutSettingsOfSections(Set(outlines.flatMap(own.gaps)))
    }

    private func lastingGaps(of node: NodeID, to others: [NodeID]) -> Set<String> {
        guard node == me else { return peers[node]?.itsGaps ?? [] }
        let gaps: [Set<String>] = others.map { peers[$0]?.ownGaps ?? [] }
        return gaps.reduce(gaps[0]) { $0.intersection($1) }
    }

    private static func withoutSettingsOfSections(_ names: Set<String>) -> [String] {
        names.filter { name in
            name.lastIndex(of: ".").map { !names.contains(String(name[..<$0])) } ?? true
        }.sorted()
    }
}
