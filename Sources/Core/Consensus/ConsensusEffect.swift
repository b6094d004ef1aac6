package import CarillonCoreTypes
package import Wire

/// What consensus wants done, in this order.
package enum ConsensusEffect: Hashable, Sendable {
    /// Write these rows in one transaction, after everything saved before. Once they are durable `saved(mark:)` is due.
    case save(writes: [StoreWrite], mark: UInt64)
    /// Send on the control plane. With `isAfterSave`, wait until all earlier saves are durable: the message vouches for
    /// them.
    case send(ConsensusMessage, to: NodeID, isAfterSave: Bool)
    /// The entry is committed. Comes in order and once per run.
    case apply(LogEntry)
    /// Replace the applied state with this one, which includes all entries up to `index`.
    case install(state: [UInt8], index: UInt64)
    /// The role, term or leader changed.
    case roleChanged
}

/// What part a node plays in its term.
package enum ConsensusRole: UInt8, Hashable, Sendable, CaseIterable {
    /// Takes entries from the leader; learners are always this.
    case follower
    /// Asks for votes, or whether it would get them.
    case candidate
    /// Makes the entries of its term.
    case leader
}
