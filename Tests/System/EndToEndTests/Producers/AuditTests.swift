import CarillonClient
import CarillonLocalCluster
import Codes
import LiveActivity
import Messaging
import Testing
import Wire

extension EndToEnd {
    /// What a reader may do, and what the audit log records of callers and their actions.
    @Suite struct AuditTests {
        @Test(.timeLimit(.minutes(1))) func aReaderSeesTheClusterAndNothingElse() async throws {
            let trial = try Trial()
            defer { trial.end() }
            #expect(try trial.run(["keys", "new", "watch", "--role", "reader"]).status == .success)
            let secret = trial.cluster.directory + "/data/keys/reader/watch.key_secret"
            let own = try Certificate.read(secret, secret: true)
            // A node sees the file within a second.
            var found: RawProducer?
            #expect(
                try eventually(within: 10_000) {
                    let client = try RawProducer(trial, certificate: own)
                    client.send(.hello(Hello(sequence: 1, client: "raw")))
                    guard case .ready(let ready) = client.receive(within: 1000) else { return false }
                    found = client
                    return ready.role == "reader"
                })
            let reader = try #require(found)
            for arguments in [["status", "--node", "n1"], ["metrics"], ["members"], ["shards"]] {
                #expect(try trial.run(arguments + ["--as", "watch"]).status == .success, "\(arguments)")
            }

            let target = Event.target(activity: "match/1")
            let producer = try trial.client()
            _ = try await producer.publish(Event.update(target, 1))
            let requests: [ProducerMessage] = [
                .get(Get(sequence: 2, target: target)), .activity(ActivityQuery(sequence: 2, target: target)),
                .publish(Event.update(target, 2)), .forget(Forget(sequence: 2, target: target)),
                .channel(ChannelRequest(action: .list, app: Trial.app)), .recover(ShardRecovery(shard: nil)),
                .remove(MemberRemoval(node: "n1", acceptsLoss: true)),
            ]
            for request in requests {
                reader.send(request)
                #expect(reader.refusal() == .notAllowed, "\(request)")
            }
            var refused: [JSONValue] = []
            // The log is written by a thread of its own, after the answer may have come.
            _ = eventually(within: 10_000) {
                refused = trial.log.lines("command").filter { $0["who"]?.string == "watch" }
                return refused.count >= requests.count
            }
            #expect(refused.count == requests.count)
            #expect(refused.allSatisfy { $0["result"]?.string == "not-allowed" && $0["from"]?.string == "127.0.0.1" })
            await producer.close()
        }

        /// Follows the steps that Docs/Security.md gives for a stolen producer key.
        @Test(.timeLimit(.minutes(1))) func whatAThiefPublishedIsReplaced() async throws {
            let trial = try Trial()
            defer { trial.end() }
            let scores = try trial.client()
            for (name, end) in [("match/1", EventKind.update), ("match/2", .end)] {
                let target = Event.target(activity: name)
                var theirs = Event.update(target, 1, id: "theirs", event: end)
                theirs.revision = .max
                _ = try await scores.publish(theirs)
                var ours = Event.update(target, 2, id: "ours")
                ours.begin = true
                #expect(try await scores.publish(ours).instance == (end == .end ? 2 : 1))
            }
            await scores.close()
        }

        @Test(.timeLimit(.minutes(1))) func mistakesAndCommandsAreInTheLog() async throws {
            let trial = try Trial()
            defer { trial.end() }
            let stranger = try Certificate.generate(name: "stranger", role: .producer)
            let settings = try trial.cluster.clientSettings()
            let mistakes: [(slug: String, change: (inout ProducerSettings) -> Void)] = [
                ("key-unknown", { $0.certificate = stranger }),
                ("server-key-wrong", { $0.nodes = [.init(settings.nodes[0].endpoint, serverKey: stranger.publicKey)] }),
                ("encryption-differs", { $0 = ProducerSettings(nodes: [.init(settings.nodes[0].endpoint)]) }),
            ]
            for (slug, change) in mistakes {
                let client = try trial.client(admin: false, change)
                // A client without CURVE may leave before its own greeting is out (Docs/Troubleshooting.md).
                let mayBreakOff = slug == "encryption-differs"
                #expect(
                    eventually(within: 5000) {
                        trial.log.lines("connection refused").contains { $0["result"]?.string == slug }
                            || mayBreakOff && !trial.log.lines("handshake aborted").isEmpty
                    }, "\(slug)")
                await client.close(flushMilliseconds: 0)
            }
            let admin = try trial.client(admin: true)
            _ = try await trial.createChannel("match/7", admin)
            #expect(eventually(within: 5000) { !trial.log.lines("command").isEmpty })
            let created = trial.log.lines("command").first
            #expect(created?["who"]?.string == "ops" && created?["what"]?.string == "channel create")
            #expect(created?["about"]?.string == "cricket/channel/match/7" && created?["result"]?.string == "ok")
            #expect(trial.log.lines("session").contains { $0["who"]?.string == "ops" })
            let process = try #require(trial.cluster.nodeProcess)
            let limits = TextFile.read("/proc/\(process)/limits").split(separator: "\n")
            let core = limits.first { $0.hasPrefix("Max core file size") }
            #expect(core?.split(separator: " ")[4...5].allSatisfy { $0 == "0" } == true, "no core dump holds keys")
            let files = try #require(limits.first { $0.hasPrefix("Max open files") }).split(separator: " ")
            #expect(files[3] == files[4], "the limit of descriptors is raised to the hard one")
            await admin.close()
        }
    }
}
