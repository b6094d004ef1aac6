/// `[membership]`: how nodes find out who is alive (SWIM with suspicion and Lifeguard).
package struct MembershipSettings: Sendable, Hashable {
    /// Milliseconds between two of the pings with which a node checks that the other members are alive.
    package var probeMilliseconds = 500
    /// Milliseconds that a node waits for the ack of its direct probe before it asks other nodes to probe the target.
    package var ackTimeoutMilliseconds = 250
    /// How many other nodes are asked to probe a node that has not answered a direct probe.
    package var indirectProbes = 3
    /// Scales the minimum time for which a node is suspected before it is declared dead. That time is this factor,
    /// times the probe interval, times the number of digits in the node count.
    package var suspicionFactor = 6
    /// The maximum suspicion timeout, as a multiple of the minimum.
    package var suspicionMaxFactor = 3
    /// How many confirmations by other members shorten the suspicion timeout to 1.3 times the minimum.
    package var confirmations = 3
    /// Milliseconds between two rounds of gossip.
    package var gossipMilliseconds = 200
    /// How many members each round of gossip is sent to.
    package var gossipPeers = 3
    /// Milliseconds between two probes of a member that is considered dead.
    package var deadProbeMilliseconds = 10_000
    /// Milliseconds between two exchanges of the full member list with one peer.
    package var exchangeMilliseconds = 30_000
    /// The maximum factor by which a node extends its own timeouts while it is slow itself.
    package var healthMax = 8

    /// Creates the default settings.
    package init() {}
}

extension MembershipSettings: SettingsSection {
    static let fields: [Field<Self>] = [
        .integer(
            "probe_ms", \.probeMilliseconds, 50...60_000,
            """
            Interval between failure detection probes. A shorter one detects failures sooner, with more false \
            positives.
            """),
        .integer(
            "ack_timeout_ms", \.ackTimeoutMilliseconds, 10...30_000,
            "Timeout of a direct probe, after which other nodes probe indirectly. Must be less than probe_ms."),
        .integer("indirect_probes", \.indirectProbes, 1...16, "Number of nodes asked to probe indirectly."),
        .integer(
            "suspicion_factor", \.suspicionFactor, 1...32,
            """
            The minimum suspicion timeout is this factor times probe_ms times the number of digits in the node count.
            """),
        .integer(
            "suspicion_max_factor", \.suspicionMaxFactor, 1...16,
            "Multiplier for the suspicion timeout while no other node confirms the suspicion."),
        .integer(
            "confirmations", \.confirmations, 1...16,
            "Confirmations from other nodes that cut the suspicion timeout to 1.3 times its minimum."),
        .integer("gossip_ms", \.gossipMilliseconds, 20...60_000, "Interval between gossip rounds."),
        .integer("gossip_peers", \.gossipPeers, 1...16, "Nodes contacted in each gossip round."),
        .integer(
            "dead_probe_ms", \.deadProbeMilliseconds, 100...600_000,
            "Interval between probes of dead nodes and of configured nodes that have not joined."),
        .integer(
            "exchange_ms", \.exchangeMilliseconds, 100...3_600_000,
            "Interval between full membership exchanges with one other node."),
        .integer(
            "health_max", \.healthMax, 1...64,
            "Maximum factor by which a slow node extends its own timeouts, to avoid suspecting healthy nodes."),
    ]
}
