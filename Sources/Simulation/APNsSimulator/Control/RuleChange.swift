internal import CarillonSimulatedAPNs
internal import Codes
internal import LiveActivity

/// The changes of a `rules` command. Rules that the command does not name stay as they are.
struct RuleChange {
    private var clears = false
    private var counts: [(CountRule, Int)] = []
    private var switches: [(SwitchRule, Bool)] = []

    init(_ members: ControlMembers) throws(Fault) {
        for member in members.value.object ?? [] {
            if let rule = CountRule(rawValue: member.name) {
                counts.append((rule, try members.count(member.name)))
            } else if let rule = SwitchRule(rawValue: member.name) {
                switches.append((rule, try members.bool(member.name)))
            } else if member.name == "clear" {
                clears = try members.bool("clear")
            } else if member.name != "command" {
                throw Fault(.simulatorCommand, "unknown rule", at: String(member.name.prefix(40)))
            }
        }
    }

    func apply(to rules: inout Rules, initial: Rules) {
        if clears { rules = initial }
        for (rule, count) in counts { rule.set(count, in: &rules) }
        for (rule, isOn) in switches { rule.set(isOn, in: &rules) }
    }
}
