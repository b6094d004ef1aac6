import CarillonPrimitives
internal import Wire

/// The nodes that the mesh is connected to, by name, each as it was known when the connection was made.
///
/// Invariants:
/// - `generations` never decreases for a name. It survives `forget`, so a restart is still noticed after a reconnect,
///   and only `remove` clears it.
/// - A header is recorded only while its sender is in `members`, and `release(of:)` uses it only for the run of the
///   node that sent it.
struct MeshPeers {
    private var members: [String: Member] = [:]
    private var complainedAt: [String: BootTime] = [:]
    static let duplicatesMax = 16
    /// How long a connection to a second process using a member's name may be unused before it is closed.
    private static let duplicateMilliseconds: Int64 = 10_000
    /// For each connection to a second process using a member's name, when it was last used.
    var duplicates: [String: BootTime] = [:]
    /// For each node name, the highest `Incarnation.generation` that this node has connected to. That number rises
    /// whenever the named node restarts.
    private var generations: [String: UInt64] = [:]
    /// The header of the last control message from each connected member, by name.
    private var headers: [String: MeshHeader] = [:]

    var names: [String] { members.keys.sorted() }

    /// Whether `member` must be connected anew: it has no connection yet, has another ID or address, or has restarted.
    func isNew(_ member: Member) -> Bool {
        guard let known = members[member.name] else { return true }
        return known.id != member.id || known.control != member.control || known.data != member.data
            || known.incarnation.generation < member.incarnation.generation
    }

    /// Records a connection; returns whether the member has restarted since the previous one.
    mutating func connected(_ member: Member) -> Bool {
        let generation = member.incarnation.generation
        members[member.name] = member
        let before = generations.updateValue(max(generation, generations[member.name] ?? 0), forKey: member.name)
        return before.map { $0 < generation } ?? false
    }

    /// Drops everything about a member that has left for good.
    mutating func remove(_ name: String) {
        forget(name)
        generations[name] = nil
        headers[name] = nil
    }

    /// Records the header of a frame from a connected member.
    mutating func noteReceived(_ header: MeshHeader, from name: String?) {
        if let name, members[name] != nil { headers[name] = header }
    }

    /// The Carillon version that a member has reported since its last start; nil if it has sent no header since then.
    func release(of member: Member) -> ProgramVersion? {
        guard let header = headers[member.name], header.sender == member.id,
            header.generation == member.incarnation.generation
        else { return nil }
        return header.release
    }

    /// Removes from `duplicates`, and returns, the connections that have been unused for `duplicateMilliseconds`.
    mutating func takeSilentDuplicates(now: BootTime) -> [String] {
        let silent = duplicates.filter { now - $0.value >= Self.duplicateMilliseconds }.keys.sorted()
        for name in silent { duplicates[name] = nil }
        return silent
    }

    mutating func forget(_ name: String) {
        members[name] = nil
    }

    /// Returns whether a warning about the peer `name` may be logged now, and if so starts its one-minute pause.
    mutating func claimComplaint(about name: String, now: BootTime) -> Bool {
        if let at = complainedAt[name], now - at < 60_000 { return false }
        if complainedAt.count >= 1024 { complainedAt.removeAll() }
        complainedAt[name] = now
        return true
    }
}
