/// What membership has counted since the start of the node.
package struct MembershipCounters: Hashable, Sendable {
    /// Direct probes sent.
    package var probes: UInt64 = 0
    /// Probes that were acknowledged in time, directly or through others.
    package var acks: UInt64 = 0
    /// Probes that got no direct ack in time, so that other members were asked to probe too.
    package var indirect: UInt64 = 0
    /// Probes that got no ack.
    package var failures: UInt64 = 0
    /// Acks that arrived outside a running probe, and so only updated the round-trip time and clock offset.
    package var staleAcks: UInt64 = 0
    /// Members that became suspect here.
    package var suspicions: UInt64 = 0
    /// Suspected members that refuted the suspicion.
    package var refuted: UInt64 = 0
    /// Claims that this node is suspect, dead or has left, which it refuted by raising its incarnation.
    package var refutations: UInt64 = 0
    /// Members marked dead here, by this node's verdict or another's.
    package var deaths: UInt64 = 0
    /// Dead members and seeds that were probed.
    package var deadProbes: UInt64 = 0
    /// Refusals sent in response to a join, or to any message from a removed node.
    package var refusedJoins: UInt64 = 0
    /// Members that were rejected because a living one has their name.
    package var nameConflicts: UInt64 = 0
    /// Messages that were about, or addressed to, an earlier or later run of a node than the one that is running.
    package var wrongGenerations: UInt64 = 0
    /// Messages of an earlier run of a member.
    package var oldRuns: UInt64 = 0
    /// Messages that were for another node, or came from this one.
    package var misaddressed: UInt64 = 0
    /// Messages from other clusters.
    package var otherCluster: UInt64 = 0
    /// Messages of nodes that were removed.
    package var fromRemoved: UInt64 = 0
    /// Messages of nodes whose address is not known, so that they got no response.
    package var unknownSenders: UInt64 = 0
    /// Messages and gossip updates that were ignored because their contents were invalid or implausible.
    package var malformed: UInt64 = 0
    /// Third-party reports that were ignored because the log has not enrolled the node.
    package var hearsay: UInt64 = 0
    /// Rows and requests for indirect probes that were dropped because `membersMax` or `relaysMax` was reached.
    package var overflow: UInt64 = 0
    /// Times that this node was stalled and extended its deadlines.
    package var stalls: UInt64 = 0

    /// Makes counters at zero.
    package init() {}
}
