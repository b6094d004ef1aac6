package import CarillonCoreTypes

/// Settings for probes, suspicion and gossip. The initializer clamps values that are out of range.
package struct GossipSettings: Hashable, Sendable {
    /// The interval in which one member is probed, in milliseconds. It is multiplied by `Membership.health` + 1.
    package var probeMilliseconds: Int64
    /// How long to wait for a direct ack before probing indirectly, in milliseconds. It is multiplied by
    /// `Membership.health` + 1.
    package var timeoutMilliseconds: Int64
    /// How many members are asked to probe indirectly.
    package var indirectProbes: Int
    /// Scales the shortest time that a suspect gets before it is declared dead, which is `suspicionFactor × max(1,
    /// log10 members) × probeMilliseconds`.
    package var suspicionFactor: Int
    /// The longest suspicion as a multiple of the shortest. It applies while no other member confirms the suspicion.
    package var suspicionMaxFactor: Int
    /// How many other members must confirm a suspicion to cut its time-out to 1.3 times the shortest.
    package var confirmations: Int
    /// The interval between rounds of gossip while there are updates to spread, in milliseconds.
    package var gossipMilliseconds: Int64
    /// How many members receive each round of gossip.
    package var gossipPeers: Int
    /// The interval at which one dead member and one absent seed are probed, in milliseconds. Probing never stops.
    package var deadProbeMilliseconds: Int64
    /// Interval in which seeds are contacted while no other member is known to be alive, in milliseconds.
    package var aloneMilliseconds: Int64
    /// How many named seeds are sent a join request at once while this node knows no living peer.
    package var joinSeeds: Int
    /// Interval between full table exchanges with one member, in milliseconds. It grows logarithmically with the size
    /// of the cluster beyond 32 members.
    package var exchangeMilliseconds: Int64
    /// The upper limit of `Membership.health`, the score that lengthens probe time-outs when this node seems at fault.
    package var healthMax: Int
    /// The most rows in the membership table, including this node's.
    package var membersMax: Int
    /// The most indirect probes that this node runs for other members at a time.
    package var relaysMax: Int
    /// A deliberate bug for the simulation to find; nil in a real node.
    package var mutant: Mutant?

    /// Creates settings, clamping each value to its valid range.
    package init(
        probeMilliseconds: Int64 = 500, timeoutMilliseconds: Int64 = 250, indirectProbes: Int = 3,
        suspicionFactor: Int = 6, suspicionMaxFactor: Int = 3, confirmations: Int = 3,
        gossipMilliseconds: Int64 = 200, gossipPeers: Int = 3, deadProbeMilliseconds: Int64 = 10_000,
        aloneMilliseconds: Int64 = 1_000, joinSeeds: Int = 3, exchangeMilliseconds: Int64 = 30_000,
        healthMax: Int = 8, membersMax: Int = 1_024, relaysMax: Int = 256
    ) {
        self.probeMilliseconds = max(10, probeMilliseconds)
        self.timeoutMilliseconds = min(max(5, timeoutMilliseconds), self.probeMilliseconds)
        self.indirectProbes = max(0, indirectProbes)
        self.suspicionFactor = max(1, suspicionFactor)
        self.suspicionMaxFactor = max(1, suspicionMaxFactor)
        self.confirmations = max(0, confirmations)
        self.gossipMilliseconds = max(10, gossipMilliseconds)
        self.gossipPeers = max(1, gossipPeers)
        self.deadProbeMilliseconds = max(100, deadProbeMilliseconds)
        self.aloneMilliseconds = max(50, aloneMilliseconds)
        self.joinSeeds = max(1, joinSeeds)
        self.exchangeMilliseconds = max(1_000, exchangeMilliseconds)
        self.healthMax = min(max(0, healthMax), 255)
        self.membersMax = max(2, membersMax)
        self.relaysMax = max(1, relaysMax)
    }
}
