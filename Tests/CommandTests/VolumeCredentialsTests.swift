import CLinux
import CarillonConfiguration
import Codes
import Testing

@testable import carillon

@Suite struct VolumeCredentialsTests {
    private let folder: ScratchFolder
    private let volume: VolumeCredentials
    private let token: Credential = Credential.all[0]

    init() throws {
        folder = try ScratchFolder()
        var keys: KeySettings = KeySettings()
        (keys.directory, keys.sharedNodeKey) = (folder.path + "/keys", "cluster")
        volume = VolumeCredentials(InitPlace(configuration: folder.path + "/cluster.toml"), keys)
    }

    private func secret(_ letter: String) throws -> ClusterSecret {
        try ClusterSecret(ContainerVariables(["CARILLON_SECRET": String(repeating: letter, count: 32)]))
    }

    @discardableResult
    private func start(_ letter: String?, given: [Credential: String] = [:], isNew: Bool = false) throws -> [String] {
        try volume.update(given: given, secret: letter.map(secret), hasNewKeys: isNew)
    }

    @Test func derivedCredentialsFollowTheSecret() throws {
        let nodeKey: VolumeFile = VolumeFile(folder.path + "/keys/node/cluster.key")
        #expect(try start("a", isNew: true).isEmpty)
        let former: String? = try nodeKey.read()
        #expect(try start("b").count { $0.contains("has changed with the secret") } == Credential.all.count)
        for credential in Credential.all {
            #expect(try volume.value(of: credential) == credential.derived(from: secret("b")))
        }
        #expect(try nodeKey.read() != former)
    }

    @Test func aGivenCredentialWinsAndOutlastsItsVariable() throws {
        let text: String = String(repeating: "t", count: 32)
        try start("a", isNew: true)
        #expect(try start("a", given: [token: text]).isEmpty)
        try start("a")
        #expect(try volume.value(of: token) == text)
    }

    @Test func aSingleNodeKeepsItsTokenWhenItJoinsACluster() throws {
        try start(nil, isNew: true)
        let own: String = try #require(try volume.value(of: token))
        #expect(try start("a").first?.contains("keeps its own CARILLON_PRODUCER_TOKEN") == true)
        #expect(try volume.value(of: token) == own)
    }

    @Test(arguments: ["a", nil])
    func onlyANewKeyDirectoryRestoresARevokedToken(letter: String?) throws {
        try start(letter, isNew: true)
        let text: String = try #require(try volume.value(of: token))
        try #require(unlink("\(folder.path)/keys/producer/\(NewCluster.producer).token") == 0)
        try start(letter)
        #expect(throws: Fault.self) { try volume.value(of: token) }
        #expect(try start(letter, isNew: true).isEmpty)
        #expect(try volume.value(of: token) == text)
    }
}
