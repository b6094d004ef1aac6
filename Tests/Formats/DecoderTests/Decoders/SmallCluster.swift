import CarillonCoreTypes
import CarillonPrimitives
import CarillonReplication
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster
@testable import CarillonCoordination
@testable import CarillonMembership
@testable import CarillonOwner

/// One or three nodes on a faultless network in virtual time, until they serve: what decoded messages meet.
final class SmallCluster {
    private final class Node {
        var core: NodeCore
        init(_ core: NodeCore) { self.core = core }
    }

    // Nothing changes in them after they were made, because their twins share no object with them.

    /// Alone it owns every name.
    nonisolated(unsafe) static let alone = SmallCluster(["n1"])
    nonisolated(unsafe) static let three = SmallCluster(["n1", "n2", "n3"])

    private var nodes: [String: Node] = [:]
    private let names: [String]
    private var now = NodeTwin.start
    private var inbox: [(to: String, input: NodeInput)] = []

    private init(_ names: [String]) {
        self.names = names
        for (index, name) in names.enumerated() { start(name, UInt8(index + 1)) }
        // To look takes longer than to go on.
        for _ in 0..<100 where !isWhole {
            for _ in 0..<10 { advance() }
        }
        precondition(isWhole, "the cluster does not serve")
    }

    private func start(_ name: String, _ number: UInt8) {
        var settings = NodeCoreSettings(
            core: OwnerSettings(apps: ["cricket"]), clusterName: "test", voters: names,
            seeds: names.filter { $0 != name }.map { Seed(name: $0, control: "tcp://\($0):1") })
        settings.core.traces = true
        if names.count == 1 { settings.mutant = .sendWithoutLease }
        let core = NodeCore(
            settings: settings,
            description: NodeDescription(
                name: name, control: "tcp://\(name):1", data: "tcp://\(name):2", producers: "tcp://\(name):3"),
            random: UInt64(number))
        _ = core.finishRestore(randomBytes: (1...64).map { $0 &* number }, now: now)
        nodes[name] = Node(core)
        carryOut(name)
    }

    private func advance() {
        now = now.advanced(byMilliseconds: 40)
        for name in names { endTurn(name) }
        for _ in 0..<100 where !inbox.isEmpty {
            let work = inbox
            inbox = []
            for (name, input) in work {
                nodes[name]!.core.handle(input, now: now)
                carryOut(name)
            }
            for name in names { endTurn(name) }
        }
    }

    private func endTurn(_ name: String) {
        nodes[name]!.core.endTurn(now: now)
        carryOut(name)
    }

    private func carryOut(_ name: String) {
        var effects: [NodeEffect] = []
        nodes[name]!.core.takeEffects(into: &effects)
        for effect in effects {
            switch effect {
            case .store(let batch, _, _): inbox.append((name, .stored(batch: batch)))
            case .sendControl(let message, .member(let member)):
                inbox.append((member.name, .control(message, header(from: name, to: member))))
            case .sendControl(let message, .seed(let seed, _)):
                inbox.append((seed, .control(message, header(from: name, to: nil))))
            case .sendReplication(let message, let member):
                inbox.append((member.name, .replication(message, header(from: name, to: member))))
            default: break
            }
        }
    }

    private func header(from name: String, to member: Member?) -> MeshHeader { nodes[name]!.core.header(to: member) }

    private var isWhole: Bool {
        names.allSatisfy { nodes[$0]!.core.maySend(now: now) }
            && names.reduce(0) { $0 + (nodes[$1]!.core.shards?.activeCount ?? 0) } == Int(Shard.count) + 1
    }

    // MARK: What inputs meet

    /// A node as it stands now, as often as wanted.
    func twin(of name: String) -> NodeTwin {
        // A single node needs no placement plans, which take longer than everything else.
        let core = nodes[name]!.core.twin(hasCoordinator: names.count > 1)
        return NodeTwin(core, now: now)
    }

    /// What its nodes have agreed on.
    var state: ClusterState { nodes[names[0]]!.core.state }

    /// The same header as a member of this cluster would write it to that node.
    func credible(_ header: MeshHeader, to name: String) -> MeshHeader {
        let others = names.filter { $0 != name }
        let sender = others[Int(truncatingIfNeeded: header.sender.low % UInt64(others.count))]
        return self.header(from: sender, to: nodes[name]!.core.membership?.me)
    }
}
