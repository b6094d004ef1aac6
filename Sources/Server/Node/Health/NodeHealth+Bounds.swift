internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonGateway
internal import Codes
internal import Loops

/// Health rules for limits, memory, file descriptors, certificates and clocks. These conditions can occur even while
/// every device has its newest state.
extension NodeHealth {
    static func usage(_ code: Code, isFull: Bool) -> Rule {
        Rule(code) { facts in
            let near: [CapacityUsage] = facts.usages.filter(\.isNear)
            return near.filter { ($0.isFull && $0.capacity.stopsAllProducers) == isFull }.map { usage in
                let capacity: Capacity = usage.capacity
                let holder: String = usage.holder.isEmpty ? facts.name : "\(usage.holder), on \(facts.name),"
                let remedy: String = usage.followsMemory ? Capacity.memoryRemedy : capacity.remedy
                let about: String = [facts.name, capacity.rawValue, usage.holder].filter { !$0.isEmpty }.joined(
                    separator: " ")
                return (about, "\(holder) is using \(usage.count) of \(usage.most) \(capacity.things); \(remedy)")
            }
        }
    }

    static func memory(_ code: Code, if holds: @escaping @Sendable (MemoryLoad) -> Bool) -> Rule {
        Rule(code) { facts in
            guard let load = facts.memory, holds(load) else { return [] }
            let reserve: Int = load.failoverReserve >> 20
            let more: String = reserve > 0 ? ", and would need \(reserve) MiB more in a restart or failover" : ""
            let use: String = "\(facts.name) is using \(load.used >> 20) of \(load.limit >> 20) MiB\(more)"
            let result: String = load.isFull ? "is refused" : "will be refused after \(load.room >> 20) MiB more"
            return [(facts.name, "\(use); new data \(result)")]
        }
    }

    static let memoryPressure = Rule(.memoryPressure) { facts in
        guard let load = facts.memory, !load.isShort, let host = facts.hostMemory else { return [] }
        let needed: Int = load.used + load.failoverReserve
        if let high = host.throttledAbove, needed >= high - high / 5 {
            let text: String = "\(facts.name) needs \(needed >> 20) MiB, and memory.high is \(high >> 20) MiB"
            return [(facts.name, text)]
        }
        let left: String = "\(host.available >> 20) of \(host.total >> 20) MiB"
        return host.isShort ? [(facts.name, "the machine of \(facts.name) has \(left) available")] : []
    }

    static let phonesRefused = Rule(.phonesRefused) { facts in
        guard let refusal = facts.phoneRefusal, refusal.milliseconds < 60_000 else { return [] }
        let reason: Substring = refusal.reason.hasSuffix(".") ? refusal.reason.dropLast() : refusal.reason[...]
        return [(facts.name, "\(facts.name) is turning phones away: \(reason)")]
    }

    static func certificate(_ code: Code) -> Rule {
        Rule(code) { facts in
            guard let condition = facts.certificate?.condition(of: facts.name), condition.code == code else {
                return []
            }
            return [(condition.about, condition.text)]
        }
    }

    static let fewDescriptors = Rule(.descriptorsRunOut) { facts in
        let open = facts.openDescriptors
        let limit = facts.descriptors.limit
        guard open >= limit - limit / 10 else { return [] }
        return [(facts.name, "\(facts.name) is using \(open) of \(limit) file descriptors")]
    }

    static let skewedClock = Rule(.clockUnlikeAPNs) { facts in
        let skew = facts.clockSkewSeconds
        // A clock that also differs from those of the other nodes is reported as `clock-wrong` instead.
        let isTold = NodeHealth.clocksOff(facts.members, hasLease: facts.hasLease).contains { $0.name == facts.name }
        guard skew != 0, !isTold else { return [] }
        let side = skew > 0 ? "behind" : "ahead of"
        return [(facts.name, "the clock of \(facts.name) is \(skew.magnitude) s \(side) APNs")]
    }

    static let leaptTimestamps = Rule(.stampsAhead) { facts in
        guard let ahead = facts.timestampsAhead else { return [] }
        let others = ahead.keyCount > 1 ? ", as are those of at least \(ahead.keyCount - 1) more" : ""
        return [(facts.name, "the timestamp of \(ahead.first) is \(ahead.seconds / 3_600) h in the future\(others)")]
    }

    static let refusedConnections = Rule(.connectionsLimited) { facts in
        facts.connectionLimits.prefix(8).map { name, cause in
            ("\(facts.name) \(name)", "\(facts.name) has refused new connections: \(cause.text(of: name))")
        }
    }

    /// libzmq does not say whose connections it ignores, so with several suspects it may be only one of them.
    static let sharedRoutingID = Rule(.routingIDShared) { facts in
        let verb: String = facts.hiddenConnections.count > 1 ? "may have" : "has"
        return facts.hiddenConnections.prefix(8).map { name, count, most in
            let text: String =
                "\(name) \(verb) opened \(counted(count, "connection")) to \(facts.name) that set a ZeroMQ routing ID "
                + "and delivered no request; above \(most), its key is blocked"
            return ("\(facts.name) \(name)", text)
        }
    }

    static let flooded = Rule(.memoryFlooded) { facts in
        let shutOut = facts.shutOut.prefix(8).map {
            (facts.name, "\(facts.name) blocked a key of \($0) for setting its own ZeroMQ routing ID")
        }
        guard let floods = facts.floods else { return shutOut }
        let names = floods.names.prefix(8).joined(separator: " or ")
        let more = floods.names.count > 8 ? " or others" : ""
        let whose = names.isEmpty ? "" : "; the last came from \(names)\(more)"
        let cut = "\(facts.name) closed \(counted(floods.count, "connection")) for excessive memory use\(whose)"
        return shutOut + [(facts.name, cut)]
    }
}
