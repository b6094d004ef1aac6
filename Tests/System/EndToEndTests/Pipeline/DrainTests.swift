import CLinux
import CarillonAPNsSimulator
import CarillonClient
import CarillonLocalCluster
import CarillonSimulatedAPNs
import Codes
import LiveActivity
import Loops
import Testing
import Wire

extension EndToEnd {
    /// A node that is asked to stop says so, loses nothing and ends well.
    @Suite struct DrainTests {
        private func startedCluster(channels count: Int) async throws -> (Trial, [String]) {
            let trial = try Trial(["CARILLON_BUDGET_CHANNEL_STORED_PER_SECOND": "10"])
            do {
                let admin = try trial.client(admin: true)
                var ids: [String] = []
                for number in 0..<count {
                    let id = try await trial.createChannel("match/\(number)", admin)
                    try trial.control.addDevices(3, app: Trial.bundle, .channel(id), schema: "Score")
                    ids.append(id)
                }
                await admin.close()
                return (trial, ids)
            } catch {
                trial.end()
                throw error
            }
        }

        /// Its first channel needs a thread that looks the host up, and its stop needs to wait for other threads.
        @Test(.timeLimit(.minutes(2))) func aNodeWithoutDescriptorsLivesAndStopsInOrder() async throws {
            let trial = try Trial()
            defer { trial.end() }
            let admin = try trial.client(admin: true) { $0.answerMilliseconds = 1_000 }
            while (try? await trial.status(admin)) == nil { try Task.checkCancellation() }
            let node = try #require(trial.cluster.nodeProcess)
            let limit = try ChildProcess(program: "/usr/bin/prlimit", arguments: ["--pid=\(node)", "--nofile=20"])
            try #require(limit.wait() == .exited(0))
            await #expect(throws: (any Error).self) { try await trial.createChannel("match/1", admin) }
            var document: JSONValue?
            // The node may answer with the document that it wrote before the limit was lowered.
            while document?["process"]?["max_fds"]?.integer != 20 {
                try Task.checkCancellation()
                document = try? await trial.status(admin)
            }
            #expect(document?["process"]?["open_fds"]?.integer ?? 0 >= 18)
            let conditions = document?["cluster"]?["troubles"]?.array ?? []
            #expect(conditions.contains { $0["code"]?.string == Code.descriptorsRunOut.id })
            await admin.close()
            #expect(trial.cluster.endNode() == .exited(0))
        }

        /// The command cannot connect to such a node, so it has to ask through another.
        @Test(.timeLimit(.minutes(3))) func statusNamesANodeWithoutDescriptors() throws {
            let cluster = try LocalCluster(LocalCluster.Options(program: try Binary.path()))
            defer {
                cluster.stop()
                cluster.remove()
            }
            func status() throws -> CommandRun {
                try CommandRun(
                    ["status", "--timeout", "2s", "--config", cluster.configuration], directory: cluster.directory,
                    environment: cluster.variables)
            }
            _ = try cluster.startSimulator()
            try cluster.startNodes()
            try #require(try eventually(pause: 200) { try status().status == .success })
            let node = try #require(cluster.node("n2").processID)
            let limit = try ChildProcess(program: "/usr/bin/prlimit", arguments: ["--pid=\(node)", "--nofile=20"])
            try #require(limit.wait() == .exited(0))
            let sentence = /n2 is using \d+ of 20 file descriptors/
            #expect(try eventually(pause: 200) { try status().output.contains(sentence) })
        }

        @Test(.timeLimit(.minutes(2))) func whatWasAcknowledgedGoesOnAfterTheNextStart() async throws {
            let (trial, ids) = try await startedCluster(channels: 10)
            defer { trial.end() }
            let ledger = Ledger(keys: ids.count)
            var settings = try trial.cluster.clientSettings()
            settings.answerMilliseconds = 60_000
            let client = try CarillonProducer(settings) { ledger.record($0) }
            for _ in 0..<100 { try publishRound(ids.count, ledger, client) }
            try #require(eventually { ledger.acks > 100 })
            #expect(trial.cluster.endNode() == .exited(0))
            #expect(trial.log.count("node stopped") == 1)
            for _ in 0..<10 { try publishRound(ids.count, ledger, client) }
            try trial.cluster.startNode()
            try #require(eventually(within: 40_000) { ledger.isSettled })
            let final = ledger.current
            #expect(final.acknowledged == final.handed)
            for (key, id) in ids.enumerated() {
                let newest = Condition.Demand.field(name: "counter", value: .integer(Int64(final.handed[key])))
                try trial.control.wait(Condition(.channel(id), newest, activitiesMin: 3), timeoutMilliseconds: 20_000)
            }
            let state = try trial.control.state()
            #expect(state.counter("went_back") == 0 && state.counter("rang_twice") == 0)
            await client.close()
        }

        private func publishRound(_ keys: Int, _ ledger: Ledger, _ client: CarillonProducer) throws {
            let batch = (0..<keys).map { key in
                let counter = ledger.next(key)
                let event = Event.update(Event.target(channel: "match/\(key)"), counter, alert: counter % 20 == 0)
                return (tag: Ledger.tag(key, counter), event: event)
            }
            try #require(client.submit(batch))
        }

        @Test(.timeLimit(.minutes(1))) func producersAreToldAndNewEventsRefused() async throws {
            // Answers that take two seconds hold the node in its drain for so long.
            let trial = try Trial(["CARILLON_SIMULATOR_ANSWER_DELAY_MS": "50"])
            defer { trial.end() }
            let admin = try trial.client(admin: true)
            _ = try await trial.createChannel("match/1", admin)
            await admin.close()
            try trial.control.setFaults([.delayMilliseconds(2000)])
            let raw = try RawProducer(trial)
            try #require(raw.open() != nil)
            let target = Event.target(channel: "match/1")
            var first = Event.update(target, 1)
            first.sequence = 10
            raw.send(.publish(first))
            guard case .ack = raw.receive() else {
                Issue.record("no ack")
                return
            }
            try #require(eventually { try trial.control.state().counter("requests") > 1 })
            let process = try #require(trial.cluster.nodeProcess)
            _ = kill(process, SIGTERM)
            guard case .goAway(let goAway) = raw.receive() else {
                Issue.record("no goaway")
                return
            }
            #expect(!goAway.reason.isEmpty)
            // Events are taken until nobody can be found to take the shards over.
            var counter = 1
            #expect(
                eventually {
                    counter += 1
                    var next = Event.update(target, counter)
                    next.sequence = Int64(9 + counter)
                    raw.send(.publish(next))
                    return raw.refusal() == .draining
                })
            var ending: ChildProcess.Ending?
            #expect(
                eventually {
                    ending = trial.cluster.nodeEnding()
                    return ending != nil
                })
            #expect(ending == .exited(0))
        }
    }
}
