package import Codes

/// Which health conditions must clear before a node is stopped, beyond the replicas and votes that `SafeStops` counts.
extension ClusterHealth {
    /// These affect neither replicas nor votes, and the remedy for several of them is a rolling restart.
    private static let harmlessToStops: [Code] = [
        .memoryFull, .limitReached, .certificateExpired, .configurationsDiffer, .statesLate, .budgetShort,
        .tokensRefused, .eventsRefused, .channelsMissing,
    ]
    /// These may affect only some nodes, as after a bad change. A node that still delivers must keep its shards.
    private static let sendingFaults: [Code] = [
        .apnsCutOff, .apnsServesNothing, .fcmFailing, .appUnserved, .eventsWithheld,
    ]

    /// The conditions that forbid stopping these nodes.
    package func obstacles(toStop nodes: [String], among responses: [NodeResponse]) -> [Code] {
        let stopped: [NodeResponse] = responses.filter { nodes.contains($0.name) }
        return Code.troubles.filter { code in
            guard code.isUnhealthy, conditions.contains(where: { $0.code == code }) else { return false }
            guard Self.sendingFaults.contains(code) else { return !Self.harmlessToStops.contains(code) }
            return !stopped.allSatisfy { Self.suffers($0, from: code) }
        }
    }

    private static func suffers(_ node: NodeResponse, from code: Code) -> Bool {
        // Every node reports the peers that are cut off.
        let told: [HealthCondition] = node.document.map(conditions(toldBy:)) ?? []
        return told.contains { $0.code == code && (code != .apnsCutOff || $0.about == node.name) }
    }
}
