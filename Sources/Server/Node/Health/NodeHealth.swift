import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonStorage
internal import Codes
internal import Wire

/// Finds the health conditions of a node and its peers, with a rule for each code in `Code.troubles` that a single node
/// can detect. `ClusterHealth` finds those that show only when all nodes are compared.
///
/// To add a health condition, add its code to `Code.troubles`, a value to `NodeFacts`, and a rule here.
struct NodeHealth {
    /// How long devices may lack their newest state before that is reported, in milliseconds.
    static let lateMilliseconds: Int64 = 15_000
    /// Up to this many late keys or destinations may be reported as a problem of "a few devices". More count as a
    /// problem of the whole app, however large it is.
    private static let fewDestinationsMax = 100
    /// How long housekeeping of the database may keep failing before that is reported, in milliseconds.
    private static let housekeepingMilliseconds: Int64 = 60_000
    /// A disk is reported as slow when all its recent commits took longer than this many milliseconds.
    private static let commitMilliseconds: Int64 = 250
    /// A volume with at least this many free bytes is not reported as filling up, however large it is.
    private static let roomMin: Int64 = 10 << 30
    /// For how many milliseconds after a bootstrap the warning `cluster-refounded` (see
    /// `NodeFacts.refoundedMilliseconds`) is reported.
    private static let refoundedMilliseconds: Int64 = 86_400_000
    /// A node's clock is reported as wrong when it is off by more milliseconds than this. Such a node gets no lease.
    private static let clockMilliseconds: Int64 = 2_000

    /// Detects one kind of health condition. `find` returns each instance's subject, such as a node, and its
    /// description.
    struct Rule: Sendable {
        let code: Code
        let find: @Sendable (NodeFacts) -> [(about: String, text: String)]

        init(_ code: Code, _ find: @escaping @Sendable (NodeFacts) -> [(about: String, text: String)]) {
            self.code = code
            self.find = find
        }

        /// Creates a rule that reports a health condition of this node whenever `holds` returns true.
        init(
            _ code: Code, if holds: @escaping @Sendable (NodeFacts) -> Bool,
            _ text: @escaping @Sendable (String) -> String
        ) {
            self.init(code) { holds($0) ? [($0.name, text($0.name))] : [] }
        }
    }

    /// Applies the rules in their order, and returns all health conditions that they find.
    static func conditions(_ facts: NodeFacts) -> [HealthCondition] {
        // A node that was removed or has not joined yet knows nothing about the cluster, so most rules do not apply.
        let isOutside = facts.isRemoved || !facts.awaitedVoters.isEmpty
        let rules = facts.duplicateOf != nil ? [duplicate] : isOutside ? outside : rules
        return rules.flatMap { rule in rule.find(facts).map { HealthCondition(rule.code, about: $0.about, $0.text) } }
    }

    /// Reports that another process runs under this node's name. No other rule is applied then, because a process that
    /// is kept out learns nothing about the cluster.
    private static let duplicate = Rule(.nodeDoubled) { facts in
        facts.duplicateOf.map { [(facts.name, $0)] } ?? []
    }

    /// Rules for a node that belongs to no cluster.
    static let outside: [Rule] = [
        Rule(.nodeRemoved, if: { $0.isRemoved && !$0.isReplaced }) {
            "\($0) was started after its removal from the cluster"
        },
        weakSecret, wrongAddress, formerVolume, unsetClock, unjoined,
        unknownNames,
        otherSecret, blockedUpgrade,
        fewDescriptors,
    ]

    /// The health rules for a node that belongs to a cluster.
    static let rules: [Rule] = [
        weakSecret, wrongAddress, foreignVolume, formerVolume, unsetClock, doubledName,
        unknownNames,
        otherSecret, blockedUpgrade, undecodable,
        Rule(.nodeSilent) { facts in
            // Compare by name: a node that restarted with an empty disk has a new ID, and must not be reported as
            // silent while its dead former identity is still a member.
            let heard = Set(facts.members.filter(\.isHeard).map(\.name))
            let silent = facts.members.map(\.name).filter { !heard.contains($0) }
            return silent.map { ($0, "\(facts.name) cannot reach \($0)") }
        },
        Rule(.nodeFlapping) { facts in
            facts.members.compactMap { member in
                member.flapMilliseconds.map { left in
                    (member.name, "\(member.name) is flapping and gets no shards for another \(seconds(left))")
                }
            }
        },
        Rule(.linkMissing) { facts in
            facts.members.filter { $0.isHeard && !$0.isConnected && $0.link == nil }.map { member in
                let both = both(facts, member)
                return (both, "\(both) are running but cannot reach each other")
            }
        },
        Rule(.linkSick) { facts in
            // A node without any working data link is reported as `node-stranded` instead.
            guard !isStranded(facts) else { return [] }
            return facts.members.filter { $0.isHeard && $0.link != nil && !$0.isStranded }.map { member in
                let both = both(facts, member)
                let text =
                    member.link == .smallOnly
                    ? "large messages are dropped between \(both)"
                    : "the data connection between \(both) is down"
                return (both, text)
            }
        },
        Rule(.linkSlow) { facts in
            facts.members.compactMap { member in
                guard member.isHeard, let time = member.roundTrip, time > facts.roundTripMax else { return nil }
                let both = both(facts, member)
                let factor = time / max(1, facts.roundTripMax) + 2
                return (
                    both,
                    "the round trip between \(both) takes \(time) ms, which requires timeouts \(factor) times as long"
                )
            }
        },
        Rule(.historiesDiffer) { facts in
            facts.witnesses.map { ($0, "\(facts.name) resumed from an older data directory than \($0) last saw") }
        },
        Rule(.historiesDiffer, if: \.isContradicted) { "\($0) cannot join: its data is newer than the coordinator's" },
        Rule(.nodeLeftBehind, if: \.isLeftBehind) { "\($0) cannot join: the Raft log is from a newer version" },
        Rule(.voteDamaged, if: \.isVoteDamaged) { "\($0) cannot vote: its stored vote or Raft log is corrupt" },
        Rule(.registryBehind) { facts in
            if let rows = facts.registryRowsCopied {
                return [(facts.name, "\(facts.name) is copying the device registry: \(rows) rows so far")]
            }
            let text: String = "\(facts.name) starts no cards: its device registry is behind"
            return facts.isRegistryBehind ? [(facts.name, text)] : []
        },
        Rule(.nodeStranded) { facts in
            facts.members.filter { $0.isHeard && $0.isStranded }.map { member in
                let links = (member.name == facts.name ? facts.members : [member]).compactMap(\.link)
                let why =
                    !links.isEmpty && links.allSatisfy { $0 == .smallOnly }
                    ? "large messages to or from its peers are dropped"
                    : "its data connections are down"
                return (member.name, "\(member.name) cannot replicate its writes: \(why)")
            }
        },
        Rule(.coordinatorMissing) { facts in
            facts.hasCoordinator || facts.isContradicted || facts.isLeftBehind || !facts.unknownNames.isEmpty
                ? [] : [("", "there is no coordinator")]
        },
        Rule(.votersMissing) { facts in
            facts.unsettledVoters.map { ($0, "voter \($0) is not ready to vote") }
        },
        Rule(.voterAlone) { facts in facts.loneVoter.map { [($0, "\($0) is the only voter")] } ?? [] },
        Rule(.zoneShared) { facts in facts.sharedZones },
        lacksCPU,
        Rule(.leaseMissing, if: { !$0.hasLease }) { "\($0) has no lease" },
        Rule(.shardsUnserved) { facts in
            guard facts.active < facts.owned else { return [] }
            return [(facts.name, "\(facts.name) is not serving \(facts.owned - facts.active) of its shards yet")]
        },
        Rule(.shardsStuck) { facts in
            guard awaitsNodes(facts) else { return [] }
            // Add up the groups of stuck shards that miss the same nodes, because only one health condition is kept for
            // each subject.
            let sums = Dictionary(facts.stuck.filter { !$0.missing.isEmpty }.map { ($1, $0) }, uniquingKeysWith: +)
            return sums.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map { missing, shards in
                let count = shards == 1 ? "1 shard is" : "\(shards) shards are"
                let text = "\(count) stuck: waiting for replicas on \(missing.joined(separator: ", "))"
                return (missing.joined(separator: " and "), text)
            }
        },
        Rule(.shardsLost) { facts in
            let shards = facts.stuck.reduce(0) { $0 + ($1.missing.isEmpty ? 0 : $1.shards) }
            // Not reported while a missing node may still return. The advice for `shardsLost`, `carillon shard recover
            // --all`, would abandon that node's replicas too.
            guard shards > 0, !awaitsNodes(facts) else { return [] }
            let count = shards == 1 ? "1 shard is" : "\(shards) shards are"
            return [("", "\(count) stuck: replicas were on removed or replaced nodes")]
        },
        Rule(.shardsUnread) { facts in
            let shards = facts.stuck.reduce(0) { $0 + ($1.missing.isEmpty ? $1.shards : 0) }
            return shards == 0
                ? [] : [("", "cannot fetch the replicas of \(counted(shards, "shard")) from running nodes")]
        },
        Rule(.directoryGone, if: \.directoryIsGone) { "the data directory of \($0), or a file in it, is missing" },
        Rule(.databaseDamaged, if: { isDamaged($0) }) { "the database of \($0) is corrupt: the node cannot restart" },
        Rule(.diskFailing) { facts in
            guard !facts.directoryIsGone else { return [] }
            if facts.diskIsFailing { return [(facts.name, "\(facts.name) cannot write to its disk")] }
            guard let (chore, code, time, logBytes) = facts.housekeeping, !isDamaged(facts),
                time > housekeepingMilliseconds
            else { return [] }
            let what =
                switch chore {
                case .sweeping: "compact its database"
                case .writingBack: "checkpoint its write-ahead log (\(logBytes >> 20) MiB)"
                case .rewriting: "remove erased users from its database"
                case .removingSetAside: "delete node.old.sqlite or node.0.1.sqlite after an erasure"
                }
            return [(facts.name, "\(facts.name) has been unable to \(what) for \(seconds(time)): \(code.slug)")]
        },
        Rule(.diskSlow) { facts in
            guard facts.commitMilliseconds > commitMilliseconds, !facts.diskIsFailing else { return [] }
            let text = "disk writes on \(facts.name) take at least \(facts.commitMilliseconds) ms"
            return [(facts.name, text)]
        },
        Rule(.rowsSpoilt) { facts in
            guard facts.spoiltRows > 0 else { return [] }
            return [
                (
                    facts.name,
                    "\(facts.name) skipped \(counted(Int(clamping: facts.spoiltRows), "corrupt row")) at startup"
                )
            ]
        },
        Rule(.clockWrong) { facts in
            clocksOff(facts.members, hasLease: facts.hasLease).map { name, offset in
                (name, "the clock of \(name) is \(seconds(abs(offset))) \(offset > 0 ? "ahead" : "behind")")
            }
        },
        cutOff,
        otherEnvironment, android,
        Rule(.apnsServesNothing) { facts in
            sending(facts).compactMap { app in
                guard let failing = outage(of: app) else { return nil }
                let time = seconds(failing.milliseconds)
                return (app.name, "APNs requests for \(app.name) have been failing for \(time): \(failing.reason)")
            }
        },
        refused(.eventsRefused, isWide: true) { "APNs has been rejecting all events of \($0.name)" },
        refused(.eventRefused, isWide: false) { "APNs rejected the last event of \($0.name) and has accepted none" },
        Rule(.statesMissed) { facts in
            guard !facts.missed.names.isEmpty else { return [] }
            let names: String = facts.missed.names.sorted().joined(separator: ", ")
            let rest: Int = facts.missed.count - facts.missed.names.count
            let others: String = rest > 0 ? " and \(rest) more" : ""
            return [(facts.name, "the latest update of \(names)\(others) was rejected or has expired")]
        },
        Rule(.channelsMissing) { facts in
            facts.apps.filter { $0.missing.channels > 0 && $0.missing.milliseconds > lateMilliseconds }.map { app in
                let others = app.missing.channels > 1 ? " and \(app.missing.channels - 1) more" : ""
                let text = "APNs no longer has the channel of \(app.missing.first)\(others)"
                return (app.name, "\(text); waiting \(seconds(app.missing.milliseconds)) so far for a replacement")
            }
        },
        Rule(.channelsReplaced) { facts in
            facts.apps.filter { $0.renewed.channels > 0 }.map { app in
                let others = app.renewed.channels > 1 ? " and \(app.renewed.channels - 1) more" : ""
                let text = "the channel of \(app.renewed.last)\(others) has a new ID"
                return (app.name, "\(text): the old one no longer exists at APNs")
            }
        },
        Rule(.channelsUnmanaged) { facts in
            facts.apps.compactMap { app in
                guard let problem = app.unmanaged, problem.milliseconds > lateMilliseconds else { return nil }
                let text = "channel management for \(app.name) has been failing for \(seconds(problem.milliseconds))"
                return (app.name, "\(text): \(problem.reason)")
            }
        },
        frozenCards,
        Rule(.connectionReplaced) { facts in replacedConnections(facts) },
        unknownApps(.appUnserved, haveUnsent: true),
        unknownApps(.appMissing, haveUnsent: false), outliers,
        withheld,
        outdated,
        late(.budgetShort) { app in
            "\(app.name) has exhausted its \(app.awaitsQuota ? "FCM quota (fcm_per_minute)" : "send budget"): "
                + count(app)
        },
        late(.statesLate) { "\(count($0)): \(reason($0))" },
        late(.destinationsLate) { "\(count($0)) on a few devices: \(reason($0))" },
        Rule(.tokensRefused) { facts in
            let servicesByApp: [String: String] = Dictionary(facts.apps.map { ($0.name, $0.services) }) { $1 }
            return facts.tokens.filter { $0.refused >= 10 && $0.refused * 2 > $0.all }.map { app, refused, all in
                let services: String = servicesByApp[app] ?? "APNs"
                return (app, "\(services) rejects \(refused) of the \(all) push tokens of \(app) on \(facts.name)")
            }
        },
        Rule(.diskFilling) { facts in
            let (free, size) = facts.room
            guard size > 0, free < size / 10, free < roomMin, !facts.diskIsFailing, !facts.directoryIsGone else {
                return []
            }
            return [(facts.name, "the disk of \(facts.name) has \(free >> 20) MiB free of \(size >> 20) MiB")]
        },
        Rule(.tokenEnds) { facts in
            facts.endingTokens.map { token in
                (token.name, "the HTTP token '\(token.name)' \(expiry(in: token.milliseconds))")
            }
        },
        Rule(.tokensDied) { facts in
            facts.apps.filter { $0.massRefused + $0.startsMassRefused > 0 }.map { ($0.name, died($0)) }
        },
        Rule(.startsSilent) { facts in
            facts.apps.flatMap { app in
                app.silentStarts.map { starts in
                    let about = starts.type.isEmpty ? app.name : "\(app.name) \(starts.type)"
                    let text =
                        "no update token was registered after \(starts.overdue) of \(starts.sent) starts of \(about)"
                    return (about: about, text: text)
                }
            }
        },
        Rule(.keysUnreadable) { facts in
            guard !facts.keysFaults.isEmpty else { return [] }
            let faults = facts.keysFaults.joined(separator: "; ")
            return [(facts.name, "\(facts.name) cannot read its keys: \(faults)")]
        },
        Rule(.tlsUnusable) { facts in
            guard let fault = facts.identityFault else { return [] }
            return [(facts.name, "\(facts.name) cannot load its new HTTPS certificate or key: \(fault)")]
        },
        certificate(.certificateExpired),
        certificate(.certificateEnds),
        fewDescriptors,
        Rule(.descriptorsShort) { facts in
            let (limit, needed) = facts.descriptors
            guard limit < needed else { return [] }
            return [(facts.name, "\(facts.name) has a limit of \(limit) file descriptors, but may need \(needed)")]
        },
        memory(.memoryFull) { $0.isFull },
        memory(.memoryShort) { $0.isShort && !$0.isFull },
        memoryPressure, phonesRefused,
        usage(.limitReached, isFull: true),
        usage(.limitNear, isFull: false),
        Rule(.appPaused) { $0.pausedApps.map { ($0, "the app \($0) is paused, and sends no pushes") } },
        skewedClock,
        leaptTimestamps,
        flooded, refusedConnections, sharedRoutingID,
        Rule(.clusterRefounded) { facts in
            guard let age = facts.refoundedMilliseconds, age < refoundedMilliseconds else { return [] }
            let text = "\(facts.name) bootstrapped a new cluster from empty data directories \(seconds(age)) ago"
            return [(facts.name, text)]
        },
        Rule(.dataGivenUp) { facts in facts.givenUp.map { [(facts.name, "\(facts.name) \($0)")] } ?? [] },
        Rule(.restoredStart, if: \.isRestored) { "\($0) was started with --restored" },
        Rule(.fileRefused) { facts in
            guard facts.mistakes > 0 else { return [] }
            let mistakes = facts.mistakes == 1 ? "1 error" : "\(facts.mistakes) errors"
            let text = "\(facts.name) found \(mistakes) in its configuration and is still using the previous one"
            return [(facts.name, text)]
        },
        Rule(.restartNeeded) { facts in
            guard let first = facts.waitingSettings.first else { return [] }
            let others = facts.waitingSettings.count - 1
            let keys = others > 0 ? "\(first) and \(others) more" : first
            return [(facts.name, "\(facts.name) needs a restart to apply \(keys)")]
        },
    ]

    /// Whether any stuck shard misses a replica on a node that was not removed, and so may come back.
    private static func awaitsNodes(_ facts: NodeFacts) -> Bool {
        facts.stuck.contains { NodeLabel.anyMayReturn($0.missing) }
    }

    private static func isDamaged(_ facts: NodeFacts) -> Bool { facts.housekeeping?.code == .storageCorrupt }

    // MARK: Sending

    /// The apps whose delivery the health rules should check. Empty if this node cannot send at all, which is reported
    /// as another health condition.
    private static func sending(_ facts: NodeFacts) -> [NodeFacts.AppFact] {
        let isCutOff = facts.members.contains { $0.name == facts.name && $0.isCutOff }
        return facts.hasLease && !facts.diskIsFailing && !facts.directoryIsGone && !isCutOff && !isStranded(facts)
            ? facts.apps : []
    }

    private static func replacedConnections(_ facts: NodeFacts) -> [(about: String, text: String)] {
        var found: [(about: String, text: String)] = []
        for app in facts.apps {
            let what = "from \(facts.name) to APNs for \(app.name) was replaced"
            if let last = app.replaced {
                found.append((about: app.name, text: "connection \(last.connection) \(what): \(last.reason)"))
            }
            if let last = app.managementReplaced {
                let text = "management connection \(last.connection) \(what): \(last.reason)"
                found.append((about: "\(app.name) management", text: text))
            }
        }
        return found
    }

    private static func isStranded(_ facts: NodeFacts) -> Bool {
        facts.members.contains { $0.name == facts.name && $0.isStranded }
    }

    private static func both(_ facts: NodeFacts, _ member: NodeFacts.MemberFact) -> String {
        [facts.name, member.name].sorted().joined(separator: " and ")
    }

    private static func refused(
        _ code: Code, isWide: Bool, _ text: @escaping @Sendable (NodeFacts.AppFact) -> String
    ) -> Rule {
        Rule(code) { facts in
            sending(facts).compactMap { app in
                guard let refused = app.refused, refused.isWide == isWide,
                    refused.milliseconds > lateMilliseconds
                else { return nil }
                return (app.name, "\(text(app)) for \(seconds(refused.milliseconds)): \(refused.reason)")
            }
        }
    }

    private static func late(_ code: Code, _ text: @escaping @Sendable (NodeFacts.AppFact) -> String) -> Rule {
        Rule(code) { facts in
            sending(facts).filter { cause(of: $0) == code }.map { ($0.name, text($0)) }
        }
    }

    /// The health code for an app's delayed keys: `budgetShort`, `destinationsLate` or `statesLate`. Nil if no key is
    /// late, or if another health condition explains the delay. A few late activities among many healthy ones are
    /// blamed on their devices (`destinationsLate`). A late channel never is, because it has many subscribers.
    static func cause(of app: NodeFacts.AppFact) -> Code? {
        guard app.late > 0, outage(of: app) == nil else { return nil }
        if let refused = app.refused, refused.isWide, refused.milliseconds > lateMilliseconds { return nil }
        guard app.late > app.missing.channels || app.missing.milliseconds <= lateMilliseconds else { return nil }
        if app.waiting * 2 > app.late { return .budgetShort }
        if blamesCredentials(reason(app)) { return .statesLate }
        guard max(app.late, app.lateDestinations) <= fewDestinationsMax else { return .statesLate }
        if app.lateDestinations > max(3, app.tokens / 2) { return .statesLate }
        return app.lateChannels == 0 && app.late <= max(3, app.keys / 20) ? .destinationsLate : .statesLate
    }

    private static func count(_ app: NodeFacts.AppFact) -> String {
        let others = app.late > 1 ? " and \(app.late - 1) more" : ""
        return "updates for \(app.first.name)\(others) have been pending for \(seconds(app.first.milliseconds))"
    }

    /// Why the app's longest-delayed key waits: the reason from APNs if there is one, or else what holds it up here.
    private static func reason(_ app: NodeFacts.AppFact) -> String {
        guard app.first.reason.isEmpty else { return app.first.reason }
        switch app.delay {
        case .budget, .turn: return "waiting for send budget"
        case .rights: return "the producer is no longer authorized"
        case .devices: return "the start is waiting for device tokens"
        case .lease: return "the node has no lease"
        case .pause: return "the app is paused"
        case .pace: return "waiting for `min_interval_s`"
        case .disk: return "disk writes are failing"
        case .replicas: return "waiting for replication"
        case .move: return "the shard is moving to another node"
        case .lanes: return "the \(app.services) send queue is full"
        case .channel: return "the channel does not exist at APNs"
        case .apns, .response:
            return app.failing?.reason ?? app.refused?.reason ?? app.androidFailure
                ?? "\(app.services) has not responded yet"
        }
    }

    private static func died(_ app: NodeFacts.AppFact) -> String {
        var parts: [String] = []
        if app.massRefused > 0 { parts.append(counted(app.massRefused, "previously valid token")) }
        if app.startsMassRefused > 0 { parts.append(counted(app.startsMassRefused, "push-to-start token")) }
        return "APNs suddenly rejected \(parts.joined(separator: " and ")) of \(app.name)"
    }

    // MARK: Clocks

    /// The live members whose clock is more than `clockMilliseconds` off the median of all, each with that offset in
    /// milliseconds. `hasLease` says whether this node holds a lease.
    static func clocksOff(_ members: [NodeFacts.MemberFact], hasLease: Bool) -> [(name: String, offset: Int64)] {
        // Leave out members that are not alive, because their measured clock offsets are out of date.
        let heard = members.filter(\.isHeard)
        let offsets = heard.compactMap(\.clockOffset).sorted()
        guard offsets.count > 1 else { return [] }
        let low: Int64 = offsets[(offsets.count - 1) / 2]
        let high: Int64 = offsets[offsets.count / 2]
        let halfGap: Int64 = high / 2 - low / 2
        var median: Int64 = low + halfGap
        if halfGap > clockMilliseconds {
            // The clocks form two equal groups, and their midpoint would blame both. If a clock is not measured yet,
            // wait for it to break the tie. Otherwise the lease decides, because the coordinator grants none to a node
            // with a wrong clock.
            guard offsets.count == heard.count else { return [] }
            let isLowOurs = low.magnitude < high.magnitude
            median = isLowOurs == hasLease ? low : high
        }
        return heard.compactMap { member in
            guard let offset = member.clockOffset.map({ $0 &- median }), offset.magnitude > clockMilliseconds else {
                return nil
            }
            return (member.name, max(offset, -Int64.max))
        }
    }

    private static func expiry(in milliseconds: Int64) -> String {
        let hours = Int(milliseconds / 3_600_000)
        guard hours > 0 else { return milliseconds < 0 ? "has expired" : "expires in less than an hour" }
        return "expires in " + (hours < 48 ? counted(hours, "hour") : counted(hours / 24, "day"))
    }

    private static func seconds(_ milliseconds: Int64) -> String { "\((milliseconds + 500) / 1000) s" }
}
