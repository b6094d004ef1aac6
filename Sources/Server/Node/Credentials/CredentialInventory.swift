internal import CarillonAPI
internal import CarillonAPNs
import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonOverview
import CarillonOwner
internal import CarillonWeb
internal import Messaging
internal import Wire

/// Lists the callers' credentials that this node accepts, and the keys with which it sends.
///
/// Threads: the core's.
struct CredentialInventory {
    private let core: NodeCore
    private let credentials: NodeCredentials
    private let allowList: AllowList?
    private let web: HTTPBridge?
    private let providers: ProviderService

    init(_ parts: borrowing CoreLoop.Parts) {
        core = parts.core
        credentials = parts.credentials
        allowList = parts.allowList
        web = parts.web
        providers = parts.apns
    }

    /// Empty until the node belongs to a cluster.
    var report: CredentialReport {
        guard core.bootstrapConfig != nil else { return CredentialReport([:]) }
        let keys: [CallerCredential]? = allowList?.snapshot.all.map {
            CallerCredential(role: $0.role.rawValue, name: $0.name, digest: $0.digest)
        }
        let lists: [CredentialReport.Kind: [CallerCredential]?] = [
            .token: credentials.gate.tokens, .curveKey: keys, .phoneKey: web?.phoneCredentials,
        ]
        var entries: [CredentialReport.Kind: [CredentialReport.Entry]] = [:]
        for (kind, list) in lists {
            entries[kind] = list?.filter { !mayBeHostsOwn($0, of: kind) }.compactMap(entry)
        }
        entries[.apnsKey] = providers.keyIdentities.enumerated().compactMap { entry(ofApp: $0, key: $1) }
        entries[.fcmKey] = providers.fcm.keyIdentities.compactMap { entry(ofApp: Int($0), key: $1) }
        return CredentialReport(entries)
    }

    /// The hash is keyed with the cluster's seed, which no document shows, so a reader cannot test guesses against it.
    func mark(of digest: CredentialDigest) -> String? { mark(of: digest.bytes) }

    private func mark(of bytes: [UInt8]) -> String? {
        guard let seed = core.bootstrapConfig?.shardSeed else { return nil }
        return String(SipHash.hash(bytes[...], seed: (seed[0], seed[1])), radix: 36)
    }

    /// The hosts share only a described admin's token. Each volume has its own ZeroMQ key for an admin named `ops`.
    private func mayBeHostsOwn(_ credential: CallerCredential, of kind: CredentialReport.Kind) -> Bool {
        let isShared: Bool = kind == .token && credentials.sharedAdmins.contains(credential.name)
        return credential.role == Certificate.Role.admin.rawValue && !isShared
    }

    private func entry(ofApp index: Int, key identity: [UInt8]) -> CredentialReport.Entry? {
        let apps: [String] = core.owner.settings.apps
        guard index < apps.count, let mark = mark(of: identity) else { return nil }
        return CredentialReport.Entry(owner: "app.\(apps[index])", mark: mark)
    }

    private func entry(_ credential: CallerCredential) -> CredentialReport.Entry? {
        guard credentials.gate[credential.digest] != .revoked else { return nil }
        let isUnconfirmed: Bool = credentials.unconfirmed.contains { $0.digest == credential.digest }
        return mark(of: credential.digest).map {
            CredentialReport.Entry(
                owner: "\(credential.role).\(credential.name)", mark: $0, isUnconfirmed: isUnconfirmed)
        }
    }
}
