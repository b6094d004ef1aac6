internal import CarillonClient
internal import Codes
internal import Configuration
internal import LiveActivity
internal import Node
internal import Overview
internal import Terminal
internal import Wire

/// `carillon cluster recover`: restores a cluster that has lost most of its voters.
enum ClusterRecoverCommand {
    static let command = Command(
        "cluster recover", "Bring a cluster back when the disks of most voters are lost.",
        details: """
            Without a majority of the voters there is no coordinator, and nothing can be decided any more. This makes \
            one node that is left the only voter; it works on that node's data directory, on its machine, while all \
            nodes are stopped. Make sure that the lost voters never start again with their old disks out of reach of \
            the others: they would be a second cluster that sends old states. Without --accept-loss it only shows what \
            the directory knows: of several, take the one whose log ends with the highest term, then entry.

            Then start this node and the others; those with empty disks join anew, and the configured voters vote \
            again. Every shard waits until you accept that what the lost disks had is lost: carillon shard recover \
            --all --accept-loss. Nothing old is sent to devices; the next event of each name goes out as ever.
            """,
        options: [
            .text("name", "NAME", "The node whose data directory is left.").variable("CARILLON_NAME").required(),
            .flag("accept-loss", "Do it; without, only say what the directory knows."),
            .text("stopped", "NAMES", "Nodes, with commas between, that are stopped although DNS fails for them."),
        ],
        examples: [
            CommandExample("carillon cluster recover --name n1", "Says what the disk of n1 knows."),
            CommandExample("carillon cluster recover --name n1 --accept-loss", "Lets the cluster go on from it."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let settings = try program.settings()
        let name = invocation.text("name") ?? ""
        let isMeant = invocation.flag("accept-loss")
        let stopped = try stoppedNodes(invocation.text("stopped") ?? "", among: settings.nodes.map(\.name))
        if isMeant { try expectSilence(program, settings, stopped: stopped) }
        let report = try ClusterRescue.recover(settings, name: name, isMeant: isMeant)
        program.console.show(
            Table([.text("WHAT"), .text("VALUE")]).with([
                [.init("cluster"), .init(report.cluster)], [.init("last term"), .init("\(report.term)")],
                [.init("last entry"), .init("\(report.index)")],
                [.init("voters"), .init(report.voters.joined(separator: " "))],
                [.init("members"), .init(report.members.joined(separator: " "))],
                [.init("copies"), .init("\(report.copies) shards")],
            ]),
            json: [
                "cluster": .string(report.cluster), "term": .integer(Int64(clamping: report.term)),
                "index": .integer(Int64(clamping: report.index)), "voters": .array(report.voters.map { .string($0) }),
                "members": .array(report.members.map { .string($0) }), "copies": .count(report.copies),
            ])
        guard isMeant else {
            program.console.say(
                "Lost may be: channels, members and moves of shards that this log does not know, and what the lost "
                    + "disks had of events. Add --accept-loss to go on from here.")
            return .usage
        }
        program.console.say(
            Printable.text(
                "\(name) is the only voter now. Start it, then the others, then say: carillon shard recover "
                    + "--all --accept-loss"))
        return .success
    }

    /// Reads the value of `--stopped`. A slip in a name is refused, because the operator vouches for these nodes.
    static func stoppedNodes(_ text: String, among nodes: [String]) throws(Fault) -> [String] {
        let names = text.split(separator: ",").map(String.init)
        guard let stranger = names.first(where: { !nodes.contains($0) }) else { return names }
        throw Fault(
            .badOptionValue, "no node is called \(stranger); there are \(nodes.joined(separator: ", "))",
            at: "--stopped")
    }

    /// Throws if any node still answers: recovery would then create a second cluster, and both would send to APNs.
    private static func expectSilence(_ program: Program, _ settings: Settings, stopped: [String]) throws(Fault) {
        var reach = Reach()
        reach.timeoutMilliseconds = 1500
        var entries: [RecoveryRoll.Entry] = []
        let known = settings.nodes.filter { program.hasKey($0, settings) }
        for node in settings.nodes {
            guard known.isEmpty || program.hasKey(node, settings) else {
                program.console.say(
                    Printable.text("\(node.name) has no key here and is not asked: make sure that it is stopped."))
                continue
            }
            entries.append(RecoveryRoll.Entry(name: node.name, endpoint: node.clientEndpoint))
        }
        let roll = try RecoveryRoll(entries, stopped: stopped)
        for name in roll.unasked {
            program.console.say(
                Printable.text("\(name) has no address and is not asked: make sure that it is stopped."))
        }
        var members: [NodeCircle.Member] = []
        for entry in roll.asked {
            reach.endpoint = entry.endpoint
            let node = settings.nodes.filter { $0.name == entry.name }
            members.append((entry.name, try program.connection(settings, reach, node)))
        }
        let circle = NodeCircle(members)
        defer { circle.close() }
        for answer in circle.ask(.status) {
            switch answer.result {
            case .success: throw Fault(.clusterLives, "\(answer.name) answers")
            // A proxy in front of a stopped node breaks handshakes off too, so that must not make recovery impossible.
            case .failure(let fault) where fault.code == .refusedConnection && !fault.detail.isEmpty:
                program.console.say(
                    Printable.text("\(answer.name) fails the handshake: make sure that it is stopped."))
            case .failure(let fault) where fault.code != .noAnswer:
                throw Fault(.clusterLives, "\(answer.name) runs, although it refuses to be asked: \(fault.code.slug)")
            case .failure: break
            }
        }
    }
}
