package import Codes

/// The stored rows that a node left out of a page of an export, because it could not load them.
package struct SkippedRows: Hashable, Sendable {
    /// The apps of those rows, which are not configured on the node.
    package var apps: Set<String> = []
    /// Whether a shard has only rows that do not tell their app.
    package var hasUnnamedApp: Bool = false
    package var hasNewerRows: Bool = false

    package init() {}

    /// Why the export must fail; nil if nothing was skipped but the leftovers of apps that no member has.
    /// - Parameter missingApps: the apps that another member has, and the node lacks.
    package func refusal(node: String, missingApps: [String]) -> Fault? {
        if let app = missingApps.first(where: { hasUnnamedApp || apps.contains($0) }) {
            let cause: String = "\(node) serves data of the app \(app), but has no [app.\(app)]"
            return Fault(.unknownApp, "The export would be incomplete: \(cause). Give all nodes the same apps")
        }
        guard hasNewerRows else { return nil }
        return Fault(.rowTooNew, "The export would be incomplete: \(node) serves data of a newer release. Upgrade it")
    }
}
