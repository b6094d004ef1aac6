package import CarillonAPI
internal import Codes

/// The credentials of callers and phones that one node accepts, and the keys with which it sends to APNs and FCM, as
/// its status document lists them.
package struct CredentialReport: Sendable, Hashable {
    package enum Kind: String, Sendable, CaseIterable {
        case token
        case curveKey = "curve_key"
        case phoneKey = "phone_key"
        case apnsKey = "apns_key"
        case fcmKey = "fcm_key"

        fileprivate var isProviderKey: Bool { self == .apnsKey || self == .fcmKey }

        fileprivate var title: String {
            switch self {
            case .token: "HTTP token"
            case .curveKey: "ZeroMQ key"
            case .phoneKey: "phone key"
            case .apnsKey: "APNs key"
            case .fcmKey: "FCM key"
            }
        }
    }

    package typealias Entry = StatusReport.Credential

    /// A kind with more entries is left out, because the status document's size is limited.
    private static let entriesMax: Int = 1_000

    /// A kind is missing if the node has no listener for it.
    package let entries: [Kind: [Entry]]

    package init(_ entries: [Kind: [Entry]]) { self.entries = entries.filter { $0.value.count <= Self.entriesMax } }

    package init(status: StatusReport) {
        var entries: [Kind: [Entry]] = [:]
        for kind in Kind.allCases { entries[kind] = status.credentials[kind.rawValue] }
        self.init(entries)
    }

    /// The value of `StatusReport.credentials`.
    package var byKind: ReportMap<[Entry]> {
        ReportMap(
            Kind.allCases.compactMap { kind in
                entries[kind].map { listed in
                    (kind.rawValue, listed.sorted { ($0.owner, $0.mark) < ($1.owner, $1.mark) })
                }
            })
    }
}

extension CredentialReport {
    private static let warningsMax: Int = 10

    /// A warning for each caller or app whose credentials are not the same on all nodes that report them.
    static func differences(_ responses: [NodeResponse]) -> [HealthCondition] {
        // Each cluster has its own key for the hashes.
        guard MetCluster.all(responses).count <= 1 else { return [] }
        let reports: [(node: String, report: CredentialReport)] = responses.compactMap { response in
            response.status.map { (response.name, CredentialReport(status: $0)) }
        }
        let callers: [HealthCondition] = Kind.allCases.filter { !$0.isProviderKey }.flatMap {
            differences(in: $0, reports)
        }
        let apps: [HealthCondition] = Kind.allCases.filter(\.isProviderKey).flatMap { keyDifferences(in: $0, reports) }
        return Array(callers.prefix(warningsMax) + apps.prefix(warningsMax))
    }

    /// A node without the app, or without its Android side, is left to the comparison of the configurations.
    private static func keyDifferences(in kind: Kind, _ reports: [(node: String, report: CredentialReport)])
        -> [HealthCondition]
    {
        var users: [String: [String: [String]]] = [:]
        for (node, report) in reports {
            for entry in report.entries[kind] ?? [] {
                users[entry.owner, default: [:]][entry.mark, default: []].append(node)
            }
        }
        return users.filter { $0.value.count > 1 }.sorted { $0.key < $1.key }.map { owner, nodesByKey in
            let sides: [String] = nodesByKey.values.map { $0.joined(separator: ", ") }.sorted()
            let text: String =
                "the nodes use different \(kind.title)s for [\(owner)]: one on "
                + sides.joined(separator: "; another on ")
            return HealthCondition(.providerKeysDiffer, about: "\(owner) \(kind.rawValue)", text)
        }
    }

    private static func differences(in kind: Kind, _ reports: [(node: String, report: CredentialReport)])
        -> [HealthCondition]
    {
        let nodes: [(name: String, owners: [String: [Entry]])] = reports.compactMap { node, report in
            report.entries[kind].map { (node, Dictionary(grouping: $0, by: \.owner)) }
        }
        return Set(nodes.flatMap(\.owners.keys)).sorted().compactMap { (owner: String) -> HealthCondition? in
            let groups: [Set<String>: String] = Dictionary(
                nodes.map { (Set($0.owners[owner, default: []].map(\.mark)), $0.name) }
            ) { "\($0), \($1)" }
            guard groups.count > 1 else { return nil }
            let sides: String = groups.values.sorted().joined(separator: " and ")
            let state: String = groups[[]].map { "is missing on \($0)" } ?? "differs between \(sides)"
            return HealthCondition(
                .credentialsDiffer, about: "\(owner) \(kind.rawValue)", "the \(kind.title) of [\(owner)] \(state)")
        }
    }
}
