internal import Codes

/// The rules that say why a node cannot talk to its peers, whether or not it has joined them.
extension NodeHealth {
    static let unknownNames = Rule(.namesUnknown) { facts in
        guard !facts.hasCoordinator, !facts.unknownNames.isEmpty else { return [] }
        let names = facts.unknownNames.joined(separator: ", ")
        return [(facts.name, "\(facts.name) cannot resolve the address of \(names)")]
    }

    static let otherSecret = Rule(.secretsDiffer) { facts in
        facts.refusingSeeds.map { ($0, "\($0) has a different cluster secret than \(facts.name)") }
    }

    static let blockedUpgrade = Rule(.upgradeBlocked) { facts in
        var found: [(about: String, text: String)] = facts.oldPeers.map { name, software in
            (name, "\(name) runs \(software), which is too old for \(facts.name)")
        }
        if let (release, holders) = facts.heldLevel {
            let cause: String = holders.isEmpty ? "" : ", held back by \(holders.joined(separator: ", "))"
            found.append((facts.name, "\(facts.name) serves nothing at the feature level of \(release)\(cause)"))
        }
        return found
    }

    static let undecodable = Rule(.messagesUndecodable) { facts in
        facts.undecodable.map { sender, problem in
            ("\(sender) to \(facts.name)", "\(facts.name) cannot decode some messages from \(sender) (\(problem))")
        }
    }
}
