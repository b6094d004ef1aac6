/// The remedy for a node that does not respond, which both its peers and `carillon status` report.
extension HealthCondition {
    /// `members` are the names of all the cluster's nodes, and `silent` those that do not respond.
    package static func remedy(forSilent node: String, members: Set<String>, silent: Set<String>) -> String {
        let restart: String = "Start it with its existing data directory."
        let revoked: String = "If its key was revoked, create a new key first."
        guard silent.count == 1, let survivor = members.subtracting(silent).min() else {
            return "\(restart) If that is lost, see Docs/Recovery.md. \(revoked)"
        }
        let loss: String =
            members.count == 2
            ? "stop \(survivor) and run carillon cluster recover --name \(survivor)"
            : "start it with an empty one, or run carillon node remove \(node)"
        return "\(restart) If that is lost, \(loss). \(revoked)"
    }
}
