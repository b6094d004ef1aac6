import CarillonAPNs
import CarillonClockLiterals
import CarillonCluster
import CarillonConfiguration
import CarillonDelivery
import CarillonGateway
import CarillonPrimitives
import CarillonStorage
import CarillonTelemetry
import Codes
import LiveActivity
import Loops
import Messaging
import Testing
import Wire

@testable import CarillonNode

/// The parts of the core loop, each without a running node.
@Suite(.timeLimit(.minutes(1))) final class LoopPartsTests {
    private let world: InProcessNode

    init() throws { world = try InProcessNode() }

    deinit { world.end() }

    private func makeCore() -> NodeCore {
        let (settings, node) = (world.settings, world.settings.nodes[0])
        let description = NodeDescription(node, producers: node.producers, speaks: settings.cluster.meshProtocol)
        return NodeCore(settings: NodeCoreSettings(settings, node), description: description, random: 1)
    }

    @Test func storeLinkReportsDurableAndRejectedBatches() throws {
        let store = try Store.open(directory: world.directory + "/n1")
        let commits = Mailbox<Commit>(capacity: 8)
        store.start { commits.post(.transaction(upTo: $0, failure: $1)) }
        let link = StoreLink(store: store, commits: commits, log: world.logger, settings: StorageSettings())
        var results: [String] = []
        func drainCommits() {
            link.takeCommits { input in
                if case .stored(let batch) = input { results.append("stored \(batch)") }
                if case .storeFailed(let batch, _) = input { results.append("failed \(batch)") }
            }
        }
        link.write(1, [], isRetry: false)
        #expect(!link.isIdle)
        store.stop()
        drainCommits()
        #expect(!link.isIdle, "a commit may cause another write")
        drainCommits()
        #expect(link.isIdle)

        link.write(2, [], isRetry: false)
        drainCommits()
        #expect(results == ["stored 1", "failed 2"])
        #expect(link.queueFullCount == 1)
    }

    @Test func reloaderIgnoresAReloadThatALaterOneOvertook() throws {
        let (settings, schemas, file) = (world.settings, try AppSchemas(world.settings), Lock(world.settings))
        let reloader = Reloader(
            settings: settings, schemas: schemas, nodeName: "n1",
            rules: Lock(GatewaySettings(settings, node: "n1", schemas)),
            apns: try ProviderService(settings: APNsSettings(settings)), log: world.logger,
            readSettings: { .success(LoadedSettings(settings: file.withLock { $0 })) })
        var applied: [UInt64] = []
        for (number, reader) in [reloader.beginReading(), reloader.beginReading()].reversed() {
            file.withLock { $0.apps[0].exclusiveChannels.toggle() }
            var report = ReloadReport()
            let reading = reader.read(&report)
            let isDone = reloader.finishReading(number, reading, report) { _ in applied.append(number) }
            #expect(isDone)
        }
        #expect(applied == [2])
        #expect(reloader.settings.apps[0].exclusiveChannels != settings.apps[0].exclusiveChannels)
    }

    @Test func producerListenerWaitsForTheStartGateAndCountsDroppedReceipts() throws {
        let port = try ProducerPort(context: MessagingContext(), endpoint: "tcp://127.0.0.1:*", security: .insecure)
        let listener = ProducerListener(
            port: port, web: nil, allowList: nil, quotaTracker: Lock(QuotaTracker([])), core: makeCore(),
            log: world.logger,
            startedAtMilliseconds: 0)
        defer { listener.close() }
        var gateway = Gateway(GatewaySettings(world.settings, node: "n1", try AppSchemas(world.settings)))
        let reads = [Int64(1_000), 4_000].map { time in
            let now = Moment(wallMilliseconds: time, bootMilliseconds: time)
            return listener.beginBatch(isReadable: true, &gateway, now: now)
        }
        #expect(reads == [false, true])
        listener.send(.frames([[1]]), to: Array("gone".utf8), isReceipt: true)
        #expect(listener.receipts == 0 && listener.receiptsDropped == 1)
    }

    @Test(arguments: [false, true]) func meshTransportDropsAndCountsAnUndecodableFrame(isTooOld: Bool) throws {
        var header = MeshHeader(minor: 9, cluster: .none, sender: NodeID(high: 1, low: 2), generation: 1)
        header.release = ProgramVersion(0, 9, 0)
        let frame = isTooOld ? MeshFrame.encode(.membership(.nack(sequence: 1)), header) : Array("not a frame".utf8)
        let endpoints = MeshSettings(control: "tcp://127.0.0.1:*", data: "tcp://127.0.0.1:*", security: nil)
        let port = try MeshPort(context: MessagingContext(), settings: endpoints)
        let transport = MeshTransport(
            mesh: port, members: Lock(QuotaTracker([])), core: makeCore(), log: world.logger, settings: world.settings)
        defer { transport.close() }
        let poll = SocketPoll()
        _ = port.add(to: poll)
        let start = Clock.bootMilliseconds()
        try port.connect("n1", certificate: nil, control: port.endpoint(.control), data: nil, now: start)
        var isSent = false
        while !transport.takeControl(now: Moment.now()), Clock.bootMilliseconds() < start + 30_000 {
            port.maintain(now: Clock.bootMilliseconds())
            if !isSent { isSent = port.sendControl(frame, to: "n1") == .sent }
            poll.wait(milliseconds: 10, ignoring: nil)
        }
        #expect(transport.undecodable == 1 && transport.impostors == 0)
        var facts = NodeFacts(name: "n1")
        transport.addFacts(to: &facts, now: Moment.now())
        #expect(facts.oldPeers.map(\.software) == (isTooOld ? ["Carillon 0.9.0 with mesh protocol 2.9"] : []))
    }
}
