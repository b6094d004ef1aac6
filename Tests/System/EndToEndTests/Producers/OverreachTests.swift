import CarillonClient
import CarillonLocalCluster
import Codes
import LiveActivity
import Messaging
import Testing
import Wire

extension EndToEnd {
    /// Attempts to get more than a key, or the lack of one, is good for.
    @Suite struct OverreachTests {
        /// Sends a request; returns the code of its refusal, or `ok`. A node that has just started may ask for a retry.
        private func result(_ raw: RawProducer, _ request: ProducerMessage) -> String {
            var word = "no answer"
            _ = eventually(within: 20_000) {
                raw.send(request)
                guard let response = raw.receive() else { return true }
                word = "ok"
                guard case .nack(let nack) = response else { return true }
                word = nack.slug
                return nack.known != .shardMoves
            }
            return word
        }

        private func token(_ number: Int) throws -> PushToken {
            try #require(PushToken(String(repeating: "a\(number)", count: 32)))
        }

        private func startToken(_ number: Int, of user: String) throws -> Registration {
            Registration(
                sequence: 2, app: Trial.app, startToken: try token(number), attributesType: "Score", user: user,
                device: "phone")
        }

        @Test(.timeLimit(.minutes(1))) func aProducersFileThatSaysAdminLetsNobodyIn() throws {
            let trial = try Trial(startsNode: false)
            defer { trial.end() }
            let partner = try Certificate.generate(name: "partner", role: .admin)
            try partner.write(directory: trial.cluster.directory + "/data/keys/producer")
            try trial.cluster.startNode()
            let raw = try RawProducer(trial, certificate: partner)
            raw.send(.hello(Hello(sequence: 1, client: "partner")))
            let isLogged = eventually(within: 20_000) {
                trial.log.lines("connection refused").contains { $0["result"]?.string == "certificate-misplaced" }
            }
            #expect(isLogged && TextFile.read(trial.log.path).contains("producer/partner.key"))
            #expect(raw.receive(within: 0) == nil)
        }

        @Test(.timeLimit(.minutes(1))) func anInsecureNodeDoesNotStartOnEveryInterface() throws {
            let trial = try Trial(insecure: true, startsNode: false)
            defer { trial.end() }
            let name = "CARILLON_NODE_N1_PRODUCERS="
            let others: [String] = trial.cluster.variables.filter { !$0.hasPrefix(name) }
            let run = try CommandRun(
                ["node", "--name", "n1", "--config", trial.cluster.configuration], directory: trial.cluster.directory,
                environment: others + [name + "tcp://*:7701"])
            #expect(run.status == .config && run.errors.contains("insecure_for_everyone"), "\(run.errors)")
        }

        @Test(.timeLimit(.minutes(1))) func theDevicesOfOtherUsersAreOutOfReach() throws {
            let trial = try Trial(["CARILLON_PRODUCER_SCORES_DEVICES": "fan-"])
            defer { trial.end() }
            let (admin, raw) = (try RawProducer(trial, admin: true), try RawProducer(trial))
            #expect(admin.open() != nil && raw.open() != nil)
            let (hers, replaced) = (try startToken(1, of: "alice"), try startToken(2, of: "alice"))
            let (moved, own) = (try startToken(1, of: "fan-1"), try startToken(2, of: "fan-1"))
            #expect(result(admin, .register(hers)) == "ok")
            let attempts: [ProducerMessage] = [
                .register(replaced), .batch(Batch(sequence: 3, items: [.register(replaced)])), .unregister(hers),
                .register(moved),
            ]
            for attempt in attempts { #expect(result(raw, attempt) == "not-allowed", "\(attempt)") }
            #expect(result(raw, .register(own)) == "ok")
        }

        @Test(.timeLimit(.minutes(1))) func oneProducerDoesNotTakeAllDeviceTokens() throws {
            let trial = try Trial([
                "CARILLON_PRODUCER_SCORES_DEVICES": "fan-", "CARILLON_PRODUCER_SCORES_DEVICE_TOKENS": "1",
            ])
            defer { trial.end() }
            let (admin, raw) = (try RawProducer(trial, admin: true), try RawProducer(trial))
            #expect(admin.open() != nil && raw.open() != nil)
            let (first, second) = (try startToken(1, of: "fan-1"), try startToken(2, of: "fan-2"))
            #expect(result(raw, .register(first)) == "ok")
            #expect(result(raw, .register(second)) == "producer-limit")
            #expect(result(admin, .register(second)) == "ok")
        }
    }
}
