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
    /// Three nodes with two sending threads each, under a cluster ceiling.
    @Suite(.enabled(if: ClientProgram.isExpected("curl"), "curl is not installed")) final class BudgetTests {
        private let cluster: LocalCluster

        init() throws {
            var options = LocalCluster.Options(program: try Binary.path())
            options.schemas = Trial.schema
            options.variables = [
                "CARILLON_BUDGET_APP_CLUSTER_PER_SECOND": "100", "CARILLON_BUDGET_APP_BURST": "10",
                "CARILLON_BUDGET_APP_PRIORITY_10_PER_HOUR": "1", "CARILLON_DELIVERY_LOOPS": "2",
            ]
            cluster = try LocalCluster(options)
        }

        @Test(.timeLimit(.minutes(2))) func theCeilingHoldsAndIsReported() async throws {
            defer {
                cluster.stop()
                cluster.remove()
            }
            let control = try cluster.startSimulator()
            try cluster.startNodes()
            try #require(try run("status", "--watch", "--exit-when-healthy").status == .success)
            let client = try CarillonProducer(try cluster.clientSettings(admin: true))
            let match = try await activity("match/0", tokens: 600, client, control)
            var others: [Target] = []
            for number in 1...8 { others.append(try await activity("match/\(number)", tokens: 150, client, control)) }

            _ = try await client.publish(Event.update(match, 1))
            try expectRate(100, "one busy node", control)
            for target in others { _ = try await client.publish(Event.update(target, 1)) }
            try expectRate(100, "nine activities", control)
            try expectReports()
            try await expectDemotion(try await activity("order/1", tokens: 1, client, control), client)

            let file = TextFile.read(cluster.configuration)
            let raised = file.replacing("\n[app.cricket]", with: "\n[app.cricket]\ncluster_per_second = 200")
            try TextFile.write(raised, to: cluster.configuration)
            #expect(try run("reload").status == .success)
            for target in others { _ = try await client.publish(Event.update(target, 2)) }
            try expectRate(200, "after a reload", control)
            await client.close()
        }

        private func activity(
            _ name: String, tokens: Int, _ client: CarillonProducer, _ control: SimulatorControl
        ) async throws -> Target {
            let target = Event.target(activity: name)
            let added = try control.addDevices(tokens, app: Trial.bundle, .activityTokens(), schema: "Score")
            try await withThrowingTaskGroup(of: Void.self) { group in
                for (index, token) in added.tokens.compactMap({ PushToken($0) }).enumerated() {
                    // A request's time limit also runs while it waits behind the others.
                    if index >= 32 { try await group.next() }
                    group.addTask { _ = try await client.register(Registration(target: target, token: token)) }
                }
                try await group.waitForAll()
            }
            return target
        }

        /// Times two seconds' worth of requests at APNs. The lower bound is loose, for busy test machines.
        private func expectRate(_ ceiling: Int64, _ label: String, _ control: SimulatorControl) throws {
            func requests() throws -> Int64 { Int64(try control.state().counter("requests")) }
            let before = try requests()
            try #require(try eventually(pause: 50) { try requests() >= before + ceiling / 2 })
            let (start, first) = (Clock.bootMilliseconds(), try requests())
            try #require(try eventually(pause: 50) { try requests() >= first + 2 * ceiling })
            let (count, milliseconds) = (try requests() - first, Clock.bootMilliseconds() - start)
            print("ceiling \(ceiling)/s, \(label): \(count * 1000 / milliseconds)/s")
            #expect(count <= ceiling * milliseconds * 11 / 10_000 + 10, "\(label)")
            #expect(count * 1000 / milliseconds > ceiling * 6 / 10, "\(label)")
        }

        private func expectReports() throws {
            let created = try run("keys", "new", "--role", "admin", "--http", "ops", "-o", "json")
            let token = try #require(created.json?["token"]?.string)
            let address = cluster.node("n2").http.replacing("tcp://", with: "http://") + "/v1/budget"
            let response = try ClientProgram("curl").run(
                ["--silent", "-H", "Authorization: Bearer \(token)", address], directory: cluster.directory)
            let body = Array(response.output.utf8)
            for report in [try JSONValue(parsing: body.span), try run("budget", "-o", "json").json] {
                let app = try #require(report?["apps"]?[0])
                #expect(app["cluster_per_second"]?.integer == 100 && app["nodes"]?.array?.count == 3)
                #expect(app["used_per_second"]?.integer ?? 0 > 0 && app["waiting_requests"]?.integer ?? 0 > 0)
            }
            let table = try run("budget").output
            print(table)
            #expect(table.split(separator: "\n").count { $0.contains(" share ") } == 3)
        }

        private func expectDemotion(_ target: Target, _ client: CarillonProducer) async throws {
            var receipts = client.receipts.makeAsyncIterator()
            for counter in 1...2 {
                var event = Event.update(target, counter, id: "urgent\(counter)")
                (event.priority, event.receipts) = (10, true)
                _ = try await client.publish(event)
                var receipt: EventReport?
                while receipt == nil, let batch = await receipts.next() { receipt = batch.first { $0.id == event.id } }
                #expect(receipt?.isDemoted == (counter == 2))
            }
            #expect(try await client.status(target, id: Event.id("urgent2")).isDemoted)
        }

        private func run(_ arguments: String...) throws -> CommandRun {
            try CommandRun(
                arguments + ["--config", cluster.configuration], directory: cluster.directory,
                environment: cluster.variables)
        }
    }
}
