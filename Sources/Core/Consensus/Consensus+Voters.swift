import CarillonCoreTypes
package import CarillonPrimitives
package import Wire

/// Changes the voters and learners, by at most one voter at a time.
extension Consensus {
    /// Appends a new set of voters and learners, which takes effect at once. Returns false and does nothing when this
    /// node is not the leader or has committed no entry in its term, when the previous set is uncommitted, when more
    /// than one voter would change, or when the new voter is not a learner that has caught up.
    package func changeVoters(_ set: VoterSet, now: BootTime) -> Bool {
        guard role == .leader, leadershipTransfer == nil, isWellFormed(set), set != configuration else { return false }
        guard isSingleStep(to: set) || settings.mutant.injectsBug(.singleStepRuleDropped) else { return false }
        let before = roleState
        appendEntry(.voters, set.encoded())
        findPeers()
        flush()
        heartbeat(now)
        replicate(now)
        advanceCommit(now)
        finish(before)
        return true
    }

    /// Whether the voters may safely change to `set` now. The majorities of consecutive sets are sure to overlap only
    /// if the sets differ by at most one voter and the first is committed. The leader must also have committed an entry
    /// in its own term (Ongaro, raft-dev, 2015), and a new voter must have caught up.
    private func isSingleStep(to set: VoterSet) -> Bool {
        let now = Set(configuration.voters)
        let then = Set(set.voters)
        let coming = then.subtracting(now)
        guard isEstablished, votersAreCommitted, coming.count + now.subtracting(then).count <= 1 else { return false }
        return coming.allSatisfy(isInSync)
    }

    private func isWellFormed(_ set: VoterSet) -> Bool {
        let all = set.voters + set.learners
        return !set.voters.isEmpty && Set(all).count == all.count && set.voters.count <= VoterSet.votersMax
            && set.learners.count <= VoterSet.learnersMax
    }
}

extension Consensus {
    /// Whether a node is a voter in the newest committed configuration or a later one. Any of these may be in force
    /// after a change of leader.
    package func mayVote(_ node: NodeID) -> Bool {
        let certain = configurations.lastIndex { $0.index <= commitIndex } ?? 0
        return configurations[certain...].contains { $0.set.voters.contains(node) }
    }

    /// Whether a leadership transfer is in progress.
    package var isTransferring: Bool { leadershipTransfer != nil }
}
