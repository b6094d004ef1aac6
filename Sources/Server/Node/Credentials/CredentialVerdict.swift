internal import CarillonOverview

/// What the peers' reports say about a credential that a new node has derived.
enum CredentialVerdict: Equatable {
    case confirmed
    case revoked
    /// The peers disagree, or those that could know are down.
    case open

    /// `reports` come from all live peers. `isEveryMember` says that the cluster has no other members.
    init(of mark: String, _ kind: CredentialReport.Kind, reports: [CredentialReport], isEveryMember: Bool) {
        let lists: [[CredentialReport.Entry]] = reports.compactMap { $0.entries[kind] }
        let found: [CredentialReport.Entry] = lists.compactMap { $0.first { $0.mark == mark } }
        let isAccepted: Bool = found.contains { !$0.isUnconfirmed }
        let isRefused: Bool = found.count < lists.count
        // Peers of 0.7 report nothing, and a cluster of them must still be able to replace a disk.
        let nobodyCanKnow: Bool = isEveryMember || lists.isEmpty && !reports.isEmpty
        switch (isAccepted, isRefused) {
        case (true, false): self = .confirmed
        case (false, true): self = .revoked
        case (true, true): self = .open
        case (false, false): self = nobodyCanKnow ? .confirmed : .open
        }
    }
}
