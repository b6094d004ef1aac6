internal import CarillonAPI
package import Codes

/// Which health conditions must clear before a node is stopped, beyond the replicas and votes that `SafeStops` counts.
extension ClusterHealth {
    /// Health conditions that do not forbid stopping a node. They affect neither replicas nor votes, and the remedy for
    /// several of them is a rolling restart.
    private static let harmlessToStops: [Code] = [
        .memoryFull, .limitReached, .certificateExpired, .configurationsDiffer, .statesLate, .budgetShort,
        .tokensRefused, .eventsRefused, .channelsMissing,
    ]
    /// Failures to send that may affect only some nodes. They forbid stopping a node unless it has that failure itself,
    /// because a node that still delivers must keep its shards.
    private static let sendingFaults: [Code] = [
        .apnsCutOff, .apnsServesNothing, .fcmFailing, .appUnserved, .eventsWithheld,
    ]

    /// The codes of the current health conditions that forbid stopping `nodes`; empty if none does.
    package func obstacles(toStop nodes: [String], among responses: [NodeResponse]) -> [Code] {
        let stopped: [NodeResponse] = responses.filter { nodes.contains($0.name) }
        return Code.troubles.filter { code in
            guard code.isUnhealthy, conditions.contains(where: { $0.code == code }) else { return false }
            guard Self.sendingFaults.contains(code) else { return !Self.harmlessToStops.contains(code) }
            return !stopped.allSatisfy { Self.suffers($0, from: code) }
        }
    }

    private static func suffers(_ node: NodeResponse, from code: Code) -> Bool {
        // A node also reports `apnsCutOff` about its peers, so that code counts only if it is about the node itself.
        let told: [HealthCondition] = node.status.map(conditions(toldBy:)) ?? []
        return told.contains { $0.code == code && (code != .apnsCutOff || $0.about == node.name) }
    }
}
