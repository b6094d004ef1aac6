/// The kinds of fault that a simulation may inject. Each seed enables a subset, so that rare combinations occur.
package struct FaultKinds: OptionSet, Hashable, Sendable {
    /// One bit per kind.
    package let rawValue: UInt32

    /// Makes a set.
    package init(rawValue: UInt32) { self.rawValue = rawValue }

    /// Control messages are lost, doubled and late.
    package static let weather = FaultKinds(rawValue: 1 << 0)
    /// Data connections break.
    package static let resets = FaultKinds(rawValue: 1 << 1)
    /// Links are cut, in one or both directions.
    package static let cuts = FaultKinds(rawValue: 1 << 2)
    /// A peer is slow.
    package static let slowPeers = FaultKinds(rawValue: 1 << 3)
    /// Nodes crash and come back after a while.
    package static let crashes = FaultKinds(rawValue: 1 << 4)
    /// Nodes crash and come back at once.
    package static let restarts = FaultKinds(rawValue: 1 << 5)
    /// Whole nodes are paused.
    package static let pauses = FaultKinds(rawValue: 1 << 6)
    /// Only the core or only the sending loop is paused.
    package static let stalls = FaultKinds(rawValue: 1 << 7)
    /// Disks are slow.
    package static let slowDisks = FaultKinds(rawValue: 1 << 8)
    /// Disks fail for a while.
    package static let failingDisks = FaultKinds(rawValue: 1 << 9)
    /// Disks are lost for good, each only after the cluster has recovered from the previous loss.
    package static let lostDisks = FaultKinds(rawValue: 1 << 10)
    /// Clocks are off by up to 2 s and run at the wrong rate.
    package static let clocks = FaultKinds(rawValue: 1 << 11)
    /// One clock is off by more than is allowed.
    package static let wrongClock = FaultKinds(rawValue: 1 << 12)
    /// APNs is slow, loses answers and connections.
    package static let apple = FaultKinds(rawValue: 1 << 13)
    /// APNs refuses for now, resets every stream, or cannot be reached.
    package static let outages = FaultKinds(rawValue: 1 << 14)
    /// Devices go offline.
    package static let offline = FaultKinds(rawValue: 1 << 15)
    /// Faults hit where they hurt: coordinator, owners, right after acks and during take-overs.
    package static let aimed = FaultKinds(rawValue: 1 << 16)

    /// Data planes alone are cut, in one or both directions, or only small messages get through.
    package static let links = FaultKinds(rawValue: 1 << 17)
    /// Connections to APNs stay open and answer PING, but serve no request.
    package static let sickConnections = FaultKinds(rawValue: 1 << 18)
    /// Wall clocks are set forward or back for some seconds, and machines are paused with their boot clocks.
    package static let steps = FaultKinds(rawValue: 1 << 19)
    /// APNs denies channels that are in use, for a while or for good.
    package static let lostChannels = FaultKinds(rawValue: 1 << 20)

    /// The faults that can prevent other nodes from taking over a node's shards.
    static let hindering: FaultKinds = [
        .cuts, .crashes, .restarts, .pauses, .stalls, .failingDisks, .lostDisks, .wrongClock, .outages, .aimed, .links,
        .sickConnections, .steps,
    ]

    static let names: [(FaultKinds, String)] = [
        (.weather, "weather"), (.resets, "resets"), (.cuts, "cuts"), (.slowPeers, "slow-peers"), (.crashes, "crashes"),
        (.restarts, "restarts"), (.pauses, "pauses"), (.stalls, "stalls"), (.slowDisks, "slow-disks"),
        (.failingDisks, "failing-disks"), (.lostDisks, "lost-disks"), (.clocks, "clocks"),
        (.wrongClock, "wrong-clock"), (.apple, "apple"), (.outages, "outages"), (.offline, "offline"),
        (.aimed, "aimed"), (.links, "links"), (.sickConnections, "sick-connections"), (.steps, "steps"),
        (.lostChannels, "lost-channels"),
    ]

    /// All of them.
    package static let all = FaultKinds(names.map(\.0))

    /// Parses the names used on the command line; nil if one is unknown.
    package init?(words: [String]) {
        var set: FaultKinds = []
        for word in words {
            guard let known = Self.names.first(where: { $0.1 == word }) else { return nil }
            set.insert(known.0)
        }
        self = set
    }

    /// The command-line names of these faults, in declaration order.
    package var words: [String] { Self.names.filter { contains($0.0) }.map(\.1) }

    /// Enables each kind with a chance of 50 %, except `aimed` (80 %), `wrongClock` (5 %) and `lostChannels` (12.5 %).
    static func drawn(_ dice: inout Dice, seed: UInt64) -> FaultKinds {
        // A separate generator keeps this choice from changing the other random numbers.
        var own = Dice(seed: seed ^ 0x6c6f_7374_5f68_6805)
        var set: FaultKinds = own.chance(perMille: 125) ? .lostChannels : []
        for (kind, _) in names where kind != .lostChannels && dice.chance(perMille: kind == .aimed ? 800 : 500) {
            set.insert(kind)
        }
        if dice.chance(perMille: 900) { set.remove(.wrongClock) }
        return set
    }
}
