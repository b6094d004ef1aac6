import CLinux
import CarillonClient
import CarillonLocalCluster
import Codes
import LiveActivity
import Messaging
import Testing
import Wire

extension EndToEnd {
    /// Keys and rights change while a producer publishes, and the node is never started again.
    @Suite struct KeyChangeTests {
        private func isLogged(_ text: String, in path: String) async -> Bool { TextFile.read(path).contains(text) }

        private func refusal(_ client: CarillonProducer, _ counter: Int, _ name: String = "match/1") async -> Code? {
            do throws(Refusal) {
                _ = try await client.publish(Event.update(Event.target(activity: name), counter))
                return nil
            } catch { return error.fault.code }
        }

        @Test(.timeLimit(.minutes(1))) func aProducerGetsAnotherKeyWhileItPublishes() async throws {
            let trial = try Trial()
            defer { trial.end() }
            let old = try trial.cluster.clientSettings().certificate
            let former = try trial.client()
            #expect(await refusal(former, 1) == nil)
            let begun = try trial.run(["keys", "rotate", "scores", "-o", "json"])
            #expect(begun.status == .success, "\(begun.errors)")
            #expect(begun.json?["nodes"]?[0]?["lets_in"]?.bool == true, "\(begun.output)")
            #expect(begun.json?["nodes"]?[0]?["former_connections"]?.integer == 1)
            #expect(try trial.run(["keys", "rotate", "scores", "--finish"]).status == .temporary, "it is in use")

            let secret = try #require(begun.json?["secret_file"]?.string)
            let next = try trial.client { $0.certificate = try? Certificate.read(secret, secret: true) }
            #expect(await refusal(next, 2) == nil)
            #expect(await refusal(former, 3) == nil)
            await former.close()
            let isFinished = try eventually {
                try trial.run(["keys", "rotate", "scores", "--finish"]).status == .success
            }
            #expect(isFinished)
            #expect(await refusal(next, 4) == nil, "its connection stays")
            #expect(try trial.run(["keys", "rotate", "scores", "--finish"]).status == .success, "said again")
            let late = try trial.client { $0.certificate = old }
            #expect(await eventually { await refusal(late, 5) == .refusedConnection })
            await late.close(flushMilliseconds: 0)
            await next.close()
        }

        /// libzmq has connected it, and it has had nothing to say since.
        @Test(.timeLimit(.minutes(1))) func aKeyIsInUseAlsoWhenItsOwnerIsSilent() throws {
            let trial = try Trial()
            defer { trial.end() }
            func former() throws -> Int64? {
                try trial.run(["keys", "rotate", "scores", "-o", "json"]).json?["nodes"]?[0]?["former_connections"]?
                    .integer
            }
            let silent = try RawProducer(trial)
            #expect(try eventually { try former() == 1 })
            #expect(try trial.run(["keys", "rotate", "scores", "--finish"]).status == .temporary)
            #expect(silent.open() != nil, "it is still there")
            silent.close()
            #expect(try eventually { try former() == 0 })
        }

        @Test(.timeLimit(.minutes(1))) func commandsAskTheOthersWhenANodesKeyIsWithdrawn() throws {
            let trial = try Trial()
            defer { trial.end() }
            let path = trial.cluster.configuration
            let list = ["channel", "list", "--app", Trial.app]
            #expect(try eventually { try trial.run(list).status == .success }, "the node has read the file as it was")
            let withdrawn = """

                [node.gone]
                producers = "tcp://127.0.0.1:1"
                control = "tcp://127.0.0.1:2"
                data = "tcp://127.0.0.1:3"

                """
            try TextFile.write(TextFile.read(path) + withdrawn, to: path)
            let listed = try trial.run(list)
            #expect(listed.status == .success, "\(listed.errors)")
        }

        @Test(.timeLimit(.minutes(1))) func rightsCountAfterAReloadAndAWrongFileChangesNothing() async throws {
            let trial = try Trial()
            defer { trial.end() }
            let path = trial.cluster.configuration
            let good = TextFile.read(path)
            let late = try Certificate.generate(name: "late", role: .producer)
            try late.write(directory: trial.cluster.directory + "/data/keys/producer")
            let client = try trial.client { $0.certificate = late }
            #expect(await eventually { await refusal(client, 1) == .notAllowed }, "it is let in and may do nothing")

            #expect(try trial.run(["reload", "--as", "late"]).errors.contains("no section [producer.late]"))

            let rights = "\n[producer.late]\napps = [\"cricket\"]\nprefixes = [\"match/\"]\n"
            try TextFile.write(good + rights, to: path)
            let taken = try trial.run(["reload", "-o", "json"])
            #expect(taken.status == .success, "\(taken.errors)")
            #expect(taken.json?[0]?["changed"]?[0]?.string == "producer.late", "\(taken.output)")
            #expect(await refusal(client, 2) == nil)
            #expect(await refusal(client, 3, "order/1") == .notAllowed)

            try TextFile.write(good + rights.replacing("cricket", with: "criket"), to: path)
            kill(try #require(trial.cluster.node(LocalCluster.node).processID), SIGHUP)
            let admin = try trial.client(admin: true)
            let isTold = try await eventually {
                try await trial.status(admin)["configuration"]?["errors"]?[0]?["slug"]?.string == "dangling-name"
            }
            #expect(isTold)
            _ = try await admin.reload(isTrial: true)
            for mark in [#""from":"SIGHUP""#, #""about":"check""#] {
                #expect(await eventually { await isLogged(mark, in: trial.cluster.nodeLog) }, "the audit log has it")
            }
            #expect(await refusal(client, 4) == nil, "the rights before hold")
            await admin.close()
            await client.close()
        }
    }
}
