import CarillonAPNsSimulator
import CarillonClient
import CarillonLocalCluster
import CarillonSimulatedAPNs
import Codes
import LiveActivity
import Loops
import Testing
import Wire

/// Scenarios in which a part keeps running but misbehaves: connections, clocks, disks, numbers.
extension FaultScenario {
    static let sicknesses: Set<FaultScenario> = [
        .errorsOnFirst, .refusalsOnFirst, .silenceOnFirst, .crawlOnFirst, .outage, .refusedKey, .refusedTopic,
        .errorsOnManagement, .networkGap, .clockAhead, .clockBehind, .fullDisk, .readOnlyDisk, .hangingDisk,
        .restoredBackup, .endlessExpiry, .missingLink, .replace, .lostResponses, .cutConnections, .unknownRefusals,
        .lostChannel, .keptLog, .slowDisks,
    ]

    /// Whether nodes need machines that can fall ill.
    var needsMachines: Bool {
        [.clockAhead, .clockBehind, .readOnlyDisk, .hangingDisk, .keptLog, .slowDisks].contains(self)
    }

    func sicken(_ run: FaultRun) async throws {
        switch self {
        case .errorsOnFirst: try sickenConnections(.errors, run)
        case .refusalsOnFirst: try sickenConnections(.refuse, run)
        case .silenceOnFirst: try sickenConnections(.silent, run)
        case .crawlOnFirst: try sickenConnections(.crawl, run)
        case .outage: try refuse(.serviceUnavailable, milliseconds: 60_000, run)
        case .refusedKey: try refuse(.invalidProviderToken, milliseconds: 15_000, run)
        case .refusedTopic: try refuse(.topicDisallowed, milliseconds: 15_000, run)
        case .lostResponses: try await loseLast([.sick(SickConnections(.reset, count: 0))], run)
        case .cutConnections: try await loseLast([.cutAfter(1)], run)
        case .unknownRefusals: try refuseLast(run)
        case .lostChannel: try loseChannel(run)
        case .errorsOnManagement: try await makeChannels(run)
        case .networkGap: try cutFromAPNs(run)
        case .clockAhead: try sicken(run, milliseconds: 5_000, clockSeconds: 25 * 3600)
        case .clockBehind: try sicken(run, milliseconds: 5_000, clockSeconds: -3600)
        case .readOnlyDisk: try sicken(run, milliseconds: 30_000, disk: .refuses)
        case .hangingDisk: try sicken(run, milliseconds: 30_000, disk: .hangs)
        case .keptLog: try keepLog(run)
        case .slowDisks: try electOnSlowDisks(run)
        case .fullDisk: try await fillDisk(run)
        case .restoredBackup: try restoreBackup(run)
        default: try await publishExtremes(run)
        }
    }

    /// The connection that each node uses lives on and is of no use; new ones are well.
    private func sickenConnections(_ illness: Illness, _ run: FaultRun) throws {
        try run.control.setFaults([.sick(SickConnections(illness, count: nodes))])
        run.ledger.mark()
        try run.waitUntilServed()
        run.hold(milliseconds: 5000)
    }

    /// APNs answers every request with this, and then well again.
    private func refuse(_ reason: SimulatedReason, milliseconds: Int64, _ run: FaultRun) throws {
        try run.control.setFaults([.burst(1_000_000_000, reason)])
        run.hold(milliseconds: milliseconds)
        try run.control.setFaults([.clear, .delayMilliseconds(10)])
        run.ledger.mark()
        try run.waitUntilServed()
    }

    /// No answer comes back for what nothing newer follows: it has to arrive all the same.
    private func loseLast(_ faults: [FaultSetting], _ run: FaultRun) async throws {
        try run.publishLast(during: faults)
        // A node whose connections are all closed on it says the latter.
        try run.waitUntilSaid("APNs requests for", "cannot connect to APNs")
        try run.control.setFaults([.clear, .delayMilliseconds(10)])
        run.ledger.mark()
        // A node that does not reach APNs hands its names over, and their receipts may come late.
        _ = await eventually(within: 90_000) { await run.load.askForOutcomes() }
        try run.waitUntilServed()
    }

    private func refuseLast(_ run: FaultRun) throws {
        try run.publishLast(during: [.sick(SickConnections(.strange, count: 0))])
        try run.waitUntilSaid("APNs has been rejecting all events")
        try run.control.setFaults([.clear, .delayMilliseconds(10)])
        run.ledger.mark()
        try run.waitUntilServed()
    }

    private func loseChannel(_ run: FaultRun) throws {
        try run.control.setFaults([.sick(SickConnections(.silent, count: 0, listener: .manage))])
        try run.control.loseChannel(run.channels[0])
        try run.waitUntilSaid("ChannelNotRegistered")
        try run.control.setFaults([.clear, .delayMilliseconds(10)])
        run.ledger.mark()
        try run.waitUntilServed()
        try run.followNewChannel(0)
    }

    private func keepLog(_ run: FaultRun) throws {
        let owner = try run.owner()
        let machines = try #require(run.machines)
        run.ledger.mark()
        try machines.set(owner, disk: .takesLog)
        try run.waitUntilSaid("unable to checkpoint")
        try machines.set(owner)
        try run.waitUntilServed()
    }

    private func electOnSlowDisks(_ run: FaultRun) throws {
        let coordinator = try run.coordinator()
        let machines = try #require(run.machines)
        for node in run.cluster.nodes { try machines.set(node.name, disk: .crawls) }
        run.ledger.mark()
        run.cluster.killNode(coordinator)
        try run.waitUntilSaid("disk writes on")
        try run.waitUntilServed()
        for node in run.cluster.nodes { try machines.set(node.name) }
        try run.cluster.startNode(coordinator)
    }

    /// New names get their channels all the same, within 5 s each.
    private func makeChannels(_ run: FaultRun) async throws {
        try run.control.setFaults([.sick(SickConnections(.errors, listener: .manage))])
        run.ledger.mark()
        for number in 0..<3 {
            let made = try run.command(
                ["channel", "create", "match/late\(number)", "--app", Trial.app, "--timeout", "5s"])
            #expect(made.status == .success, "\(made.errors)")
        }
        try run.waitUntilServed()
        try run.waitUntilSaid("management connection")
    }

    private func cutFromAPNs(_ run: FaultRun) throws {
        let spaces = try #require(run.spaces)
        try spaces.part(Array(1...nodes), [NetworkSpaces.simulator])
        run.hold(milliseconds: 18_000)
        try spaces.heal()
        run.ledger.mark()
        try run.waitUntilServed()
        // So long the kernel repeats what connections of before still hold.
        run.hold(milliseconds: 15_000)
    }

    /// The machine of an owner is ill for a while.
    private func sicken(
        _ run: FaultRun, milliseconds: Int64, clockSeconds: Int64 = 0, disk: FaultyMachine.Disk = .well
    ) throws {
        let owner = try run.owner()
        let machines = try #require(run.machines)
        run.ledger.mark()
        try machines.set(owner, clockSeconds: clockSeconds, disk: disk)
        run.hold(milliseconds: milliseconds)
        try machines.set(owner)
        try run.waitUntilServed()
    }

    private func fillDisk(_ run: FaultRun) async throws {
        let disk = try #require(run.disk)
        run.ledger.mark()
        try disk.fill()
        try run.waitUntilServed()
        run.hold(milliseconds: 30_000)
        disk.clear()
    }

    private func restoreBackup(_ run: FaultRun) throws {
        let owner = try run.owner()
        let directory = run.cluster.node(owner).dataDirectory
        // Made while the node runs, and of one moment, as a snapshot of the machine is.
        run.cluster.pauseNode(owner)
        try Self.copy(directory, to: directory + ".backup")
        run.cluster.resumeNode(owner)
        run.hold(milliseconds: 5000)
        run.cluster.killNode(owner)
        run.cluster.wipeNode(owner)
        try Self.copy(directory + ".backup", to: directory)
        run.ledger.mark()
        try run.cluster.startNode(owner)
        try run.waitUntilServed()
    }

    private static func copy(_ from: String, to place: String) throws {
        let child = try ChildProcess(
            program: "/bin/cp", arguments: ["-a", from, place], environment: ["PATH=/usr/bin:/bin"])
        try #require(child.wait() == .exited(0))
    }

    private func publishExtremes(_ run: FaultRun) async throws {
        for number in 0..<8 {
            var event = Event.update(Event.target(activity: "match/endless\(number)"), 1)
            event.expiresAtMilliseconds = .max
            _ = try await run.client.publish(event)
            event = Event.update(Event.target(activity: "match/endless\(number)"), 2)
            event.expiresAtMilliseconds = .max - 1
            _ = try await run.client.publish(event)
        }
        run.hold(milliseconds: 2000)
        run.ledger.mark()
        run.cluster.killNodes()
        try run.cluster.startNodes()
        try run.waitUntilServed()
    }
}
