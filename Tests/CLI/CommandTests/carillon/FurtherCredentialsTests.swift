import CarillonConfiguration
import Codes
import Testing

@testable import carillon

/// A container's variables and files for the sections of the extra configuration.
struct FurtherCredentialsTests {
    private let folder: ScratchFolder
    private let token: String = "9f2c41d7e08b6a35c7d19e4f20b8a6c35d71e90b"
    private let extra: String = "[producer.rides]\napps = ['*']\nprefixes = ['']\n[reader.wall]\n[producer.server]"

    init() throws { folder = try ScratchFolder() }

    private func start(_ given: [String: String]) throws {
        let variables: [String: String] = given.merging(["CARILLON_EXTRA_CONFIG": extra]) { $1 }
        let place = InitPlace(configuration: folder.path + "/cluster.toml")
        let settings: Settings = try Settings.parse(
            Array(NewCluster().configuration.utf8), file: place.configuration, environment: variables
        ).get().settings
        let further = try FurtherCredentials(settings, ContainerVariables(variables))
        try further.revokeFormer(in: place)
        _ = try VolumeCredentials(place, settings.keys).update(given: further.given, secret: nil, hasNewKeys: false)
    }

    @Test func eachLastsAsLongAsItsVariable() throws {
        let files: [String] = ["producer/rides.token", "producer/rides.key", "reader/wall.token"]
        for (name, file) in zip(["PRODUCER_RIDES_TOKEN", "PRODUCER_RIDES_KEY", "READER_WALL_TOKEN"], files) {
            try start(["CARILLON_\(name)_FILE": try folder.file("given", "\u{FEFF}\(token) \r\n")])
            #expect(files.filter { VolumeFile("\(folder.path)/data/keys/\($0)").exists } == [file])
        }
        #expect(try VolumeFile(folder.path + "/data/further/reader.wall.token").read() == token + "\n")
    }

    @Test func refusalsNameTheCause() throws {
        let name: String = "CARILLON_PRODUCER_RIDES_TOKEN"
        let cases: [String: [String: String]] = [
            "must differ from \(name)": [name: token, "CARILLON_READER_WALL_TOKEN": token],
            "must differ from CARILLON_SECRET": [name: token, "CARILLON_SECRET": token],
            "use CARILLON_PRODUCER_TOKEN": ["CARILLON_PRODUCER_SERVER_TOKEN": token],
            "is empty": [name + "_FILE": try folder.file("empty", "\n")],
            "ends with a space": [name: token + " "], "looks like the path": [name: "/run/token"],
        ]
        for (text, variables) in cases {
            let fault: Fault? = #expect(throws: Fault.self) { try start(variables) }
            #expect(fault?.detail.contains(text) == true && fault?.description.contains(token) == false, "\(text)")
        }
    }

    @Test func twoLinesMeanTheSameInAVariableAndAFile() throws {
        let text: String = "\(token)\n\(token)==\n"
        let forms: [[String: String]] = [
            ["CARILLON_SECRET": text], ["CARILLON_SECRET_FILE": try folder.file("s", text)],
        ]
        #expect(try Set(forms.map { try ClusterSecret(ContainerVariables($0)).digits(for: "x") }).count == 1)
    }

    @Test func aFurtherAppsKeyIsNotTheFirstApps() throws {
        let variables = ContainerVariables([
            "CARILLON_EXTRA_CONFIG": "[app.ride]\n[app.cricket-beta]", "CARILLON_APP_RIDE_KEY": "k",
            "CARILLON_APP_CRICKET_BETA_KEY": "k", "CARILLON_APP_CRICKET_KEY_ID": "i",
        ])
        #expect(try variables.names(meantFor: "cricket") == ["CARILLON_APP_CRICKET_KEY_ID"])
        #expect(try ContainerPlan(variables).cluster(replacing: [])?.environment == .simulator)
    }
}
