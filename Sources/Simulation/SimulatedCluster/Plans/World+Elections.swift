internal import CarillonCluster
internal import Wire

/// The plans `votes`, `tails` and `voters`, which attack Raft's elections and log.
extension World {
    // MARK: Votes

    /// Forces an election by restarting the coordinator or cutting it off for a while.
    mutating func plotVotes() {
        guard claimTurn(restMilliseconds: 2_500), let leader = leader?.index else { return }
        if scheme.dice.chance(perMille: 700) {
            inject(.crash(leader, downMilliseconds: scheme.dice.between(0, 60)))
        } else {
            inject(.cut(links(leader, Array(nodes.indices)), milliseconds: scheme.dice.between(1_300, 2_000)))
        }
    }

    /// Lets a candidate reach only one voter. As soon as that voter has voted, it crashes and the candidate is
    /// isolated, so the next candidate campaigns in the same term.
    mutating func overhearVotes(_ message: ConsensusMessage, from node: Int, to target: Int) {
        switch message {
        case .voteRequest(let term, _, _, isTrial: false, _):
            guard scheme.candidacy == nil || scheme.candidacy?.term ?? 0 < term, scheme.dice.chance(perMille: 700)
            else { return }
            scheme.candidacy = Scheme.Candidacy(candidate: node, confidant: target, term: term)
            scheme.restsUntil = time + 7_000
            let others = nodes.indices.filter { $0 != target }
            inject(.cut(links(node, others), milliseconds: 3_500))
        case .vote(let term, isGranted: true, isTrial: false):
            guard let candidacy = scheme.candidacy, candidacy.candidate == target, candidacy.confidant == node,
                candidacy.term == term
            else { return }
            inject(.cut(links(target, [node]), milliseconds: 3_500))
            plan(.fault(.crash(node, downMilliseconds: scheme.dice.between(0, 60))), after: 0)
        default: break
        }
    }

    // MARK: Tails

    /// Keeps the log growing, and sometimes cuts the coordinator off from all other nodes, or all but one, while it has
    /// uncommitted entries.
    mutating func plotTails() {
        for node in nodes where node.isUp && node.core.isLeader {
            churnChannels(node.index, scheme.dice.below(3))
        }
        guard claimTurn(restMilliseconds: scheme.dice.between(4_000, 7_000)), let leader = leader?.index else { return }
        if scheme.dice.chance(perMille: 300) {
            scheme.restsUntil = time + 12_000
            scheme.chain = 2
            return chainElections(leader)
        }
        var others = nodes.indices.filter { $0 != leader }
        if nodes.count > 4, scheme.dice.chance(perMille: 400) { others.remove(at: scheme.dice.below(others.count)) }
        inject(.cut(links(leader, others), milliseconds: scheme.dice.between(1_500, 3_500)))
        churnChannels(leader, 1 + scheme.dice.below(8))
        guard scheme.dice.chance(perMille: 300) else { return }
        plan(.fault(.crash(leader, downMilliseconds: scheme.dice.between(0, 60))), after: scheme.dice.between(20, 800))
    }

    /// The links to cut in order to isolate a node.
    func cutPairs(_ node: Int) -> [(Int, Int)] { links(node, Array(nodes.indices)) }

    /// Isolates a newly elected leader with uncommitted entries of its own, and reconnects the previous one.
    mutating func chainElections(_ node: Int) {
        guard scheme.chain > 0 else { return }
        scheme.chain -= 1
        if let former = scheme.cutOff, former != node { inject(.mend(cutPairs(former))) }
        scheme.cutOff = node
        inject(.cut(cutPairs(node), milliseconds: 8_000))
        churnChannels(node, 1 + scheme.dice.below(2))
    }

    /// Called when a leader commits an entry of an earlier term before any of its own term. Isolates this leader before
    /// it can commit one, and reconnects the previously isolated leader.
    mutating func overhearEarlierTerm(_ node: Int) {
        guard hasPlan, scheme.plan == .tails else { return }
        trace(nil, "plan: entries of an earlier term are committed")
        if let former = scheme.cutOff, former != node { inject(.mend(cutPairs(former))) }
        inject(.cut(cutPairs(node), milliseconds: 5_000))
        scheme.chain = 0
    }

    // MARK: Voters

    mutating func plotVoters() {
        guard claimTurn(restMilliseconds: 9_000) else { return }
        nemesis.disksToLose = max(nemesis.disksToLose, 1)
        plan(.fault(.loseDisk(scheme.dice.below(nodes.count))), after: 0)
    }

    /// Fails all disks when a voter change is proposed, so that nothing can be committed for a while.
    mutating func overhearVoters(_ message: ConsensusMessage, from node: Int) {
        guard case .append(_, _, _, let entries, _, _) = message else { return }
        for entry in entries where entry.kind == .voters && scheme.voterEntries.insert(entry.index).inserted {
            let length = scheme.dice.between(1_200, 3_000)
            for node in nodes.indices { inject(.failDisk(node, milliseconds: length)) }
        }
    }
}
