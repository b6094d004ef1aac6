/// A scripted scenario that runs in addition to the random faults. It waits for particular moments to inject a sequence
/// of faults that would hardly ever occur by chance. Those that are not in `ofFaults` bring a workload of their own.
package enum NemesisPlan: String, CaseIterable, Sendable {
    /// Random faults only.
    case none
    /// A voter crashes right after voting, the candidate is cut off, and other nodes campaign in the same term.
    case votes
    /// A coordinator is cut off with entries that nobody else has; snapshots come often.
    case tails
    /// Voters lose their disks, and all disks fail while voters change.
    case voters
    /// A replica that has just promised a new epoch is reconnected to the old owner and cut off from all other nodes.
    case fence
    /// Copies keep moving. When a replica set changes, the owner is cut off together with the outgoing replica.
    case moves
    /// Rows sent to a replica during catch-up are lost.
    case gaps
    /// Nodes are told to stop or to leave for good, and come back.
    case drains
    /// A clock is far off, the others run at different rates; clocks are set forward and back, and machines paused
    /// while their boot clock stands still.
    case clocks
    /// More disks are lost than replication tolerates, and an operator eventually accepts the data loss.
    case losses
    /// Disks take no writes for a long time, and data directories come back from a backup.
    case disks
    /// For a long time a node cannot receive or cannot send data messages, or only small ones get through.
    case links
    /// Apps unregister the tokens of their activities, and some register them again.
    case tokens
    /// There are two apps, and the budget of one is far below what its producers publish.
    case budgets
    /// Some events have a `not_before_ms`.
    case times
    /// Some events have an `expires_at_ms`.
    case expiry
    /// Events are for a channel and an activity at once.
    case pairs
    /// Starts fail on some devices, which get an ordinary alert instead.
    case fallbacks
    /// Nodes reach their limits of names and tokens, and run out of memory for a while.
    case limits
    /// Activities are forgotten after seconds, ended or not, and some go on afterwards.
    case memory
    /// APNs throttles one of the two tokens of every activity.
    case followers
    /// Data connections stall for a few seconds and then deliver what they held. No producer names a revision.
    case echoes
    /// Starts name topics. Devices come late, are added, dismiss the activity and sign out.
    case audiences
    /// Cards are renewed every few seconds, while apps report tokens, ends and their lists of cards.
    case renewal
    /// Events get default dates, idle activities end and are reopened, and devices without a card get fallbacks.
    case lifecycle
    /// Users are erased, and then a backup that has them is imported.
    case erasure
    /// The data is exported and imported into a new cluster, which goes on to serve the same phones.
    case transfer
    /// Starts, updates and timelines are published for later, and changed. A loss, a restore or an import follows.
    case futures
    /// Turns take time in proportion to their work, while a node loses its disk and returns.
    case strain
    /// Two replicas of a backend poll their data and call `put` and `end`, sometimes late. No seed draws it.
    case polling
    /// Channels are created, deleted and created again, and runs for topics follow each other, while owners briefly
    /// miss the coordinator's log.
    case channels
    /// A node starts once without its volume, and later returns on it, sometimes while another node is down.
    case volumes

    /// The plans that only add faults, and so can run over any set of features.
    package static let ofFaults: [NemesisPlan] = [
        .none, .votes, .tails, .voters, .fence, .moves, .gaps, .drains, .clocks, .losses, .disks, .links, .echoes,
        .strain, .volumes,
    ]

    /// The plans that run a `Story` in the place of the usual producers.
    static let stories: [NemesisPlan] = [.renewal, .lifecycle, .erasure, .transfer]

    var isStory: Bool { Self.stories.contains(self) || [.futures, .polling, .channels].contains(self) }

    /// Chooses the plan of a seed without features, from those possible with this number of nodes.
    static func drawn(seed: UInt64, nodes: Int) -> NemesisPlan {
        // A separate generator keeps this choice from changing the runs of seeds that get no plan.
        var dice = Dice(seed: seed ^ 0x5851_f42d_4c95_7f2d)
        guard dice.chance(perMille: 500) else {
            if nodes >= 3, seed > 100, seed % 10 == 4 { return .futures }
            if nodes >= 3, seed > 100, seed % 10 == 7 { return .strain }
            if nodes >= 3, seed > 100, seed % 10 == 9 { return .channels }
            // Stories take seeds that have no other plan, so that recorded seeds keep theirs.
            return nodes >= 3 && seed % 5 == 1 ? stories[Int(seed / 5) % stories.count] : .none
        }
        let possible = allCases.filter {
            ![.none, .strain, .volumes].contains($0) && !$0.isStory && nodes >= $0.nodesMin
        }
        return possible.isEmpty ? .none : possible[dice.below(possible.count)]
    }

    /// Random faults that would usually disrupt the plan. They are disabled in half of its seeds.
    var disturbing: FaultKinds {
        switch self {
        case .none, .clocks, .gaps, .tokens, .budgets, .times, .expiry, .pairs, .fallbacks, .limits, .memory,
            .followers, .echoes, .audiences, .renewal, .lifecycle, .erasure, .transfer, .futures, .polling, .channels:
            []
        case .votes, .tails, .voters, .fence, .moves, .drains, .losses, .disks, .links, .strain, .volumes:
            [.cuts, .crashes, .restarts, .pauses, .stalls, .lostDisks, .failingDisks, .aimed]
        }
    }

    /// The smallest cluster for which a seed draws this plan.
    var nodesMin: Int { max(3, nodesNeeded) }

    /// The smallest cluster in which the plan can do what it describes.
    package var nodesNeeded: Int {
        switch self {
        case .moves, .losses: 5
        case .votes, .tails, .voters, .fence, .gaps, .clocks, .disks, .links, .strain, .volumes: 3
        case .drains, .echoes: 2
        case .none, .tokens, .budgets, .times, .expiry, .pairs, .fallbacks, .limits, .memory, .followers, .audiences,
            .renewal, .lifecycle, .erasure, .transfer, .futures, .polling, .channels:
            1
        }
    }

    /// Whether a cluster below `nodesNeeded` cannot survive the plan: three voters cannot elect a coordinator after
    /// losing two disks. The other plans only miss their aim there.
    package var breaksSmallerClusters: Bool { self == .losses }
}
