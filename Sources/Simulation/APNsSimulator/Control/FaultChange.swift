internal import CarillonSimulatedAPNs
internal import Codes
internal import LiveActivity

/// The changes of a `fault` command. Settings that the command does not name stay as they are.
struct FaultChange {
    private let value: JSONValue
    private let reason: SimulatedReason?
    private let goAwayReason: SimulatedReason?
    private let denial: SimulatedReason?
    private let sabotage: Faults.Sabotage?
    private let sick: SickConnections?
    private let counts: [String: Int]

    private static let countNames = [
        "unanswered_one_in", "refused_one_in", "cut_after", "streams", "goaway_after", "goaway_lag", "burst",
        "retry_after_s", "reorder_ms", "lost_one_in",
        "delay_ms",
    ]

    init(_ members: ControlMembers) throws(Fault) {
        value = members.value
        var counts: [String: Int] = [:]
        for name in Self.countNames where members.value[name] != nil { counts[name] = try members.count(name) }
        self.counts = counts
        sick = try Self.sick(members)
        reason = try Self.reason(members, "burst_reason")
        goAwayReason = try Self.reason(members, "goaway_reason")
        denial = members.value["denial"]?.string == "none" ? nil : try Self.reason(members, "denial")
        sabotage =
            try members.value["sabotage"]?.string.map { name throws(Fault) in
                guard name != "none" else { return nil }
                guard let sabotage = Faults.Sabotage(rawValue: name) else {
                    throw Fault(.simulatorCommand, "must be drop-last, reorder, double-ring or none", at: "sabotage")
                }
                return sabotage
            } ?? nil
    }

    private static func sick(_ members: ControlMembers) throws(Fault) -> SickConnections? {
        guard let name = members.value["sick"]?.string, name != "none" else { return nil }
        guard let illness = Illness(rawValue: name) else {
            let names = Illness.allCases.map(\.rawValue).joined(separator: ", ")
            throw Fault(.simulatorCommand, names + " or none", at: "sick")
        }
        guard let port = ListenerKind(rawValue: members.value["sick_port"]?.string ?? "send") else {
            throw Fault(.simulatorCommand, "must be send or manage", at: "sick_port")
        }
        return SickConnections(
            illness, count: try members.count("sick_connections", default: 1),
            after: try members.count("sick_after", default: 0), listener: port)
    }

    private static func reason(_ members: ControlMembers, _ name: String) throws(Fault) -> SimulatedReason? {
        guard let text = members.value[name]?.string else { return nil }
        guard let reason = SimulatedReason(rawValue: text) else {
            throw Fault(.simulatorCommand, "unknown APNs reason: \(text.prefix(40))", at: name)
        }
        return reason
    }

    func apply(to faults: inout Faults, delay: inout Int64) {
        if value["clear"]?.bool == true {
            faults = Faults()
            delay = 0
        }
        if let count = counts["unanswered_one_in"] { faults.unansweredOneIn = count }
        if let count = counts["refused_one_in"] { faults.refusedOneIn = count }
        if let count = counts["cut_after"] { faults.cutAfter = count }
        if let count = counts["streams"] { faults.streams = count }
        if let count = counts["goaway_after"] { faults.goAwayAfter = count }
        if let count = counts["goaway_lag"] { faults.goAwayLag = count }
        if let count = counts["burst"] { faults.burstRemaining = count }
        if let count = counts["retry_after_s"] { faults.burstRetryAfterSeconds = count }
        if let count = counts["reorder_ms"] { faults.reorderMilliseconds = Int64(count) }
        if let count = counts["lost_one_in"] { faults.lostOneIn = count }
        if let count = counts["delay_ms"] { delay = Int64(count) }
        if let reason { faults.burstReason = reason }
        if let goAwayReason { faults.goAwayReason = goAwayReason }
        if value["denial"] != nil { faults.denial = denial }
        if value["sick"] != nil { faults.sick = sick }
        if value["sabotage"] != nil { faults.sabotage = sabotage }
    }
}
