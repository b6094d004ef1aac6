internal import CarillonClient
internal import CarillonConfiguration
internal import CarillonNode
internal import CarillonOverview
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Messaging
internal import Wire

/// `carillon cluster recover`: restores a cluster that has lost most of its voters.
enum ClusterRecoverCommand {
    static let command = Command(
        "cluster recover", "Recover a cluster that has permanently lost its quorum.",
        details: """
            Without a majority of voters, no coordinator can be elected. This command makes one surviving node the \
            only voter by modifying its data directory. Stop all nodes, then run it on that node's host. Never restart \
            the lost voters with their old disks while they are isolated from the others: they would form a second \
            cluster and send outdated states. Without --accept-loss, the command only inspects the directory. If \
            several survive, choose the one with the highest last term, then the highest last entry.

            Afterwards, start this node, then the others. Nodes with empty disks join as new members, and the \
            configured voters regain their votes. All shards remain stuck until you run carillon shard recover --all \
            --accept-loss. Stored states are not resent; new events are delivered normally.
            """,
        options: [
            .text("name", "NAME", "The node to recover from.").variable("CARILLON_NAME").required(),
            .flag("accept-loss", "Confirm the recovery. Without this flag, only inspect the data directory."),
            Confirmation.dryRun,
            .text("stopped", "NAMES", "Comma-separated nodes to treat as stopped even though DNS fails for them."),
        ],
        examples: [
            CommandExample("carillon cluster recover --name n1", "Inspects the data directory of n1."),
            CommandExample("carillon cluster recover --name n1 --accept-loss", "Recovers the cluster from n1."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let settings = try program.settings()
        let name = invocation.text("name") ?? ""
        let isMeant = invocation.flag("accept-loss") && !invocation.flag("dry-run")
        if isMeant { try program.requireClusterVariables(settings, node: name) }
        var all = settings
        all.nodes += settings.seedNodes
        let stopped = try stoppedNodes(invocation.text("stopped") ?? "", among: all.nodes.map(\.name))
        if isMeant { try expectSilence(program, all, stopped: stopped) }
        let report = try ClusterRescue.recover(settings, name: name, isMeant: isMeant)
        program.console.show(
            Table([.text("FIELD"), .text("VALUE")]).with([
                [.init("cluster"), .init(report.cluster)], [.init("last term"), .init("\(report.term)")],
                [.init("last entry"), .init("\(report.index)")],
                [.init("voters"), .init(report.voters.joined(separator: " "))],
                [.init("members"), .init(report.members.joined(separator: " "))],
                [.init("replicas"), .init("\(report.replicaCount) shards")],
            ]),
            json: [
                "cluster": .string(report.cluster), "term": .integer(Int64(clamping: report.term)),
                "index": .integer(Int64(clamping: report.index)), "voters": .array(report.voters.map { .string($0) }),
                "members": .array(report.members.map { .string($0) }), "copies": .count(report.replicaCount),
            ])
        guard isMeant else {
            program.console.say(
                "May be lost: channel, membership and placement changes missing from this log, and events stored only "
                    + "on the lost disks. Add --accept-loss to recover from this node.")
            return invocation.flag("dry-run") ? .success : .usage
        }
        program.console.say(
            Printable.text(
                "\(name) is now the only voter. Start it, start the other nodes, then run: carillon shard recover "
                    + "--all --accept-loss"))
        return .success
    }

    /// Reads the value of `--stopped`. A slip in a name is refused, because the operator vouches for these nodes.
    static func stoppedNodes(_ text: String, among nodes: [String]) throws(Fault) -> [String] {
        let names = text.split(separator: ",").map(String.init)
        guard let stranger = names.first(where: { !nodes.contains($0) }) else { return names }
        throw Fault(
            .badOptionValue, "unknown node \(stranger); expected one of \(nodes.joined(separator: ", "))",
            at: "--stopped")
    }

    /// Throws if any node still answers: recovery would then create a second cluster, and both would send to APNs.
    private static func expectSilence(_ program: Program, _ settings: Settings, stopped: [String]) throws(Fault) {
        var reach = NodeReach()
        reach.timeoutMilliseconds = 1500
        // A node that rejects a key is running too, so no admin's key is needed.
        reach.spareCertificate = try Certificate.generate(name: "recover", role: .admin)
        var entries: [RecoveryRoll.Entry] = []
        let known = settings.nodes.filter { program.hasKey($0, settings) }
        for node in settings.nodes {
            guard known.isEmpty || program.hasKey(node, settings) else {
                program.console.say(
                    Printable.text(
                        "Cannot check \(node.name): its public key is missing. Make sure that it is stopped."))
                continue
            }
            entries.append(RecoveryRoll.Entry(name: node.name, endpoint: node.clientEndpoint))
        }
        let roll = try RecoveryRoll(entries, stopped: stopped)
        for name in roll.unasked {
            program.console.say(
                Printable.text("Cannot check \(name): its host name does not resolve. Make sure that it is stopped."))
        }
        var members: [NodeConnections.Member] = []
        for entry in roll.asked {
            reach.endpoint = entry.endpoint
            let node = settings.nodes.filter { $0.name == entry.name }
            members.append((entry.name, try program.connection(settings, reach, node)))
        }
        let connections = NodeConnections(members)
        defer { connections.close() }
        for response in connections.ask(.status) {
            switch response.result {
            case .success: throw Fault(.clusterLives, "\(response.name) is still running")
            // A proxy in front of a stopped node breaks handshakes off too, so that must not make recovery impossible.
            case .failure(let fault) where fault.code == .refusedConnection && !fault.detail.isEmpty:
                program.console.say(
                    Printable.text("Cannot check \(response.name): the handshake failed. Make sure that it is stopped.")
                )
            case .failure(let fault) where fault.code != .noAnswer:
                throw Fault(.clusterLives, "\(response.name) is still running")
            case .failure: break
            }
        }
    }
}
