package import CarillonAPI
internal import Codes

/// The credentials of callers and phones that one node accepts, as its status document lists them.
package struct CredentialReport: Sendable, Hashable {
    package enum Kind: String, Sendable, CaseIterable {
        case token
        case curveKey = "curve_key"
        case phoneKey = "phone_key"

        fileprivate var title: String {
            switch self {
            case .token: "HTTP token"
            case .curveKey: "ZeroMQ key"
            case .phoneKey: "phone key"
            }
        }
    }

    package typealias Entry = StatusReport.Credential

    /// A kind with more entries is left out, because the status document's size is limited.
    private static let entriesMax: Int = 1_000

    /// A kind is missing if the node has no listener for it. Releases before 0.8 report none.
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

    /// A warning for each caller whose credentials are not the same on all nodes that report them.
    static func differences(_ responses: [NodeResponse]) -> [HealthCondition] {
        // Each cluster has its own key for the hashes.
        guard MetCluster.all(responses).count <= 1 else { return [] }
        let reports: [(node: String, report: CredentialReport)] = responses.compactMap { response in
            response.status.map { (response.name, CredentialReport(status: $0)) }
        }
        return Array(Kind.allCases.flatMap { differences(in: $0, reports) }.prefix(warningsMax))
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
