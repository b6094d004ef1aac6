import Coordination
import CoreTypes
package import Delivery
import Membership
package import Wire

/// Sends and answers the probes of `LinkWatch` on the data plane.
extension NodeCore {
    /// Larger than any packet that a machine sends.
    private static let largeBytes = 10_000

    /// Probes the other members and announces whether this node is stranded. The coordinator decides whether to move
    /// its shards.
    func watchLinks(now: Moment) {
        guard charter != nil, disk.durableBatch > 0, linkWatch.isDue(now: now.bootMilliseconds), let me = identity?.id
        else { return }
        let members = Set(state.present.map(\.member.id)).subtracting([me])
        let rows = members.compactMap { membership?.row($0) }.filter { $0.state == .alive }
        let living = rows.map(\.member.id).sorted()
        messageAges.keep(members, now: now.bootMilliseconds)
        for question in linkWatch.ask(living, of: members, now: now.bootMilliseconds) {
            let padding = [UInt8](repeating: 0, count: question.isLarge ? Self.largeBytes : 0)
            replicate(
                .linkAsked(number: question.number, padding: padding), to: question.node, isAfterStored: false)
        }
        guard linkWatch.judge(lacksCopies: lacksCopies(me), now: now.bootMilliseconds),
            settings.mutant != .strandingHidden
        else { return }
        let isStranded = linkWatch.isStranded
        lease?.hurry()
        membership?.describe({ $0.isStranded = isStranded }, now: now)
        effects.append(.clusterNotice(.stranded(isStranded)))
    }

    /// Whether a request that a peer has forwarded may have been held up for so long that its caller has gone on
    /// through another node. It would then undo a later one.
    package func mayBeOutdated(_ header: MeshHeader, now: Moment) -> Bool {
        settings.mutant != .outdatedRequestTaken && messageAges.mayBeOutdated(header, now: now.bootMilliseconds)
    }

    /// Whether link trouble leaves a shard of which this node is a replica with too few reachable replicas to commit.
    /// Dead nodes alone do not count, since another owner would do no better.
    private func lacksCopies(_ me: NodeID) -> Bool {
        let troubled = linkWatch.troubled
        guard !troubled.isEmpty else { return false }
        let dead = Set(state.present.map(\.member.id).filter { !lives($0) })
        return state.placement.entries.contains { entry in
            guard entry.replicas.contains(me), entry.replicas.contains(where: troubled.contains) else { return false }
            return entry.replicas.count { !troubled.contains($0) && !dead.contains($0) } < entry.copiesNeeded
        }
    }

    private func lives(_ node: NodeID) -> Bool {
        guard node != identity?.id, let state = membership?.row(node)?.state else { return node == identity?.id }
        return state == .alive || state == .suspect
    }

    /// Answers probes and records answers as proof of a working link. Returns true if the message needs no further
    /// handling.
    func hearLink(_ message: ReplicationMessage, _ header: MeshHeader, now: Moment) -> Bool {
        switch message {
        case .linkAsked(let number, let padding):
            replicate(
                .linkHeard(number: number, padding: padding), to: header.sender, isAfterStored: false)
            // A run's first probe is large. If small ones counted, a slow link would keep both nodes asking.
            if !padding.isEmpty { probeIfOutdated(header, now: now) }
            return true
        case .linkHeard(let number, let padding):
            linkWatch.answered(number, isLarge: !padding.isEmpty, by: header.sender, now: now.bootMilliseconds)
            if isPresent(header.sender) { messageAges.answered(number, header, now: now.bootMilliseconds) }
            return true
        case .copied, .promised, .rowsTaken: linkWatch.heard(header.sender)
        case .copies, .promise, .rows, .rowsWanted, .digests: break
        }
        probeIfOutdated(header, now: now)
        return false
    }

    /// Probes a member whose requests would be refused as outdated, because it has just come back.
    private func probeIfOutdated(_ header: MeshHeader, now: Moment) {
        guard isPresent(header.sender), messageAges.claimProbe(header, now: now.bootMilliseconds) else { return }
        let probe = ReplicationMessage.linkAsked(number: UInt64(clamping: now.bootMilliseconds), padding: [])
        replicate(probe, to: header.sender, isAfterStored: false)
    }
}
