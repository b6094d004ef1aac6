import CarillonCoreTypes
import CarillonMembership
import CarillonPrimitives
import CarillonReplication
import Wire

/// Carries out the effects of `Membership`: sends its messages and reacts to peers that come and go.
final class MembershipEffects {
    private let me: NodeID
    private let membership: Membership
    private let shards: ShardSet
    private let outbox: Outbox
    private let removal: Removal
    private let directory: DataDirectory
    private let duplicates: DuplicateNodeDetector
    private let links: LinkProber

    init(
        _ me: NodeID, _ membership: Membership, _ shards: ShardSet, _ outbox: Outbox, _ removal: Removal,
        _ directory: DataDirectory, _ duplicates: DuplicateNodeDetector, _ links: LinkProber
    ) {
        self.me = me
        self.membership = membership
        self.shards = shards
        self.outbox = outbox
        self.removal = removal
        self.directory = directory
        self.duplicates = duplicates
        self.links = links
    }

    func settleMembership(now: Moment) {
        for effect in membership.takeEffects() {
            switch effect {
            case .send(let message, let member):
                guard outbox.disk.durableBatch > 0 else { continue }
                outbox.emit(.sendControl(.membership(message), to: .member(member)))
            case .sendToSeed(let name, let control, let message):
                guard outbox.disk.durableBatch > 0 else { continue }
                outbox.emit(.sendControl(.membership(message), to: .seed(name: name, control: control)))
            case .sendAside(let message, let member):
                guard outbox.disk.durableBatch > 0 else { continue }
                outbox.emit(.sendControl(.membership(message), to: .duplicate(member)))
            case .changed(let row, let before): changed(row, before, now: now)
            case .notice(.refused(.removed, _)): removal.noteOwnRemoval()
            case .notice(let notice):
                if case .refused(let reason, let detail) = notice {
                    duplicates.receiveRefusal(reason, detail, now: now)
                }
                outbox.emit(.clusterNotice(notice))
            }
        }
    }

    private func changed(_ row: MemberRow, _ before: MemberState?, now: Moment) {
        guard row.member.id != me else { return }
        directory.peerChanged(to: row.state, now: now.boot)
        guard row.state == .alive else { return }
        if before != .alive { links.hurry() }
        shards.peerChanged(
            row.member.id, generation: row.member.incarnation.generation, now: now.boot)
    }
}
