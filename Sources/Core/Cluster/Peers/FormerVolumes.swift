import CarillonCoordination
import CarillonCoreTypes
import CarillonMembership
import CarillonPrimitives
import Wire

/// A process that runs on a former data directory of a member, and so under an identity that the cluster has removed.
package struct FormerVolume: Hashable, Sendable {
    /// What keeps the process from rejoining.
    package enum Obstacle: Hashable, Sendable {
        /// The coordinator has not confirmed yet that every shard is served without this node.
        case shardsUnserved
        /// The member runs, or ran meanwhile, as another process.
        case successorRuns
        /// The identity was not replaced, but removed by an admin or at its own request.
        case removed
        /// There is no coordinator, and the identity has lost its vote.
        case noCoordinator
    }

    package let name: String
    package let obstacle: Obstacle

    package init(name: String, obstacle: Obstacle) {
        self.name = name
        self.obstacle = obstacle
    }
}

/// Responds to removed nodes whose name belongs to a later member, their *successor*, and remembers them for the
/// status. That is how a node returns after one start without its volume, or from a snapshot that was restored before.
///
/// The cluster never reads such a directory again. It may still hold the only copy of some rows, so the node is told to
/// set it aside only while every shard is served without it. `Removal` is the other side.
final class FormerVolumes {
    private struct Sighting {
        let volume: FormerVolume
        let successor: EnrolledMember
        let time: BootTime
    }

    /// Longer than the pause between two requests to join.
    private static let memoryMilliseconds: Int64 = 30_000

    private let membership: Membership
    private let log: ClusterLog
    private let outbox: Outbox
    private let leadership: Leadership
    private var sightings: [String: Sighting] = [:]

    init(_ membership: Membership, _ log: ClusterLog, _ outbox: Outbox, _ leadership: Leadership) {
        self.membership = membership
        self.log = log
        self.outbox = outbox
        self.leadership = leadership
    }

    /// The processes that were heard lately, unless their node has started again since.
    func recent(now: Moment) -> [FormerVolume] {
        let sighted: [FormerVolume] = sightings.values.filter { sighting in
            let current: EnrolledMember? = log.state.member(named: sighting.volume.name)
            return now.boot - sighting.time < Self.memoryMilliseconds
                && current?.number == sighting.successor.number && current?.generation == sighting.successor.generation
        }.map(\.volume)
        return (sighted + unrecognized.filter { sightings[$0.name] == nil }).sorted { $0.name < $1.name }
    }

    /// The running members that only the stored log shows to be replaced. It is applied again once there is a
    /// coordinator, which never comes if most voters are among them.
    private var unrecognized: [FormerVolume] {
        guard log.coordinatorID == nil else { return [] }
        let running = log.storedPredecessors.compactMap(membership.row).filter { $0.state == .alive }
        return Set(running.map(\.member.name)).map { FormerVolume(name: $0, obstacle: .noCoordinator) }
    }

    /// Handles the message if its sender runs on a former volume, and returns whether it does.
    func intercept(_ message: MembershipMessage, _ header: MeshHeader, now: Moment) -> Bool {
        guard let former = log.state.members[header.sender], former.isRemoved,
            header.cluster == log.bootstrapConfig?.cluster, let successor = log.state.member(named: former.member.name)
        else { return false }
        // A refusal gets no response, or two nodes could refuse each other for ever.
        if case .refused = message { return true }
        guard outbox.disk.durableBatch > 0 else { return true }
        // The process may be a later run than the one that was removed, and at another address.
        var sender: Member = message.introduction(of: header.sender) ?? former.member
        sender.incarnation.generation = header.generation
        sender.minor = min(sender.minor, header.minor)
        let name: String = former.member.name
        let obstacle: FormerVolume.Obstacle? =
            former.isReplaced ? obstacle(for: sender, successor: successor.member.id, now: now) : .removed
        sightings[name] = obstacle.map {
            Sighting(volume: FormerVolume(name: name, obstacle: $0), successor: successor, time: now.boot)
        }
        let refusal: MembershipMessage = .refused(
            code: Self.reason(for: obstacle), detail: "this node was removed from the cluster")
        outbox.emit(.sendControl(.membership(refusal), to: .duplicate(sender)))
        return true
    }

    private func obstacle(for sender: Member, successor: NodeID, now: Moment) -> FormerVolume.Obstacle? {
        // At the same address, the successor has stopped, and gossip has yet to notice.
        if let row = membership.row(successor), row.state == .alive, row.member.control != sender.control {
            return .successorRuns
        }
        return leadership.servesEveryShard(without: successor, now: now) ? nil : .shardsUnserved
    }

    private static func reason(for obstacle: FormerVolume.Obstacle?) -> RefusalReason {
        switch obstacle {
        case .shardsUnserved, .noCoordinator: .replaced
        case .successorRuns: .successorRuns
        case .removed: .removed
        case nil: .dispensable
        }
    }
}
