package import CarillonAPI
package import Codes

/// Judges the health of a cluster from the status documents of all its nodes.
///
/// A cluster is healthy if every configured node responds, every shard is served and has all its replicas in sync, no
/// voter is missing, and no device lacks its newest state unless the device itself is the cause. A healthy cluster of
/// three or more nodes survives the loss of one.
///
/// Invariants:
/// - `conditions` has one entry for each code and subject, however many nodes report it.
/// - A condition that merely follows from a reported cause is left out.
package struct ClusterHealth: Sendable {
    /// All health conditions, including warnings.
    package private(set) var conditions: [HealthCondition] = []
    /// Which nodes may be stopped now.
    package let stops: SafeStops
    package let rebalance: RebalanceState
    /// The code and subject of each of `conditions`, as of the last addition.
    private var subjects: Set<[String]> = []

    /// What makes the cluster unhealthy, a sentence each; empty when it is healthy.
    package var reasons: [String] { conditions.filter(\.code.isUnhealthy).map(\.text) }
    /// Health conditions that do not make the cluster unhealthy, a sentence each.
    package var warnings: [String] { conditions.filter { !$0.code.isUnhealthy }.map(\.text) }
    /// Whether there are no health conditions other than warnings.
    package var isHealthy: Bool { reasons.isEmpty }

    /// Health conditions that are left out when the same node has one of `causes`, from which they usually follow.
    private static let consequences: [Code] = [
        .nodeSilent, .nodeUnheard, .nodeUnasked, .leaseMissing, .votersMissing, .shardsUnserved, .nodeFlapping,
    ]
    /// Health conditions of the link between two nodes.
    private static let betweenTwo: [Code] = [.linkMissing, .linkSick, .linkSlow]
    /// Root causes, which hide the `consequences` for the same node.
    private static let causes: [Code] = [
        .nodeDoubled, .namesUnknown, .nodeStopping, .nodeRemoved, .clusterUnmade, .directoryGone, .diskFailing,
        .clockWrong, .historiesDiffer, .nodeLeftBehind,
    ]
    /// Health conditions that already explain why shards are not served.
    private static let beforeShards: [Code] = [.clusterUnmade, .nodeDoubled, .namesUnknown]

    /// Determines the cluster's health conditions from each node's response to a status query.
    package init(_ responses: [NodeResponse]) {
        stops = SafeStops(responses)
        rebalance = RebalanceState(responses.compactMap(\.status))
        let spare = rebalance.spare
        let responses = responses.filter { !spare.contains($0.name) || $0.status?.isRunning == true }
        if responses.isEmpty { add(HealthCondition(.nodeSilent, about: "", "no node has been queried yet")) }
        let silent = responses.compactMap { response -> String? in
            guard case .failure(let fault) = response.result else { return nil }
            add(Self.silence(of: response.name, fault, among: responses))
            // The node did not respond, but a peer may have relayed its status. Take only `descriptorsRunOut` from
            // that, which explains why the node accepts no connection.
            let told = response.relayed.map { Self.conditions(toldBy: StatusReport(json: $0)) } ?? []
            for condition in told where condition.code == .descriptorsRunOut { add(condition) }
            return response.name
        }
        for response in responses {
            if let status = response.status { check(status, response.name, among: responses) }
        }
        attributeCounts(responses)
        checkAgreement(responses)
        checkConfigurations(responses)
        for warning in CredentialReport.differences(responses) { add(warning) }
        leaveOutConsequences(silent)
        subjects = Set(conditions.map(Self.subject))
        checkShards(responses, silent)
        leaveOutWaits()
        checkQuorum(responses)
        subjects = Set(conditions.map(Self.subject))
        checkNextLoss(responses)
        leaveOutHearsay(responses)
        adviseOnSilence(responses)
        conditions = conditions.map(Founders(responses).explaining).deferringToSetupMistakes
    }

    /// A node that the cluster has removed cannot relay queries. If only such nodes have responded, the silence of the
    /// others says nothing about them.
    private mutating func leaveOutHearsay(_ responses: [NodeResponse]) {
        let responding: [NodeResponse] = responses.filter { $0.status != nil }
        let areAllOutside: Bool = responding.allSatisfy { response in
            let own: [HealthCondition] = response.status.map(Self.conditions(toldBy:)) ?? []
            let codes: [Code] = own.filter { $0.about == response.name }.map(\.code)
            return codes.contains(.nodeRemoved) || codes.contains(.volumeReplaced) && codes.contains(.clusterUnmade)
        }
        guard !responding.isEmpty, areAllOutside else { return }
        conditions.removeAll { [.nodeSilent, .nodeUnasked, .nodeUnlisted, .shardsUnserved].contains($0.code) }
    }

    /// What to do about a silent node depends on how many others there are, and whether they run.
    private mutating func adviseOnSilence(_ responses: [NodeResponse]) {
        let listed: [String] = responses.flatMap { $0.status?.members ?? [] }.map(\.name)
        let enrolled: [String] = responses.flatMap { $0.status?.cluster?.enrolled ?? [] }
        let members: Set<String> = Set(enrolled.isEmpty ? listed : enrolled).union(Self.awaitedVoters(responses))
        let silent = Set<String>(conditions.filter { $0.code == .nodeSilent }.map(\.about))
        for (index, condition) in conditions.enumerated() {
            if condition.code == .nodeSilent {
                conditions[index].remedy = HealthCondition.remedy(
                    forSilent: condition.about, members: members, silent: silent)
            } else if condition.code == .nodeForgotten {
                conditions[index].remedy = condition.code.action.replacing("NAME", with: condition.about)
            }
        }
    }

    /// The health condition for a node that did not respond: `nodeAbsent` if it is not a member, `nodeUnasked` if it
    /// seems to run but did not answer this caller, and otherwise `nodeSilent`.
    private static func silence(of name: String, _ fault: Fault, among responses: [NodeResponse]) -> HealthCondition {
        let text = "\(name) is not responding (\(fault.code.slug))"
        let enrolled: [String] = responses.flatMap { $0.status?.cluster?.enrolled ?? [] }
        if !enrolled.isEmpty, !enrolled.contains(name), !awaitedVoters(responses).contains(name) {
            return HealthCondition(.nodeAbsent, about: name, "\(name) is not a member of the cluster")
        }
        let rows = responses.flatMap { $0.status?.members ?? [] }.filter { $0.name == name }
        let isMissed = responses.contains { response in
            response.status.map(conditions(toldBy:))?.contains { $0.code == .nodeSilent && $0.about == name } ?? false
        }
        let isHeard = !isMissed && rows.contains { $0.isAlive }
        guard isHeard || fault.code != .noAnswer else { return HealthCondition(.nodeSilent, about: name, text) }
        return HealthCondition(.nodeUnasked, about: name, isHeard ? "\(text), but its peers can reach it" : text)
    }

    /// Without a coordinator, a restarted node lists as enrolled at most the members of its last snapshot.
    private static func awaitedVoters(_ responses: [NodeResponse]) -> [String] {
        guard coordinator(in: responses) == nil else { return [] }
        return responses.flatMap { $0.status?.unheardVoters ?? [] }
    }

    private static func subject(of condition: HealthCondition) -> [String] { [condition.code.id, condition.about] }

    private mutating func add(_ condition: HealthCondition) {
        if subjects.insert(Self.subject(of: condition)).inserted { conditions.append(condition) }
    }

    private mutating func check(_ status: StatusReport, _ name: String, among responses: [NodeResponse]) {
        if let phase = status.phase, !status.isRunning {
            add(HealthCondition(.nodeStopping, about: name, "\(name) is \(phase)"))
        }
        guard status.cluster != nil else {
            if responses.count > 1 {
                add(HealthCondition(.clusterUnmade, about: name, "\(name) does not belong to a cluster"))
            }
            return
        }
        for found in Self.conditions(toldBy: status) {
            let code = found.code
            let about = found.about
            if code == .nodeSilent, !responses.contains(where: { $0.name == about }) {
                add(
                    HealthCondition(
                        .nodeForgotten, about: about, "\(about) is not responding and is not in cluster.toml"))
            } else if code == .nodeSilent, responses.contains(where: { $0.name == about && $0.status != nil }) {
                add(HealthCondition(.nodeUnheard, about: about, "\(about) is running, but \(name) cannot reach it"))
            } else if code == .coordinatorMissing, let other = Self.coordinator(in: responses) {
                // The cluster has a coordinator; only this node cannot reach it.
                add(HealthCondition(.leaseMissing, about: name, "\(name) cannot reach the coordinator, \(other)"))
            } else if code == .shardsStuck, !about.isEmpty,
                Self.ends(of: found).allSatisfy({ Self.runs($0, responses) })
            {
                // The nodes with the missing replicas have just responded, so do not advise the operator to accept
                // their loss.
                let text = "shards are waiting for replicas on \(about) (running, but unreachable from \(name))"
                add(HealthCondition(.shardsUnread, about: about, text))
            } else if code == .apnsCutOff {
                // Every peer reports that a node cannot reach APNs. Prefer that node's own report, which has the cause.
                let own = responses.first { $0.name == about }?.status.map(Self.conditions(toldBy:))
                add(own?.first { $0.code == code && $0.about == about } ?? found)
            } else {
                add(found)
            }
        }
    }

    private static func runs(_ name: String, _ responses: [NodeResponse]) -> Bool {
        responses.contains { $0.name == name && $0.status != nil }
    }

    /// Adds node names to the health conditions that need them.
    ///
    /// If only some nodes report that APNs fails, the cause is probably on those nodes, because each has its own
    /// network path and key file. A condition that counts keys or tokens says which node the count is from.
    private mutating func attributeCounts(_ responses: [NodeResponse]) {
        let told = responses.compactMap { response in
            response.status.map { (response.name, Set(Self.conditions(toldBy: $0).map(Self.subject))) }
        }
        for (index, condition) in conditions.enumerated() {
            let names = told.filter { $0.1.contains(Self.subject(of: condition)) }.map(\.0)
            let place: String
            if condition.code == .apnsServesNothing, names.count < told.count {
                place = "on \(names.joined(separator: ", "))"
            } else if Self.countedByEachNode.contains(condition.code), names.count > 1 {
                place = "on \(names[0]), and more on \(names.dropFirst().joined(separator: ", "))"
            } else {
                continue
            }
            conditions[index] = HealthCondition(condition.code, about: condition.about, "\(condition.text) (\(place))")
            conditions[index].remedy = condition.remedy
        }
    }

    private static let countedByEachNode: [Code] = [.statesLate, .destinationsLate, .budgetShort, .tokensDied]

    /// The health conditions listed in one node's status document.
    package static func conditions(toldBy status: StatusReport) -> [HealthCondition] {
        (status.cluster?.conditions ?? []).map { found in
            let id: String = found.codeID
            let about: String = found.about
            let text: String = found.text
            if let code = Code.named(id) {
                var condition = HealthCondition(code, about: about, text)
                condition.remedy = found.action
                return condition
            }
            // A newer node may report codes that this release does not know. They share two generic codes, so the
            // original code goes into `about` to keep them apart.
            let code: Code = found.isUnhealthy == false ? .warningUnknown : .troubleUnknown
            return HealthCondition(code, about: about.isEmpty ? id : "\(id) \(about)", text)
        }
    }

    /// The name of the first node that reports itself as coordinator; nil if none does.
    private static func coordinator(in responses: [NodeResponse]) -> String? {
        responses.first { $0.status?.cluster?.coordinator == $0.name }?.name
    }

    /// Checks that all nodes name the same cluster and the same coordinator.
    private mutating func checkAgreement(_ responses: [NodeResponse]) {
        let coordinators = Set(responses.compactMap { $0.status?.cluster?.coordinator }).sorted()
        if coordinators.count > 1 {
            let names = coordinators.joined(separator: ", ")
            add(HealthCondition(.coordinatorsDiffer, about: "", "the nodes report different coordinators: \(names)"))
        }
        let clusters = MetCluster.all(responses)
        if clusters.count > 1 { add(HealthCondition(.clustersDiffer, about: "", MetCluster.advice(clusters))) }
    }

    /// Checks that the nodes' configurations agree. Any node may come to own any key, and then checks that key's events
    /// against its own file.
    private mutating func checkConfigurations(_ responses: [NodeResponse]) {
        let sections = Self.configurations(\.sections, responses)
        var differences = Set(sections.flatMap(\.marks.keys)).sorted().compactMap { section in
            Self.difference(in: "[\(section)]", sections.map { ($0.name, $0.marks[section] ?? "") })
                .map { $0 + Self.differingSettings(of: section, responses) }
        }
        // A node of another version may not report a setting, so each is compared only among the nodes that do.
        let values = Self.configurations(\.values, responses)
        differences += Set(values.flatMap(\.marks.keys)).sorted().compactMap { key in
            Self.difference(in: key, values.compactMap { node in node.marks[key].map { (node.name, $0) } })
        }
        guard let first = differences.first else { return }
        let more = differences.count > 1 ? " (and \(differences.count - 1) more)" : ""
        // A difference is only a warning shortly after a node's settings changed. Otherwise a rolling change, which
        // waits for a healthy cluster before each node, could not proceed.
        let isNew = responses.contains { response in
            guard let since = response.status?.configuration.sinceMilliseconds,
                let now = response.status?.timeMilliseconds
            else { return false }
            return now - since < Self.changeMilliseconds
        }
        add(HealthCondition(isNew ? .configurationsChange : .configurationsDiffer, about: "", first + more))
    }

    /// The settings of a section that the nodes know to differ, as in " in bundle_id"; empty if they name none.
    private static func differingSettings(of section: String, _ responses: [NodeResponse]) -> String {
        let prefix: String = section + "."
        let listed: [String] = responses.flatMap { $0.status?.configuration.differing ?? [] }
        let names: [String] = listed.filter { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) }
        return names.isEmpty ? "" : " in " + Set(names).sorted().joined(separator: " and ")
    }

    /// The hashes or values that `part` selects, of each node that reports them.
    private static func configurations(
        _ part: (StatusReport.Configuration) -> ReportMap<String>?, _ responses: [NodeResponse]
    ) -> [(name: String, marks: [String: String])] {
        responses.compactMap { response in
            guard let status = response.status, let marks = part(status.configuration)?.entries else { return nil }
            return (response.name, Dictionary(marks.map { ($0.name, $0.value) }) { first, _ in first })
        }
    }

    /// A sentence that names the nodes on which the section or setting `subject` differs from most; nil if all agree.
    /// `said` has each node's hash or value of it, which is empty if the node lacks it.
    private static func difference(in subject: String, _ said: [(name: String, mark: String)]) -> String? {
        let marks = said.map(\.mark)
        guard Set(marks).count > 1 else { return nil }
        // Take the most common hash or value as the right one; in a tie, the first.
        let counts = marks.map { mark in marks.count { $0 == mark } }
        let usual = marks[counts.firstIndex(of: counts.max() ?? 0) ?? 0]
        let others = said.filter { $0.mark != usual }
        let verb = others.allSatisfy(\.mark.isEmpty) ? "is missing" : "differs"
        return "\(subject) \(verb) on \(others.map(\.name).joined(separator: ", "))"
    }

    /// For how many milliseconds after a node's settings changed a difference between nodes is only a warning.
    private static let changeMilliseconds: Int64 = 600_000

    private mutating func leaveOutConsequences(_ silent: [String]) {
        let links = conditions.filter { Self.betweenTwo.contains($0.code) }.flatMap { Self.ends(of: $0) }
        let misplaced: [String] = conditions.filter { [.addressWrong, .volumeForeign].contains($0.code) }.map(\.about)
        conditions.removeAll { $0.code == .nodeForgotten && misplaced.contains($0.about) }
        let causes = conditions.filter { Self.causes.contains($0.code) }.map(\.about) + links
        conditions.removeAll { condition in
            guard Self.consequences.contains(condition.code) else { return false }
            let isSilence = condition.code == .nodeSilent || condition.code == .nodeUnasked
            return causes.contains(condition.about) || !isSilence && silent.contains(condition.about)
        }
    }

    /// Removes conditions that merely result from a missing coordinator or from stuck or lost shards. Their advice, to
    /// wait or to check a clock, could not help.
    private mutating func leaveOutWaits() {
        let codes = conditions.map(\.code)
        if codes.contains(.coordinatorMissing) {
            conditions.removeAll { $0.code == .leaseMissing || $0.code == .copiesMissing }
        }
        guard codes.contains(.coordinatorMissing) || codes.contains(.shardsStuck) || codes.contains(.shardsLost) else {
            return
        }
        conditions.removeAll { $0.code == .shardsUnserved }
    }

    /// If too many voters have lost their data for an election, reports `quorumLost` in place of its symptoms.
    private mutating func checkQuorum(_ responses: [NodeResponse]) {
        guard let lost = LostQuorum.condition(responses) else { return }
        // The link conditions are dropped too: a surviving node cannot reach the lost voters under their old IDs, which
        // only looks like a network fault.
        let results: [Code] = [
            .coordinatorMissing, .clusterUnmade, .leaseMissing, .shardsUnserved, .copiesMissing, .nodeStranded,
            .linkSick, .linkMissing,
        ]
        conditions = [lost] + conditions.filter { !results.contains($0.code) }
    }

    /// The node names in the health condition's `about`, such as "n1 and n2".
    private static func ends(of condition: HealthCondition) -> [String] {
        condition.about.split(separator: " ").map(String.init).filter { $0 != "and" }
    }

    /// Checks that every shard is served and has all its replicas. Gaps that an unreachable node explains are not
    /// reported again.
    private mutating func checkShards(_ responses: [NodeResponse], _ silent: [String]) {
        var owned: Int64 = 0
        var total: Int64 = 0
        var short: Int64 = 0
        var wanted: Int64 = 0
        var explained: Int64 = 0
        let links = conditions.filter { Self.betweenTwo.contains($0.code) }.map { Set(Self.ends(of: $0)) }
        let stranded = conditions.filter { $0.code == .nodeStranded }.map(\.about)
        for (name, status) in responses.compactMap({ response in response.status.map { (response.name, $0) } }) {
            owned += status.shards[.owned] ?? 0
            total = max(total, status.shards[.total] ?? 0)
            short += status.replicas.metrics[.short] ?? 0
            wanted = max(wanted, status.replicas.metrics[.wanted] ?? 0)
            for lack in status.replicas.lacking where !lack.isRemoved {
                let other: String = lack.node
                if silent.contains(other) || stranded.contains(other) || stranded.contains(name)
                    || links.contains([name, other])
                {
                    explained += lack.shards
                }
            }
        }
        let unlisted = Self.unlisted(responses).filter { !rebalance.spare.contains($0) }
        for name in unlisted {
            let text = "\(name) is a cluster member, but was not queried because it is not in your cluster.toml"
            add(HealthCondition(.nodeUnlisted, about: name, text))
        }
        // Nodes respond at different moments, so a moving shard may be in neither owner's count.
        if owned < total, silent.isEmpty, unlisted.isEmpty, !rebalance.hasRecentMoves,
            !conditions.contains(where: { Self.beforeShards.contains($0.code) })
        {
            add(HealthCondition(.shardsUnserved, about: "", "\(total - owned) of \(total) shards have no active owner"))
        }
        if short > explained {
            let text = "\(short) of \(total) shards have fewer than \(wanted) in-sync replicas"
            add(HealthCondition(.copiesMissing, about: "", text))
        }
    }

    /// The names of the live members that were not queried, because the caller's configuration does not list them.
    private static func unlisted(_ responses: [NodeResponse]) -> [String] {
        let members = responses.flatMap { $0.status?.members ?? [] }
        let living = Set(members.filter { $0.isAlive }.map(\.name))
        return living.subtracting(responses.map(\.name)).sorted()
    }

    /// Checks that a cluster of three or more nodes survives the loss of any one. A single voter is assumed to be
    /// deliberate. Two voters tolerate no loss either, and usually mean that a third was forgotten.
    private mutating func checkNextLoss(_ responses: [NodeResponse]) {
        guard isHealthy, responses.count > 2 else { return }
        guard let wanted = responses.compactMap({ $0.status?.replicas.metrics[.wanted] }).max() else { return }
        if wanted < 3 {
            let text = wanted == 1 ? "one replica, so a disk failure loses data" : "two replicas and needs both"
            add(HealthCondition(.copiesFew, about: "", "each shard has \(text)"))
        }
        for stop in stops.notSafe {
            switch stop.why {
            case .replicas where wanted < 3 || rebalance.isSwitching: break
            case .replicas(let shards):
                let text = "without \(stop.node), \(shards) shards would have too few replicas"
                add(HealthCondition(.copiesMissing, about: stop.node, text))
            case .votes(let voters) where voters > 1:
                add(
                    HealthCondition(
                        .votersMissing, about: stop.node, "without \(stop.node), no coordinator could be elected"))
            case .votes, .muteVoters, .unknown: break
            }
        }
    }
}
