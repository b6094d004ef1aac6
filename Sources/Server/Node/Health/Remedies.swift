import CarillonActivityTypes
internal import CarillonCluster
import CarillonKeys
internal import Codes
import Wire

/// Chooses the step that fits a health condition, and puts real names into it.
struct Remedies {
    private let facts: NodeFacts
    private let apps: [String: Int]

    init(_ facts: NodeFacts) {
        self.facts = facts
        apps = Dictionary(zip(facts.apps.map(\.name), 0...)) { first, _ in first }
    }

    func added(to condition: HealthCondition) -> HealthCondition {
        var advised: HealthCondition = condition
        let app: Int? = apps[String(condition.about.prefix { $0 != " " })]
        advised.remedy = remedy(for: condition) ?? app.flatMap { remedy(for: condition, of: facts.apps[$0]) }
        return advised
    }

    private func remedy(for condition: HealthCondition) -> String? {
        let action: String = condition.code.action
        switch condition.code {
        case .coordinatorMissing where facts.setup.awaitsFirstElection,
            .nodeSilent where facts.setup.awaitsFirstElection:
            return "The cluster is new. Check that each node runs, and at the address that is listed for its name."
        case .coordinatorMissing:
            let heard: [String] = facts.members.filter(\.isHeard).map(\.name)
            let names: String = Set(facts.voters).subtracting(heard).sorted().joined(separator: ", ")
            return names.isEmpty ? nil : action.replacing("the voters", with: "the missing voters: \(names)")
        case .nodeSilent:
            let members = Set<String>(facts.members.map(\.name))
            let silent: Set<String> = members.subtracting(facts.members.filter(\.isHeard).map(\.name))
            return HealthCondition.remedy(forSilent: condition.about, members: members, silent: silent)
        case .volumeReplaced:
            return facts.setup.formerVolumes.first { $0.name == condition.about }.flatMap(Self.remedy)
        case .cardsFrozen: return facts.frozen.first { $0.subject == condition.about }?.remedy
        case .statesMissed:
            return facts.missed.names.min().map { action.replacing("NAME", with: ShellWord.argument($0)) }
        case .voteDamaged, .tokenEnds, .appMissing, .appUnserved, .eventsWithheld:
            return condition.about.split(separator: " ").last.map { action.replacing("NAME", with: $0) }
        default: return nil
        }
    }

    private func remedy(for condition: HealthCondition, of app: NodeFacts.AppFact) -> String? {
        let action: String = condition.code.action
        switch condition.code {
        case .apnsServesNothing, .connectionReplaced: return Self.remedy(forFailure: condition.text, of: app.name)
        case .tokensRefused, .otherEnvironmentFailing: return action.replacing("NAME", with: app.name)
        case .statesLate:
            guard !NodeHealth.blamesCredentials(app.first.reason) else { return Self.checkCredentials(of: app.name) }
            return "Run carillon why \(ShellWord.argument(app.first.name)) for the cause, or carillon status --node "
                + "\(facts.name) -o wide for queues."
        case .destinationsLate: return action.replacing("NAME", with: ShellWord.argument(app.first.name))
        case .channelsMissing: return action.replacing("APP", with: app.name)
        case .channelsReplaced
        where Key(app: app.name, kind: .channel, name: app.renewed.last)?.isOfAutomaticChannel == true:
            return "Carillon created it for an activity, whose new cards get the new ID. If cards still follow the old "
                + "one, the warning cards-frozen has their repair."
        case .channelsReplaced:
            return action.replacing("NAME --app APP", with: "--app \(app.name) \(ShellWord.argument(app.renewed.last))")
        default: return nil
        }
    }

    private static func remedy(forFailure text: String, of app: String) -> String {
        if NodeHealth.blamesCredentials(text) { return checkCredentials(of: app) }
        let serverErrors: [String] = ["answers 5", "ServiceUnavailable", "InternalServerError", "Shutdown"]
        if serverErrors.contains(where: { text.contains($0) }) {
            return "APNs is failing, and Carillon keeps retrying. Check Apple's system status."
        }
        return
            "Run carillon doctor --app \(app) to test the connection. Then check the network and Apple's system status."
    }

    private static func remedy(for volume: FormerVolume) -> String? {
        switch volume.obstacle {
        case .shardsUnserved: nil
        case .successorRuns:
            "Stop the process on the former volume. To use its host instead, stop the other process, then restart "
                + "this one."
        case .noCoordinator:
            "Start \(volume.name) on the volume that it used last. If most voters have lost theirs, follow "
                + "\"Lost quorum\" in Docs/Recovery.md."
        case .removed:
            "Stop that process. If \(volume.name) runs nowhere else, start it on the volume that it used last, or on "
                + "an empty one."
        }
    }

    private static func checkCredentials(of app: String) -> String {
        "Run carillon doctor --app \(app) to check key_file, key_id, team_id, bundle_id and "
            + "environment in [app.\(app)]."
    }
}
