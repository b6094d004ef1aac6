import CarillonClient
import CarillonLocalCluster
import Codes
import LiveActivity
import Loops
import Messaging
import Testing
import Wire

extension EndToEnd {
    /// One producer cannot take what others need, however it tries.
    @Suite struct LimitTests {
        private func setting(_ name: String, _ value: Int) -> [String: String] {
            ["CARILLON_PRODUCER_SCORES_" + name: "\(value)"]
        }

        /// How often `scores` had too much of something.
        private func refused(_ trial: Trial, _ admin: CarillonProducer, _ limit: String) async throws -> Int64 {
            let producers = try await trial.status(admin)["producers"]?.array ?? []
            return producers.first { $0["name"]?.string == "scores" }?["refused"]?[limit]?.integer ?? 0
        }

        private func megabytes(_ trial: Trial) throws -> Int {
            let process = try #require(trial.cluster.nodeProcess)
            let fields = TextFile.read("/proc/\(process)/statm").split(separator: " ")
            return (Int(fields.count > 1 ? fields[1] : "0") ?? 0) * 4096 / 1_048_576
        }

        @Test(.timeLimit(.minutes(1))) func sessionsAreLimitedByNameAndAdminsGetIn() async throws {
            let trial = try Trial(
                setting("CONNECTIONS", 3).merging(["CARILLON_LIMITS_PRODUCERS": "3"]) { $1 })
            defer { trial.end() }
            let producers = try (0..<3).map { _ in try RawProducer(trial) }
            #expect(producers.allSatisfy { $0.open() != nil })
            let late = try RawProducer(trial)
            late.send(.hello(Hello(sequence: 1, client: "late")))
            #expect(late.refusal() == .producerLimit)
            let admin = try trial.client(admin: true)
            #expect(try await refused(trial, admin, "connections") > 0, "the table is full, and the admin is in")
            await admin.close()
            producers[0].close()
            #expect(
                eventually {
                    late.send(.hello(Hello(sequence: 2, client: "late")))
                    guard case .ready = late.receive() else { return false }
                    return true
                })
        }

        @Test(.timeLimit(.minutes(1))) func connectionsAMinuteAreLimited() async throws {
            let trial = try Trial(setting("CONNECTIONS", 4).merging(setting("CONNECTIONS_PER_MINUTE", 1)) { $1 })
            defer { trial.end() }
            for _ in 0..<4 { #expect(try RawProducer(trial).open() != nil) }
            let fifth = try RawProducer(trial)
            fifth.send(.hello(Hello(sequence: 1, client: "fifth")))
            #expect(fifth.receive(within: 500) == nil)
            let admin = try trial.client(admin: true)
            #expect(try await refused(trial, admin, "connections_per_minute") > 0)
            await admin.close()
        }

        @Test(.timeLimit(.minutes(1))) func requestsASecondAndKeysAreLimited() async throws {
            let trial = try Trial(setting("REQUESTS_PER_SECOND", 20).merging(setting("NAMES", 2)) { $1 })
            defer { trial.end() }
            let raw = try RawProducer(trial)
            #expect(raw.open() != nil)
            var codes: [Code?] = []
            for number in 1...3 {
                var event = Event.update(Event.target(activity: "match/\(number)"), number)
                event.sequence = Int64(number)
                raw.send(.publish(event))
                if case .nack(let nack) = raw.receive() { codes.append(nack.known) } else { codes.append(nil) }
            }
            #expect(codes == [nil, nil, .producerLimit])
            for number in 1...200 { raw.send(.ping(sequence: Int64(number))) }
            let responses = (1...200).map { _ in raw.receive() }
            let refusals = responses.filter {
                if case .nack(let nack) = $0 { nack.known == .producerLimit } else { false }
            }
            #expect(refusals.count > 50 && refusals.count < 200)
        }

        @Test(.timeLimit(.minutes(1))) func aMessageWithoutEndIsCut() async throws {
            let trial = try Trial(setting("WAITING_BYTES", 1 << 20))
            defer { trial.end() }
            let (raw, admin) = (try RawProducer(trial), try trial.client(admin: true))
            #expect(raw.open() != nil)
            try await admin.ping()
            let before = try megabytes(trial)
            raw.send(frames: [[UInt8]](repeating: [UInt8](repeating: 7, count: 65_000), count: 4000))
            #expect(try await eventually { try await refused(trial, admin, "waiting_bytes") > 0 })
            #expect(try megabytes(trial) - before < 150, "of 260")
            await admin.close()
        }

        /// libzmq reads nothing of a second connection with an identity, and never gives back what came over it.
        @Test(.timeLimit(.minutes(1))) func whatCannotBeReadIsCutAndItsNameHasToWait() async throws {
            let trial = try Trial()
            defer { trial.end() }
            let admin = try trial.client(admin: true)
            let first = try RawProducer(trial, identity: Array("twin".utf8))
            #expect(first.open() != nil)
            let second = try RawProducer(trial, identity: Array("twin".utf8))
            for _ in 0..<400 { second.send(frames: [[UInt8](repeating: 7, count: 60_000)]) }
            #expect(try await eventually { try await refused(trial, admin, "hostile") > 0 })
            let late = try RawProducer(trial)
            late.send(.hello(Hello(sequence: 1, client: "late")))
            #expect(late.receive(within: 500) == nil)
            first.send(.ping(sequence: 2))
            guard case .pong = first.receive() else {
                Issue.record("the first connection is gone")
                return
            }
            await admin.close()
        }

        /// Each connection sends too little to be cut, and libzmq still keeps all of it.
        @Test(.timeLimit(.minutes(2))) func manySmallDoubledIdentitiesShutTheKeyOut() async throws {
            let trial = try Trial(setting("CONNECTIONS_PER_MINUTE", 100_000))
            defer { trial.end() }
            let admin = try trial.client(admin: true)
            let first = try RawProducer(trial, identity: Array("twin".utf8))
            #expect(first.open() != nil)
            #expect(
                try await eventually(within: 90_000) {
                    let twins = try (0..<8).map { _ in try RawProducer(trial, identity: Array("twin".utf8)) }
                    for twin in twins { twin.send(.ping(sequence: 1)) }
                    for twin in twins { _ = twin.receive(within: 20) }
                    return try await refused(trial, admin, "hostile") > 0
                })
            #expect(try RawProducer(trial, admin: true).open() != nil)
            await admin.close()
        }

        @Test(.timeLimit(.minutes(1))) func aWithdrawnCertificateLosesItsConnections() async throws {
            let trial = try Trial()
            defer { trial.end() }
            let (raw, admin) = (try RawProducer(trial), try trial.client(admin: true))
            #expect(raw.open() != nil)
            try await admin.ping()
            TextFile.remove(trial.cluster.directory + "/data/keys/producer/scores.key")
            #expect(
                try await eventually {
                    try await trial.status(admin)["stages"]?["ingest"]?["connections_cut"]?.integer ?? 0 > 0
                })
            await admin.close()
        }
    }
}
