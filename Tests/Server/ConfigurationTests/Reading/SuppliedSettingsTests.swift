import Codes
import Testing

@testable import CarillonConfiguration

/// Secrets in the wrong place, files from other editors, and files from earlier releases.
struct SuppliedSettingsTests {
    static let secrets: [String] = [
        "MIGTAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBHkwdwIBAQQgq7Zk2LpW9xTb4RmC", "crl_" + String(repeating: "5e", count: 32),
        "q7Z{k2L.pW9x!Tb4R@mC8v^Hn3Y*dF6s&Ja1U)eG",
    ]

    @Test(arguments: secrets) func noVariableEchoesASecret(secret: String) {
        let names: [String] = SectionDescription.all.flatMap { section in
            section.keys.map { Variables.name(of: "\(section.examplePath).\($0.name)") }
        }
        let found: [Fault] = faults(Settings.defaultFile, Dictionary(uniqueKeysWithValues: names.map { ($0, secret) }))
        #expect(Set(found.map(\.place)).isSuperset(of: names.map { "environment variable \($0)" }))
        #expect(!found.description.contains(secret.dropFirst(12).prefix(8)))
    }

    @Test(arguments: secrets, ["schema_file = 'X'", "key = 'X'", "key = X", "X", "'X' = 1", "[app.'X']", "a = 'X"])
    func noPlaceInTheFileEchoesASecret(secret: String, line: String) {
        let found: [Fault] = faults(base + line.replacing("X", with: secret) + "\n")
        #expect(found.map(\.code) == [.secretMisplaced])
        #expect(!found.description.contains(secret.dropFirst(12).prefix(8)))
    }

    @Test(arguments: [
        "/mnt/SSD/pvc-3f2a9c1e-7b4d-4e8a-9c21-5d6e7f8a9b0c/carillon/data/n1",
        "/mnt/SSD/volumes/3f2a9c1e7b4d4e8a9c215d6e7f8a9b0c/Carillon/data/n1",
    ])
    func aPathWithAVolumeIDIsNoSecret(path: String) {
        #expect(throws: Never.self) { try load(Settings.defaultFile, ["CARILLON_NODE_N1_DATA_DIR": path]) }
    }

    @Test func theKeyComesFromAVariableOrAFile() throws {
        let keyless: String = base.replacing("key_file = \"key.p8\"", with: "")
        for text in [base, keyless] {
            let loaded: LoadedSettings = try load(text, ["CARILLON_APP_CRICKET_KEY": "the text"])
            let app: AppSettings = loaded.settings.apps[0]
            #expect(loaded.warnings.isEmpty && app.keyFile.isEmpty && app.key?.bytes == Array("the text".utf8))
            #expect(!String(reflecting: app).contains("bytes"))
        }
        #expect(faults(keyless, ["CARILLON_APP_CRICKET_KEY": ""]).map(\.code) == [.settingMissing])
        let blank = ["CARILLON_APP_CRICKET_ENVIRONMENT": "", "CARILLON_APP_CRICKET_KEY_ID": ""]
        #expect(faults(keyless, blank).map(\.code) == [.settingMissing], "blank fields count as unset")
    }

    @Test(arguments: ["com.example.cricket.push-type.liveactivity", "SIMTEAM001.com.example.cricket"])
    func aTopicOrAppIDIsNotABundleID(value: String) {
        let found: [Fault] = faults(base.replacing("com.example.cricket", with: value))
        #expect(found.count == 1 && found.description.contains("use \"com.example.cricket\""))
    }

    @Test func windowsFilesAndVariablesGiveTheSameSettings() throws {
        let text: String = "\u{FEFF}" + base.replacing("\n", with: "\r\n")
        let bytes: [UInt8] = text.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
        let variables: [String: String] = ["CARILLON_NODE_N1_DATA_DIR": "data/n1\r"]
        let loaded: LoadedSettings = try Settings.parse(bytes, file: "cluster.toml", environment: variables).get()
        #expect(try loaded.settings == load(base).settings)
    }

    @Test func charactersFromWebPagesAreNamed() throws {
        #expect(faults("```toml\n" + base).description.contains("Markdown code fence"))
        #expect(faults(base + "schema_file = “a”").description.contains("typographic quote"))
        #expect(faults(base + "schema_file\u{A0}= 'a'").description.contains("non-breaking space"))
        #expect(faults(base.replacing("SIMKEY", with: "\u{200B}SIMKEY")).description.contains("invisible character"))
        #expect(try load(base + "schema_file = 'a–b'").warnings.description.contains("typographic dash"))
    }

    @Test func aFileOfRelease01IsRefusedWithTheLinesToWrite() throws {
        let text: String = base + "[producer.scores]\napps = ['*']\nprefixes = ['']\n"
        let refusal: [Fault] = faults(text + "[storage]\nended_keep_ms = 86400000")
        #expect(refusal.map(\.code) == [.unknownSetting])
        let lines: [String] = ["devices = [\"\"]", "starts = [\"\"]", "activity_keep_ms = 86400000"]
        for line in lines { #expect(refusal.first?.detail.contains(line) == true) }
        #expect(try load(text + "\(lines[0])\n\(lines[1])\n[storage]\n\(lines[2])").warnings.isEmpty)
        let edited: String = try #require(faults(text + "starts = []\n[storage]\nended_keep_ms = 60000").first).detail
        #expect(edited.contains("activity_keep_ms = 43200000") && !edited.contains("starts"))
        let variable: String = try #require(faults(text, ["CARILLON_STORAGE_ENDED_KEEP_MS": "60000"]).first).detail
        #expect(!variable.contains("devices"))
    }
}
