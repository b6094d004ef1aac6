import CarillonRandomness
import Codes
import Testing

@testable import CarillonConfiguration

/// Secrets that are not random, and values with something stray.
struct MistakenValueTests {
    private let flawed: [SecretFlaw: [String]] = [
        .path: [
            "/run/secrets/carillon_cluster_secret", "./Keys/Production.txt", #"C:\Users\Ann\cluster.txt"#,
            "'/data/production/cluster-key'", "op://Production/Cluster/credential",
        ],
        .placeholder: [
            "${PRODUCTION_CARILLON_CLUSTER_SECRET}", "$PRODUCTION_CLUSTER_KEY", "{{ .Values.clusterKey }}",
            "<the-key-of-the-cluster>", "%CLUSTER_KEY%", "please-CHANGE_ME-before-going-live", "$(cat key)",
        ],
        .guessable: [
            String(repeating: "a", count: 32), String(repeating: "0123456789abcdef", count: 2),
            "abcdefghijklmnopqrstuvwxyz123456", "hunter2hunter2hunter2", "my-super-secret-carillon-password",
        ],
    ]

    @Test func flawsAreToldApart() {
        for (flaw, texts) in flawed {
            for text in texts { #expect(SecretFlaw(text) == flaw, "\(text)") }
        }
    }

    @Test(arguments: ["", "/", "$", "${", "{", "crl_", "secret-"]) func randomSecretsHaveNone(prefix: String) {
        var random = SplitMix64(seed: 1)
        let base64: [UInt8] = Array(47...57) + Array(65...90) + Array(97...122)
        let hex: [[UInt8]] = prefix == "/" ? [] : [Array("0123456789abcdef".utf8)]
        for alphabet in hex + [base64, Array(33...122)] {
            for _ in 0..<20 {
                let bytes: [UInt8] = (0..<32).map { _ in alphabet[Int(random.below(Int64(alphabet.count)))] }
                #expect(SecretFlaw(prefix + String(decoding: bytes, as: UTF8.self)) == nil)
            }
        }
    }

    @Test(arguments: ["SECRET", "SECRET_NEXT", "PRODUCER_KEY", "PHONE_SECRET", "READER_WALL_TOKEN", "WEBHOOK_A_SECRET"])
    func aWeakSecretIsNamedButNotShown(name: String) throws {
        let extra: String = "[reader.wall]\n[webhook.a]\nurl = 'http://127.0.0.1:1'"
        let variables: [String: String] = ["CARILLON_EXTRA_CONFIG": extra, "CARILLON_\(name)": "/run/hidden"]
        let found: [WeakSecret] = try load(base, variables).settings.weakSecrets
        #expect(found == [WeakSecret(origin: "CARILLON_\(name)", flaw: .path)])
        #expect(!found.map(\.warning).description.contains("hidden"))
    }

    @Test(arguments: zip(["X ", " X", "X # why", "X'"], [StrayText.trailingSpace, .leadingSpace, .comment, .quote]))
    func aRefusalNamesWhatIsStray(form: String, stray: StrayText) {
        let value: String = form.replacing("X", with: "info")
        let names: [String] = ["CARILLON_LOG_LEVEL", "CARILLON_CLUSTER_NAME", "CARILLON_CLUSTER_REPLICAS"]
        var found: [Fault] = names.flatMap { faults(base, [$0: value]) }
        found += faults(base + "[log]\nlevel = \"\(value)\"\n[admin.ops]\napps = [\"\(value)\"]")
        found.append(Fault(.inputUnreadable, at: "keys/" + value).namingStrayText(in: ["CARILLON_CONFIG": value]))
        #expect(found.count { $0.detail.hasSuffix(stray.rawValue) } == 6)
    }

    @Test func ordinaryValuesHaveNothingStray() {
        for value in [#""a","b""#, "a, b", "a#b", "info\r\n", ""] { #expect(StrayText(in: value) == nil) }
    }
}
