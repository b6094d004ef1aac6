import CarillonConfiguration
import Codes
import Testing

@testable import carillon

/// Variables are named without `CARILLON_`.
@Suite struct ContainerPlanTests {
    private let google: [String: String] = ["APP_CRICKET_FCM_KEY": "{}"]
    private let apple: [String: String] = [
        "APP_CRICKET_KEY": "key", "APP_CRICKET_BUNDLE_ID": "a.b-2\"é", "APP_CRICKET_TEAM_ID": "T",
        "APP_CRICKET_KEY_ID": "K",
    ]
    private let simulated: AppSettings

    init() throws {
        let text: [UInt8] = Array(NewCluster().configuration.utf8)
        simulated = try Settings.parse(text, file: "c.toml", environment: [:]).get().settings.apps[0]
    }

    private func plan(_ given: [String: String], over apps: [AppSettings] = []) throws -> NewCluster? {
        let variables = Dictionary(uniqueKeysWithValues: given.map { ("CARILLON_" + $0, $1) })
        return try ContainerPlan(ContainerVariables(variables)).cluster(replacing: apps)
    }

    private func refused(_ given: [String: String], over apps: [AppSettings] = []) -> String? {
        let fault: Fault? = #expect(throws: Fault.self) { try plan(given, over: apps) }
        return fault?.place.replacing("environment variable CARILLON_", with: "")
    }

    @Test func anEmptyVolumeGetsTheSimulator() throws {
        let cluster = try #require(try plan(["APP": "my-shop_2", "APP_MY_SHOP_2_BUNDLE_ID": "a.b"]))
        #expect(cluster.app == "my-shop_2" && cluster.environment == .simulator && !cluster.isAndroidOnly)
    }

    @Test func theSimulatorGivesWayToARealKey() throws {
        let cluster = try #require(try plan(apple, over: [simulated]))
        #expect(cluster.environment == .sandbox)
        #expect([cluster.bundleID, cluster.teamID, cluster.keyID] == ["a.b-2", "T", "K"])
        #expect(try plan(google, over: [simulated])?.isAndroidOnly == true)
    }

    @Test func otherVolumesKeepTheirApps() throws {
        var (ios, android) = (simulated, simulated)
        (ios.environment, android.fcmToGoogle) = (.production, true)
        #expect(try plan(["APP_OTHER_KEY": "key"], over: [simulated]) == nil)
        #expect(try plan(apple, over: [ios]) == nil)
        #expect(try plan(apple, over: [simulated, simulated]) == nil)
        #expect(try plan(google, over: [android]) == nil)
    }

    @Test func aWrongOrMissingVariableIsNamed() {
        for name in apple.keys where name.hasSuffix("_ID") { #expect(refused(apple.filter { $0.key != name }) == name) }
        for name in ["Shop", "café", "a.b"] { #expect(refused(["APP": name]) == "APP") }
        #expect(refused(["APP": "shop"], over: [simulated]) == "APP")
        #expect(refused(["APP_SHOP_KEY": "key"]) == "APP_SHOP_KEY")
        #expect(refused(["APP_CRICKET_ENVIRONMENT": "production"]) == "APP_CRICKET_ENVIRONMENT")
    }

    @Test func listenersOpenUnlessTheFileHasDecided() {
        let closed: String = "\nhttp = \"tcp://127.0.0.1:7781\""
        let open: String = "\nhttp_unencrypted_for_everyone = true\nhttp = \"tcp://*:7781\""
        #expect(ContainerPlan.openingListeners(in: closed) == open)
        let decided: String = closed + "\nhttp_unencrypted_for_everyone = false"
        #expect(ContainerPlan.openingListeners(in: decided) == decided)
    }
}
