package import CarillonCoreTypes
package import Wire

/// An action that `Consensus` asks its caller to perform. Effects must be performed in order.
package enum ConsensusEffect: Hashable, Sendable {
    /// Write these rows in one transaction, after all earlier saves. Call `saved(mark:now:)` once they are durable.
    case save(writes: [StoreWrite], mark: UInt64)
    /// Send on the control plane. With `isAfterSave`, first wait until all earlier saves are durable, because the
    /// message tells the receiver that they are.
    case send(ConsensusMessage, to: NodeID, isAfterSave: Bool)
    /// Apply this committed entry. Entries are emitted in log order, each at most once per run of the process.
    case apply(LogEntry)
    /// Replace the applied state with this one, which includes all entries up to `index`.
    case install(state: [UInt8], index: UInt64)
    /// The role, term or leader changed.
    case roleChanged
}

/// A node's Raft role in its current term.
package enum ConsensusRole: UInt8, Hashable, Sendable, CaseIterable {
    /// Accepts entries from the leader. Learners are always followers.
    case follower
    /// Asks for votes, or whether it would get them.
    case candidate
    /// Appends and replicates the entries of its term.
    case leader
}
