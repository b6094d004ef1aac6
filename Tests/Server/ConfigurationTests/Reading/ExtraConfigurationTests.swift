import Codes
import Testing

@testable import CarillonConfiguration

/// Sections from `CARILLON_EXTRA_CONFIG`.
struct ExtraConfigurationTests {
    private let extra: String = "CARILLON_EXTRA_CONFIG"
    private let rides: String = "[producer.rides]\napps = [\"*\"]\nprefixes = [\"ride/\"]\n"

    @Test(arguments: [
        "[reader.wall]", "'[reader.wall]'", "W3JlYWRlci53\nYWxsXQ==", "config_version = 1\r\n[reader.wall]",
    ])
    func itAddsSections(text: String) throws {
        let loaded: LoadedSettings = try load(base + "[reader.eyes]", [extra: text])
        #expect(loaded.settings.readers.map(\.name) == ["eyes", "wall"] && loaded.warnings.isEmpty)
    }

    @Test func itOverridesTheFileAndVariablesOverrideIt() throws {
        let text: String = "[producer.rides]\nprefixes = ['a']\nstarts = ['b']"
        let loaded: LoadedSettings = try load(base + rides, [extra: text, "CARILLON_PRODUCER_RIDES_STARTS": "c"])
        #expect(loaded.settings.producers.map { $0.apps + $0.prefixes + $0.starts } == [["*", "a", "c"]])
    }

    @Test func mistakesAreReportedWhereTheyAre() {
        let places: [String: String] = [
            "[reader.wall]\npayloads = 3": ":2:12", "\n[cluster]\ninsecure = true": ":2:2", "/etc/extra.toml": "",
        ]
        for (text, place) in places {
            #expect(faults(base, [extra: text]).map(\.place) == ["environment variable \(extra)\(place)"])
        }
        #expect(faults(base, [extra + "_FILE": "/nonexistent"]).map(\.code) == [.inputUnreadable])
        #expect(faults(base, [extra: rides, extra + "_FILE": "x"]).map(\.code) == [.conflictingSettings])
    }

    @Test func removingACredentialsSectionNeedsARestart() throws {
        let name: String = "CARILLON_READER_WALL_TOKEN"
        let old: Settings = try load(base, [extra: "[reader.wall]", name: "x"]).settings
        let new: Settings = try load(base, [name: "x"]).settings
        let change = SettingsChange(from: old, to: new, node: "n1")
        #expect(change.waiting == [name])
        #expect(SettingsChange(from: change.settings, to: old, node: "n1").waiting.isEmpty)
    }

    @Test func aBrokenOneStillLetsCommandsFindTheNodes() {
        let problems: SettingsProblems? = #expect(throws: SettingsProblems.self) { try load(base, [extra: "["]) }
        #expect(problems?.readable?.nodes.count == 1)
    }

    @Test func credentialsOfTheFilesSectionsStayWithoutEffect() throws {
        var variables: [String: String] = [
            "CARILLON_PRODUCER_RIDES_TOKEN": "x", "CARILLON_APP_CRICKET_PHONE_SECRET": "y",
        ]
        let ignored: LoadedSettings = try load(base + rides, variables)
        #expect(try ignored.settings == load(base + rides).settings)
        #expect(ignored.warnings.map(\.code) == [.unknownVariable, .unknownVariable])
        #expect(ignored.warnings[1].detail.hasSuffix("section in CARILLON_EXTRA_CONFIG"))
        variables[extra] = rides + "[app.cricket]"
        let settings: Settings = try load(base, variables).settings
        #expect(settings.furtherSecrets.map(\.kind) == [.producerToken, .phoneSecret])
        #expect(settings.apps[0].phoneKeys == ["HS256=data/further/app.cricket.phone_secret"])
    }
}
