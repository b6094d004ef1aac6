internal import CarillonCluster
internal import CarillonConfiguration
internal import CarillonMembership
internal import Loops
internal import Messaging
internal import Wire

/// Watches membership messages for mistakes in the setup. It only reports, and the core does not depend on it.
///
/// Times are in milliseconds since boot.
struct SetupWatch {
    /// A process's latest request to join.
    private struct Join {
        let member: Member
        let cluster: NodeID
        /// The IP address that it came from.
        let source: String?
        let time: Int64
    }

    private static let joinsMax: Int = 64
    private static let memoryMilliseconds: Int64 = 30_000

    private let core: NodeCore
    private let mesh: MeshPort
    private var addresses = AddressWatch()
    private var joins: [Join] = []
    private var refusedAsForeignAt: Int64 = .min

    init(_ core: NodeCore, _ mesh: MeshPort) {
        self.core = core
        self.mesh = mesh
    }

    mutating func sent(_ message: ControlMessage, to member: Member, now: Int64) {
        guard case .membership(.ping(let sequence, _)) = message, core.dial(member) == .own else { return }
        addresses.pinged(member, sequence: sequence, now: now)
    }

    mutating func received(_ message: ControlMessage, _ header: MeshHeader, in frame: MeshPort.Message, now: Int64) {
        guard case .membership(let message) = message, header.sender != core.id else { return }
        var ack: UInt32?
        switch message {
        case .ack(let sequence, _): ack = sequence
        case .refused(.otherCluster, _): refusedAsForeignAt = now
        case .join(_, let member):
            let join = Join(member: member, cluster: header.cluster, source: mesh.source(of: frame), time: now)
            joins = joins.filter { $0.member.id != member.id }.suffix(Self.joinsMax) + [join]
        default: break
        }
        addresses.noteReceived(header, isForUs: header.target == core.id, ack: ack, now: now)
    }

    /// Call it every few seconds.
    mutating func sweep(now: Int64) {
        joins.removeAll { now - $0.time >= Self.memoryMilliseconds }
        let isConnected: Bool = core.settings.seeds.contains { mesh.isReachable($0.name, .control) }
        addresses.sweep(isConnectedToSeed: isConnected, now: now) { [core] in core.member($0) != nil }
    }

    func addFacts(to facts: inout SetupFacts, now: Int64) {
        // Peers respond to none of a removed node's pings, whatever their addresses are.
        guard !core.isRemoved else { return }
        facts.misaddressed = addresses.misaddressedPeers(now: now) { mesh.isReachable($0, .control) }.map {
            SetupFacts.Address(node: $0.name, listed: $0.control, source: source(of: $0))
        }
        facts.foreignPeers = Set(joins.filter(isForeignPeer).map(\.member.name)).sorted()
        for duplicate in core.duplicates {
            facts.duplicateSources[duplicate.member.name] = source(of: duplicate.member)
        }
        guard core.coordinatorID == nil, let own = core.id.flatMap(core.member)?.member.control else { return }
        facts.isRefusedAsForeign = refusedAsForeignAt > now - Self.memoryMilliseconds
        let isUnanswered: Bool = addresses.isOwnAddressWrong(now: now) && facts.foreignPeers.isEmpty
        if isUnanswered || isOnlyLoopback(own) { facts.wrongOwnAddress = own }
    }

    private func source(of member: Member) -> String? { joins.last { $0.member.id == member.id }?.source }

    /// Whether a missing peer's name and address are in use by another cluster. Any other caller is no concern here.
    private func isForeignPeer(_ join: Join) -> Bool {
        guard let cluster = core.cluster, join.cluster != .none, join.cluster != cluster else { return false }
        let known: Member? = core.member(named: join.member.name)
        guard known.flatMap({ core.member($0.id) })?.state != .alive else { return false }
        return known?.control == join.member.control
            || core.settings.seeds.contains(Seed(name: join.member.name, control: join.member.control))
    }

    /// Whether this node advertises loopback, though none of its seeds is there.
    private func isOnlyLoopback(_ own: String) -> Bool {
        let others: [Endpoint] = core.settings.seeds.filter { $0.control != own }.compactMap { Endpoint($0.control) }
        return Endpoint(own)?.isLoopback == true && !others.isEmpty && !others.contains(where: \.isLoopback)
    }
}
