internal import CarillonAPI
internal import CarillonOverview

/// What the peers' reports say about a credential that a new node has derived.
enum CredentialVerdict: Equatable {
    case confirmed
    case revoked
    /// No live peer can tell. The credential works until one can, so that a disk can be replaced.
    case provisional
    /// The peers disagree, or those that could know are down.
    case open

    var isFinal: Bool { self == .confirmed || self == .revoked }

    /// `reports` come from all live peers. `isEveryMember` says that the cluster has no other members.
    init(of mark: String, _ kind: CredentialReport.Kind, reports: [CredentialReport], isEveryMember: Bool) {
        let lists: [[CredentialReport.Entry]] = reports.compactMap { $0.entries[kind] }
        let found: [CredentialReport.Entry] = lists.compactMap { $0.first { $0.mark == mark } }
        let isAccepted: Bool = found.contains { !$0.isUnconfirmed }
        let isRefused: Bool = found.count < lists.count
        let isUnreported: Bool = lists.isEmpty && !reports.isEmpty
        let hasSilentPeer: Bool = reports.contains { $0.entries.isEmpty }
        switch (isAccepted, isRefused) {
        case (true, false): self = .confirmed
        case (false, true): self = .revoked
        case (true, true): self = .open
        case (false, false) where isEveryMember: self = hasSilentPeer ? .provisional : .confirmed
        case (false, false): self = isUnreported ? .provisional : .open
        }
    }
}
