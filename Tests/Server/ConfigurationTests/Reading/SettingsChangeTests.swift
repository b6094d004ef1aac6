import Foundation
import Testing

@testable import CarillonConfiguration

/// What a running node takes of a file that was read again.
@Suite struct SettingsChangeTests {
    private let producer = "[producer.scores]\napps = [\"cricket\"]\nprefixes = [\"match/\"]\n"

    private func change(_ old: String, _ new: String, node: String = "n1") throws -> SettingsChange {
        SettingsChange(from: try load(old).settings, to: try load(new).settings, node: node)
    }

    @Test func theSameFileChangesNothing() throws {
        let change = try change(base + producer, base + producer)
        #expect(change.changed.isEmpty && change.waiting.isEmpty)
        #expect(change.settings == (try load(base + producer).settings))
    }

    @Test func rightsCountAtOnce() throws {
        let more = producer.replacing("match/", with: "") + "names = 7\n"
        let late = "[producer.late]\napps = [\"*\"]\nprefixes = [\"\"]\n[admin.ops]\napps = [\"cricket\"]\n"
        let change = try change(base + producer, base + more + late)
        #expect(
            change.changed == ["producer.late", "producer.scores.prefixes", "producer.scores.names", "admin.ops"])
        #expect(change.waiting.isEmpty)
        #expect(change.settings.producers.map(\.name) == ["late", "scores"])
        #expect(change.settings.admins.first?.apps == ["cricket"])
    }

    @Test func keyAndTopicOfAnAppCountAtOnce() throws {
        let new = base.replacing("key.p8", with: "new.p8").replacing("SIMKEY0001", with: "SIMKEY0002")
            .replacing("com.example.cricket", with: "com.example.tennis")
        let change = try change(base, new)
        #expect(change.changed == ["app.cricket.bundle_id", "app.cricket.key_id", "app.cricket.key_file"])
        #expect(change.waiting.isEmpty)
        let app = change.settings.apps[0]
        #expect(app.keyFile == "new.p8" && app.keyID == "SIMKEY0002" && app.bundleID == "com.example.tennis")
    }

    @Test func aNewAppComesLastAndARemovedOneWaits() throws {
        let change = try change(base, base.replacing("[app.cricket]", with: "[app.chess]"))
        #expect(change.changed == ["app.chess"] && change.waiting == ["app.cricket"])
        #expect(change.settings.apps.map(\.name) == ["cricket", "chess"], "an app's place is its number everywhere")
    }

    @Test func aTopicForAnotherEnvironmentWaitsWithIt() throws {
        let old = try load(base).settings
        var new = old
        new.apps[0].environment = .production
        new.apps[0].bundleID = "com.example.tennis"
        let change = SettingsChange(from: old, to: new, node: "n1")
        #expect(change.settings == old)
        #expect(change.waiting == ["app.cricket.bundle_id", "app.cricket.environment"])
    }

    @Test func credentialsForAnotherEnvironmentWaitWithIt() throws {
        let old = try load(base).settings
        var new = old
        new.apps[0].environment = .production
        (new.apps[0].teamID, new.apps[0].keyID, new.apps[0].keyFile) = ("REALTEAM01", "REALKEY001", "real.p8")
        let change = SettingsChange(from: old, to: new, node: "n1")
        #expect(change.settings == old && change.changed.isEmpty && change.moving == new.apps)
        #expect(change.waiting == ["environment", "team_id", "key_id", "key_file"].map { "app.cricket." + $0 })
    }

    @Test func whatThreadsSocketsAndDisksWereMadeWithWaits() throws {
        let change = try change(base, base + "[delivery]\nloops = 2\n[budget.app]\nreserve_percent = 50\n")
        #expect(change.changed.isEmpty)
        #expect(change.waiting == ["delivery.loops", "budget.app.reserve_percent"])
        #expect(change.settings.delivery.loops == 1)
    }

    @Test func theClusterCeilingAppliesAtOnce() throws {
        let change = try change(base, base + "[budget.app]\ncluster_per_second = 50\n")
        #expect(change.changed == ["budget.app.cluster_per_second"] && change.waiting.isEmpty)
        #expect(change.settings.clusterPerSecond(of: change.settings.apps[0]) == 50)
    }

    /// Nodes tell each other where they are.
    @Test func otherNodesCountOnlyWhereTheyVote() throws {
        let text = Settings.defaultFile(nodes: 3)
        let moved = text.replacing("tcp://127.0.0.1:7702", with: "tcp://127.0.0.1:7709")
        #expect(try change(text, moved).waiting.isEmpty)
        #expect(try change(text, moved, node: "n2").waiting == ["node.n2.producers"])
        let fewer = text.replacing("\"n1\", \"n2\", \"n3\"", with: "\"n1\"")
        #expect(try change(text, fewer).waiting == ["cluster.voters"])
    }

    /// The same path, and something else behind it.
    @Test func filesThatOnlyAStartReadsAreNamed() throws {
        let directory = FileManager.default.temporaryDirectory.appendingPathComponent("start-\(UUID())")
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: directory) }
        let path = directory.appendingPathComponent("ca.pem").path
        let settings = try load(base + "[environment.simulator]\nca_file = \"\(path)\"\n").settings
        try "one".write(toFile: path, atomically: true, encoding: .utf8)
        let files = StartFiles(settings, node: "n1")
        var keyed = settings
        keyed.apps[0].keyFile = path
        let appFiles = StartFiles(appsOf: keyed)
        #expect(files.changed().isEmpty && appFiles.changed().isEmpty)
        try "two".write(toFile: path, atomically: true, encoding: .utf8)
        #expect(appFiles.changed() == ["app.\(keyed.apps[0].name).key_file"])
        #expect(files.changed() == ["environment.simulator.ca_file"])
    }
}
