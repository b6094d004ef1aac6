import CarillonLocalCluster
import Codes
import Loops
import Testing

/// What goes wrong in a run, one thing each.
enum FaultScenario: String, CaseIterable, CustomTestStringConvertible {
    case killOwner = "kill -9 of an owner"
    case killCoordinator = "kill -9 of the coordinator"
    case killReplica = "kill -9 of a replica that is not the coordinator"
    case freezeOwner = "SIGSTOP of an owner for 10 s"
    case partition = "an owner cut off from everybody for 30 s"
    case oneWayPartition = "an owner that hears no node for 30 s, though they hear it"
    case cutFromPeers = "an owner cut off from its peers but not from APNs for 30 s"
    case cutFromAPNs = "an owner cut off from APNs but not from its peers for 30 s"
    case emptyDisk = "restart with the same name and an empty disk"
    case restartAll = "restart of all nodes at once"
    case join = "a node joins"
    case leave = "a node leaves for good"
    case replace = "a machine dies, and another takes its place under a new name"
    case upgrade = "one node after the other goes from the previous mesh protocol to the current"
    case missingLink = "no way between two nodes for 30 s, and a producer that knows one of them"
    // What is sick but alive: FaultScenario+Sickness.swift.
    case errorsOnFirst = "the connections to APNs answer everything with 500"
    case refusalsOnFirst = "the connections to APNs refuse streams"
    case silenceOnFirst = "the connections to APNs answer PING and nothing else"
    case crawlOnFirst = "the connections to APNs crawl at 100 bytes/s"
    case outage = "APNs answers 503 for 60 s"
    case refusedKey = "APNs refuses the provider key for 15 s"
    case refusedTopic = "APNs refuses the topic for 15 s"
    case errorsOnManagement = "the connection for channels answers everything with 500"
    case lostResponses = "APNs resets every stream while the last events go out"
    case cutConnections = "APNs closes every connection after a request while the last events go out"
    case unknownRefusals = "APNs refuses everything for a reason that nobody knows"
    case lostChannel = "APNs loses a channel while none can be made"
    case networkGap = "nobody reaches APNs for 18 s, and what was sent before comes late"
    case clockAhead = "the clock of an owner is 25 h ahead for 5 s"
    case clockBehind = "the clock of an owner is 1 h behind for 5 s"
    case fullDisk = "the disk of an owner is full for 30 s"
    case readOnlyDisk = "the disk of an owner refuses writes for 30 s"
    case hangingDisk = "the disk of an owner hangs for 30 s"
    case slowDisks = "all disks take 0.8 s for a flush, and the coordinator is killed"
    case keptLog = "the disk of an owner takes the database's log and not the database"
    case restoredBackup = "the directory of an owner comes back from a backup"
    case endlessExpiry = "events that expire at the end of time, and a restart of all nodes"

    var testDescription: String { rawValue }

    /// Whether it is looked at with few keys, so that every second counts and not the load.
    var isSickness: Bool { Self.sicknesses.contains(self) }

    /// Whether cables must be cut, for which hosts of their own are needed.
    var needsSpaces: Bool {
        switch self {
        case .partition, .oneWayPartition, .cutFromPeers, .cutFromAPNs, .missingLink, .networkGap: true
        default: false
        }
    }

    /// Nodes of the configuration; the first three vote.
    var nodes: Int { [.join, .leave, .replace].contains(self) ? 4 : 3 }

    /// Nodes that run when the load begins.
    var firstNodes: Int { self == .join || self == .replace ? 3 : nodes }

    /// Nodes that are not there at the end.
    var missing: [String] { self == .leave ? ["n4"] : self == .replace ? ["n3"] : [] }

    /// Lets it happen to a cluster under load, and returns when the worst is over.
    func happen(to run: FaultRun) async throws {
        switch self {
        case .killOwner: try await killAndRestart(try run.owner(), run)
        case .killCoordinator: try await killAndRestart(try run.coordinator(), run)
        case .killReplica:
            let others = [try run.owner(), try run.coordinator()]
            let replica = try #require(run.cluster.nodes.map(\.name).first { !others.contains($0) })
            try await killAndRestart(replica, run)
        case .freezeOwner:
            let owner = try run.owner()
            run.ledger.mark()
            run.cluster.pauseNode(owner)
            run.hold(milliseconds: 10_000)
            run.cluster.resumeNode(owner)
            try run.waitUntilServed()
        case .partition, .oneWayPartition, .cutFromPeers, .cutFromAPNs, .missingLink: try await cut(run)
        case .emptyDisk:
            let owner = try run.owner()
            run.ledger.mark()
            run.cluster.killNode(owner)
            run.cluster.wipeNode(owner)
            try run.cluster.startNode(owner)
            try run.waitUntilServed()
        case .restartAll:
            run.ledger.mark()
            run.cluster.killNodes()
            try run.cluster.startNodes()
            try run.waitUntilServed()
        case .join:
            run.ledger.mark()
            try run.cluster.startNode("n4")
            try run.waitUntilServed()
        case .leave:
            run.ledger.mark()
            #expect(run.cluster.leaveNode("n4") == .exited(0))
            try run.waitUntilServed()
        case .replace:
            run.ledger.mark()
            run.cluster.killNode("n3")
            try run.cluster.startNode("n4")
            // The command is refused until the others have given the node up, which takes longer on a busy machine.
            var removal = try run.command(["node", "remove", "n3"])
            for _ in 0..<10 where removal.status == .temporary { removal = try run.command(["node", "remove", "n3"]) }
            #expect(removal.status == .success, "\(removal.errors)")
            try run.waitUntilServed()
        case .upgrade: try await upgrade(run)
        default: try await sicken(run)
        }
    }

    private func killAndRestart(_ name: String, _ run: FaultRun) async throws {
        run.ledger.mark()
        run.cluster.killNode(name)
        try run.waitUntilServed()
        try run.cluster.startNode(name)
    }

    private func cut(_ run: FaultRun) async throws {
        let owner = try run.owner()
        let spaces = try #require(run.spaces)
        let (host, peers) = (run.host(of: owner), run.hosts(except: owner))
        run.ledger.mark()
        switch self {
        case .partition:
            try spaces.part([host], peers + [NetworkSpaces.simulator, NetworkSpaces.producer])
        case .oneWayPartition: try spaces.cut(host, from: peers)
        case .cutFromPeers: try spaces.part([host], peers)
        case .missingLink: try spaces.part([1], [2])
        default: try spaces.part([host], [NetworkSpaces.simulator])
        }
        run.hold(milliseconds: 30_000)
        try spaces.heal()
        try run.waitUntilServed()
    }
}
