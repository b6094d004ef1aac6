import CarillonConfiguration
import CarillonTerminal
import Codes
import Testing

@testable import carillon

/// What `carillon init` makes of what somebody says.
@Suite struct InitTests {
    private func cluster(_ arguments: [String]) throws -> NewCluster {
        guard case .run(let invocation) = try Grammar.carillon.parse(["init"] + arguments, environment: [:]).get()
        else { throw Fault(.internalTrouble) }
        return try Wishes(invocation).cluster()
    }

    private func settings(_ cluster: NewCluster) throws -> Settings {
        try Settings.parse(Array(cluster.configuration.utf8), file: "cluster.toml", environment: [:]).get().settings
    }

    @Test func nothingAtAllMeansTheSimulator() throws {
        let settings = try settings(try cluster([]))
        #expect(settings.apps.map(\.name) == ["cricket"] && settings.apps[0].environment == .simulator)
        #expect(settings.simulator.startsWithNode && settings.simulator.followers == 1)
        #expect(settings.producers[0].makesChannels && settings.isClusterOfOne)
    }

    @Test func thePhoneListenerIsOptIn() throws {
        let plain = try settings(try cluster([]))
        #expect(plain.nodes[0].phones.isEmpty && plain.apps[0].phoneKeys.isEmpty)
        let made = try cluster(["--phones"])
        let settings = try settings(made)
        #expect(settings.nodes[0].phones == "tcp://127.0.0.1:7771" && settings.apps[0].identifyCards)
        #expect(settings.apps[0].phoneKeys.count == 1)
        #expect(made.next(in: "here", option: "").contains("here/data/phone-secret"))
    }

    @Test func androidIsOnWithTheSimulatorAndOneLineAwayWithApple() throws {
        #expect(try settings(try cluster([])).apps[0].fcmKeyFile == "data/simulator/service-account.json")
        let made = try cluster(["--bundle-id", "a.b", "--team-id", "ABCDE12345", "--key-file", "AuthKey_ABC123DEFG.p8"])
        #expect(try !settings(made).apps[0].sendsToAndroid)
        let text: [UInt8] = Array(made.configuration.replacing("# fcm_key_file", with: "fcm_key_file").utf8)
        let changed: Settings = try Settings.parse(text, file: "cluster.toml", environment: [:]).get().settings
        #expect(changed.apps[0].fcmKeyFile == "data/keys/service-account.json")
    }

    @Test func apple() throws {
        let made = try cluster([
            "--bundle-id", "com.example.Ride-2", "--team-id", "ABCDE12345", "--key-file", "keys/AuthKey_ABC123DEFG.p8",
        ])
        let settings = try settings(made)
        let app = settings.apps[0]
        #expect(app.name == "ride-2" && app.environment == .sandbox && app.keyID == "ABC123DEFG")
        #expect(app.keyFile == "data/keys/AuthKey_ABC123DEFG.p8" && !settings.simulator.startsWithNode)
        #expect(!made.next(in: ".", option: "").contains("simulated phone"))
    }

    @Test(arguments: [
        (["--team-id", "ABCDE12345"], "--bundle-id"), (["--environment", "production"], "--bundle-id"),
        (["--bundle-id", "a.b", "--team-id", "ABCDE12345"], "--key-file"),
        (["--bundle-id", "a.b", "--key-file", "AuthKey_A.p8"], "--team-id"),
        (["--bundle-id", "a.b", "--key-file", "key.p8", "--team-id", "A"], "--key-id"),
        (["--key-file", "key.p8", "--environment", "simulator"], "--environment"),
    ])
    func whatIsMissingIsNamed(arguments: [String], place: String) {
        #expect(throws: Fault.self) { _ = try cluster(arguments) }
        do { _ = try cluster(arguments) } catch { #expect((error as? Fault)?.place == place) }
    }

    @Test(arguments: [("com.example.Wash_ing", "washing"), ("com.example.7up", "app"), ("x.Ünder", "nder")])
    func anAppHasAPlainName(bundleID: String, name: String) {
        #expect(NewCluster.appName(ofBundle: bundleID) == name)
    }
}
