import CLinux
import CarillonConfiguration
import CarillonTerminal
import Codes
import Testing

@testable import carillon

/// What `carillon node --container` does to a volume before the node starts.
@Suite struct ContainerVolumeTests {
    private static let secret: [String: String] = ["CARILLON_SECRET": String(repeating: "a", count: 32)]
    private static let cluster: [String: String] = secret.merging(
        ["CARILLON_PEERS": "n1=127.0.0.1,n2=127.0.0.2,n3=127.0.0.3"]) { $1 }

    private let folder: ScratchFolder

    init() throws { folder = try ScratchFolder() }

    private func program(_ variables: [String: String] = [:], name: String = "n1") throws -> Program {
        let words: [String] = ["node", "--container", "--name", name, "--config", folder.path + "/cluster.toml"]
        guard case .run(let invocation) = try Grammar.carillon.parse(words, environment: [:]).get() else {
            throw Fault(.internalTrouble)
        }
        return Program(environment: variables, invocation: invocation)
    }

    @discardableResult
    private func prepare(_ variables: [String: String] = [:], name: String = "n1", isTrial: Bool = false) throws -> Bool
    {
        try ContainerVolume(program(variables, name: name)).prepare(isTrial: isTrial)
    }

    private func nodeKeyFiles() throws -> String {
        let directory: String = try program().settings().keys.directory(of: .node)
        let names: [String] = ["n1.key", "n1.key_secret", "cluster.key", "cluster.key_secret"]
        return names.filter { VolumeFile("\(directory)/\($0)").exists }.joined(separator: " ")
    }

    @Test(arguments: ["cluster", "n1"])
    func joiningAClusterLeavesOnlyTheSharedKey(sharedKey: String) throws {
        try prepare()
        let before: String = try nodeKeyFiles()
        try prepare(Self.cluster.merging(["CARILLON_KEYS_SHARED_NODE_KEY": sharedKey]) { $1 })
        let after: String = try nodeKeyFiles()
        #expect(before == "n1.key n1.key_secret")
        #expect(after == "\(sharedKey).key \(sharedKey).key_secret")
    }

    @Test func aTrialSetsNothingUp() throws {
        let wasSetUp: [Bool] = try [
            prepare(isTrial: true), prepare(), prepare(isTrial: true), prepare(Self.cluster, isTrial: true), prepare(),
        ]
        #expect(wasSetUp == [false, false, true, false, true])
    }

    @Test func secretKeysBecomePrivateAgain() throws {
        try prepare()
        let keys: KeySettings = try program().settings().keys
        let paths: [String] = [keys.secretFile(.node, "n1"), keys.secretFile(.admin, NewCluster.admin)]
        for path in paths { chmod(path, 0o666) }
        try prepare()
        for path in paths {
            var status = stat()
            let isPrivate: Bool = stat(path, &status) == 0 && status.st_mode & 0o777 == 0o600
            #expect(isPrivate, "\(path)")
        }
    }

    @Test func variablesThatDoNotFitTheVolumeAreRefused() throws {
        func expectRefusal(_ variables: [String: String], name: String = "n1", _ expected: String) {
            var text: String = ""
            do { try prepare(variables, name: name) } catch { text = "\(error)" }
            #expect(text.contains(expected))
        }
        expectRefusal(Self.secret, "is required with CARILLON_SECRET")
        try prepare(Self.cluster)
        expectRefusal([:], "this volume belongs to a cluster")
        expectRefusal(Self.cluster, name: "n2", "the volume holds the node n1")
    }
}
