import CarillonPrimitives
import Wire

/// A fault on the link to another node's data port, in either direction.
package enum LinkProblem: Hashable, Sendable {
    /// No probe gets a response.
    case silent
    /// Small messages get a response but large ones do not: the network drops full-sized packets.
    case smallOnly
}

/// Probes the data ports of the other members. A live member's data port may be unreachable, because membership, leases
/// and the log use a different port.
///
/// Each live member is probed regularly, now and then with a large probe. After several unanswered probes, a link
/// counts as failing until a large one gets a response. A node that cannot reach a write quorum for that reason is
/// *stranded* until its links have worked for a while. That wait grows with each relapse.
struct LinkWatch: Sendable {
    struct Question {
        let node: NodeID
        let number: UInt64
        let isLarge: Bool
    }

    private struct Link {
        /// Probes since the last response. They are counted rather than timed, so that a pause of this machine does not
        /// make its peers look silent.
        var unanswered = 0
        /// The earliest time at which another probe counts towards `unanswered`. Extra probes before then do not count,
        /// since the peer has had no time to respond.
        var countsAt = BootTime.distantPast
        /// The number that identifies the large probe in flight; nil if there is none.
        var large: UInt64?
        /// Consecutive large probes that went unanswered although later probes got a response.
        var largeLost = 0
        var largeAt = BootTime.distantPast
        var problem: LinkProblem?
    }

    /// The interval between probes of a member, in milliseconds.
    private static let askMilliseconds: Int64 = 500
    /// Consecutive unanswered probes that make a link silent. By then membership would have noticed a dead node.
    private static let unansweredMax = 6
    /// The interval between large probes while they get responses.
    private static let largeMilliseconds: Int64 = 60_000
    /// The wait before the next large probe after two were lost in a row, in milliseconds. It doubles after a third,
    /// because each lost one delays the messages behind it for seconds.
    private static let lostMilliseconds: Int64 = 15_000
    private static let wellMilliseconds: Int64 = 5_000
    private static let doublingsMax = 4
    /// How long all write quorums must stay reachable before `relapses` starts over, in milliseconds.
    private static let forgivenMilliseconds: Int64 = 600_000

    private var links: [NodeID: Link] = [:]
    private var number: UInt64 = 0
    private(set) var nextDeadline: BootTime? = .distantPast
    private(set) var isStranded = false
    /// When a failing link last left a shard without a reachable write quorum.
    private var lackedAt = BootTime.distantPast
    private var relapses = 0

    func isDue(now: BootTime) -> Bool { nextDeadline.map { now >= $0 } ?? false }

    /// Makes the next probes due at once, because a member that was not probed is alive again.
    mutating func hurry() { nextDeadline = .distantPast }

    func problem(with node: NodeID) -> LinkProblem? { links[node]?.problem }

    /// The members whose links are failing.
    var failing: Set<NodeID> { Set(links.filter { $0.value.problem != nil }.keys) }

    // MARK: Links

    /// Returns the probes to send now. State is kept for all `members`, but only the `living` are probed.
    mutating func ask(_ living: [NodeID], of members: Set<NodeID>, now: BootTime) -> [Question] {
        nextDeadline = now + Self.askMilliseconds
        links = links.filter { members.contains($0.key) }
        for node in links.keys where !living.contains(node) { links[node]?.unanswered = 0 }
        number = UInt64(clamping: now.milliseconds)
        return living.map { ask($0, now: now) }
    }

    private mutating func ask(_ node: NodeID, now: BootTime) -> Question {
        var link = links[node] ?? Link()
        let isSilent = link.unanswered >= Self.unansweredMax
        if isSilent, link.problem == nil {
            link.problem = .silent
            link.largeAt = now
        }
        let isLarge = !isSilent && link.large == nil && now >= link.largeAt
        if isLarge { link.large = number }
        if now >= link.countsAt {
            link.unanswered += 1
            link.countsAt = now + Self.askMilliseconds
        }
        links[node] = link
        return Question(node: node, number: number, isLarge: isLarge)
    }

    /// Records the response to a probe. Responses arrive in the order of the probes.
    mutating func answered(_ number: UInt64, isLarge: Bool, by node: NodeID, now: BootTime) {
        guard var link = links[node], number <= self.number else { return }
        link.unanswered = 0
        if let large = link.large, number > large || number == large && isLarge {
            link.large = nil
            if number == large {
                link.largeLost = 0
                link.problem = nil
                link.largeAt = now + Self.largeMilliseconds
            } else {
                // A single loss may be due to a broken connection, so the first retry is immediate.
                link.largeLost += 1
                link.largeAt = now + (link.largeLost > 1 ? Self.lostMilliseconds << min(link.largeLost - 2, 1) : 0)
                if link.largeLost > 1 { link.problem = .smallOnly }
            }
        }
        links[node] = link
    }

    /// Records a response to a replication message, which also shows that the link works.
    mutating func noteReceived(_ node: NodeID) { links[node]?.unanswered = 0 }

    // MARK: The node

    /// Updates `isStranded`, and returns true if it changed. `lacksReplicas` says that failing links now leave one of
    /// this node's shards without a write quorum.
    mutating func judge(lacksReplicas: Bool, now: BootTime) -> Bool {
        guard lacksReplicas else {
            let timeout = Self.wellMilliseconds << min(relapses, Self.doublingsMax)
            guard isStranded, now - lackedAt >= timeout else { return false }
            isStranded = false
            return true
        }
        defer { lackedAt = now }
        guard !isStranded else { return false }
        let isRelapse = lackedAt != .distantPast && now - lackedAt < Self.forgivenMilliseconds
        relapses = isRelapse ? relapses + 1 : 0
        isStranded = true
        return true
    }
}
