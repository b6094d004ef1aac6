import Codes
import Foundation
import Testing

@testable import CarillonConfiguration

/// Values as `docker run --env-file` passes them on.
@Suite struct QuotedVariablesTests {
    private let producer = base + "[producer.server]\napps = [\"cricket\"]\nprefixes = [\"a\"]\n"

    @Test func everySettingMayBeWrittenAsInTheFile() throws {
        let text = Settings.uncommentedDefaultFile
        let expected = try load(text).settings
        var (copied, quoted): ([String: String], [String: String]) = ([:], [:])
        for section in SectionDescription.all {
            for key in section.keys {
                let name = Variables.name(of: "\(section.examplePath).\(key.name)")
                let value = literal(section.values[key.name] ?? key.fallback)
                copied[name] = value
                quoted[name] = value.hasPrefix("\"") ? value.replacing("\"", with: "'") : "'\(value)'"
            }
        }
        for variables in [copied, quoted] {
            let loaded = try load(text, variables)
            #expect(loaded.warnings == [])
            #expect(loaded.settings == expected)
        }
    }

    @Test(
        arguments: [
            (#"[""]"#, [""]), (#""""#, [""]), ("[]", []), ("''", []), (#"["a,b", 'c']"#, ["a,b", "c"]),
            (#""a,b""#, ["a", "b"]), (#""a", "b""#, ["a", "b"]), (#"a,"""#, ["a", ""]), (#" ["a"] # all"#, ["a"]),
        ] as [(String, [String])])
    func aListIsReadAsItWasMeant(value: String, words: [String]) throws {
        let loaded = try load(producer, ["CARILLON_PRODUCER_SERVER_STARTS": value])
        #expect(loaded.settings.producers.first?.starts == words)
        #expect(loaded.warnings == [])
    }

    @Test(arguments: [
        ("PRODUCER_SERVER_STARTS", "[a,b]"), ("NODE_N1_DATA_DIR", "\"/data"), ("NODE_N1_DATA_DIR", "/data "),
        ("NODE_N1_DATA_DIR", "\"/data\" # volume"), ("NODE_N1_DATA_DIR", "~/data"), ("NODE_N1_DATA_DIR", "${DATA}"),
    ])
    func whatRemainsInAValueIsNamed(name: String, value: String) throws {
        let warnings = try load(producer, ["CARILLON_" + name: value]).warnings
        #expect(warnings.map(\.place) == ["environment variable CARILLON_" + name])
    }

    @Test func bracketsOfAnAddressAreNoMistake() throws {
        #expect(try load(base, ["CARILLON_NODE_N1_ADVERTISE_HOST": "[fd00::1]"]).warnings == [])
    }

    @Test func aSecretKeepsItsQuotes() throws {
        let loaded = try load(base, ["CARILLON_APP_CRICKET_KEY": "'hunter2'"])
        #expect(loaded.settings.apps.first?.key?.bytes == Array("'hunter2'".utf8))
        #expect(loaded.warnings.map(\.place) == ["environment variable CARILLON_APP_CRICKET_KEY"])
        #expect(!"\(loaded.warnings)".contains("hunter2"))
    }

    @Test func aPathKeepsItsQuotesOnlyIfItHoldsData() throws {
        let folder = FileManager.default.temporaryDirectory.path + "/" + UUID().uuidString
        let stored = folder + "/\"/data\""
        try FileManager.default.createDirectory(atPath: stored, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let variables = ["CARILLON_NODE_N1_DATA_DIR": "\"/data\""]
        let fresh = try load(base, variables, file: folder + "/cluster.toml")
        #expect(fresh.settings.nodes.first?.dataDirectory == "/data" && fresh.warnings == [])
        try Data().write(to: URL(fileURLWithPath: stored + "/node.sqlite"))
        let used = try load(base, variables, file: folder + "/cluster.toml")
        #expect(used.settings.nodes.first?.dataDirectory == stored)
        #expect(used.warnings.count == 1 && used.warnings[0].detail.contains("already holds data"))
    }

    @Test func aDecimalPointIsNamed() {
        #expect(faults(base, ["CARILLON_DELIVERY_CONNECTIONS": "2.0"]).first?.detail.contains("decimal point") == true)
    }
}
