internal import CarillonCluster
internal import CarillonConfiguration
internal import Codes

/// The rules that name a mistake in the setup.
extension NodeHealth {
    static let weakSecret = Rule(.secretWeak) { facts in
        facts.setup.weakSecrets.map { ($0.origin, "on \(facts.name), \($0.text)") }
    }

    static let unsetClock = Rule(.clockUnset, if: \.setup.isClockUnset) { "the clock of \($0) has not been set" }

    static let wrongAddress = Rule(.addressWrong) { facts in
        let peers: [(about: String, text: String)] = facts.setup.misaddressed.map { peer in
            let activity: String = peer.source.map { "connects from \($0)" } ?? "is running"
            return (peer.node, "\(peer.node) \(activity), but does not answer at its address \(peer.listed)")
        }
        guard let own = facts.setup.wrongOwnAddress else { return peers }
        let text: String =
            "the peers of \(facts.name) do not reach it at \(own): the address is wrong, or another host has this name"
        return [(facts.name, text)] + peers
    }

    static let foreignVolume = Rule(.volumeForeign) { facts in
        let isAlone: Bool = !facts.members.contains { $0.isHeard && $0.name != facts.name }
        if isAlone, facts.setup.isRefusedAsForeign || facts.setup.foreignPeers.count > 1 {
            return [(facts.name, "the volume of \(facts.name) belongs to a different cluster than its peers")]
        }
        return facts.setup.foreignPeers.map {
            ($0, "the volume of \($0) belongs to a different cluster than \(facts.name)")
        }
    }

    static let formerVolume = Rule(.volumeReplaced) { facts in
        facts.setup.formerVolumes.map { volume in
            let name: String = volume.name
            let text: String =
                switch volume.obstacle {
                case .shardsUnserved:
                    "\(name) runs on a former volume, and keeps it until the cluster serves every shard without it"
                case .successorRuns: "a second process runs as \(name), on a former volume"
                case .noCoordinator: "\(name) runs on a former volume, with which it cannot vote for a coordinator"
                case .removed: "\(name) runs on a former volume, which was removed from the cluster"
                }
            return (name, text)
        }
    }

    static let doubledName = Rule(.nodeDoubled) { facts in
        facts.duplicates.map { name, active, waiting in
            // A command that was pasted on a second host gives both processes the same address.
            let source: String? = active == waiting ? facts.setup.duplicateSources[name] : nil
            let place: String = source.map { "and connects from \($0)" } ?? "at \(waiting)"
            let both: String = "one is active at \(active), the other is waiting \(place)"
            return (name, "two processes are running as \(name): \(both)")
        }
    }

    static let unjoined = Rule(.clusterUnmade) { facts in
        if facts.isReplaced { return [(facts.name, "\(facts.name) cannot join the cluster with its present data")] }
        guard !facts.isRemoved else { return [] }
        if let refusal = facts.refusal { return [(facts.name, "\(facts.name) cannot join the cluster: \(refusal)")] }
        let present: [String] = facts.members.filter(\.isHeard).map(\.name) + [facts.name]
        let missing: [String] = facts.awaitedVoters.filter { !present.contains($0) }
        let awaited: String =
            missing.isEmpty
            ? "\(facts.awaitedVoters.joined(separator: ", ")) to reach each other"
            : "\(missing.joined(separator: ", ")) to connect"
        return [(facts.name, "\(facts.name) has not joined a cluster yet: waiting for \(awaited)")]
    }
}
