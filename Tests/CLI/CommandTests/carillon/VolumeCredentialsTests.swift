import CLinux
import CarillonConfiguration
import Codes
import Testing

@testable import carillon

@Suite struct VolumeCredentialsTests {
    private let folder: ScratchFolder
    private let volume: VolumeCredentials
    private let token: ContainerCredential = ContainerCredential.all[0]

    init() throws {
        folder = try ScratchFolder()
        var keys = KeySettings()
        (keys.directory, keys.sharedNodeKey) = (folder.path + "/keys", "cluster")
        volume = VolumeCredentials(InitPlace(configuration: folder.path + "/cluster.toml"), keys)
    }

    private func secret(_ letter: String) throws -> ClusterSecret {
        try ClusterSecret(ContainerVariables(["CARILLON_SECRET": String(repeating: letter, count: 32)]))
    }

    @discardableResult
    private func start(_ letter: String?, given: [ContainerCredential: String] = [:], isNew: Bool = false) throws
        -> [String]
    {
        try volume.update(given: given, secret: letter.map(secret), hasNewKeys: isNew)
    }

    @Test func derivedCredentialsFollowTheSecret() throws {
        let nodeKey = VolumeFile(folder.path + "/keys/node/cluster.key")
        #expect(try start("a", isNew: true).isEmpty)
        let former: String? = try nodeKey.read()
        #expect(try start("b").count { $0.contains("has changed with the secret") } == ContainerCredential.all.count)
        for credential in ContainerCredential.all {
            #expect(try volume.value(of: credential) == credential.derived(from: secret("b")))
        }
        #expect(try nodeKey.read() != former)
    }

    @Test func aGivenCredentialWinsAndOutlastsItsVariable() throws {
        let text = String(repeating: "t", count: 32)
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

    @Test func onlyWhatAnEmptyVolumeDerivesAwaitsConfirmation() throws {
        try start("a", given: [token: String(repeating: "t", count: 32)], isNew: true)
        try start("a")
        #expect(try volume.unconfirmed() == Array(ContainerCredential.all.dropFirst()))
    }

    @Test func aSingleNodeThatJoinsAwaitsNothing() throws {
        try start(nil, isNew: true)
        try start("a")
        #expect(try volume.derived().count == 1 && volume.unconfirmed().isEmpty)
    }

    @Test(arguments: [true, false], ContainerCredential.all)
    func aVerdictOutlastsRestarts(isConfirmed: Bool, credential: ContainerCredential) throws {
        try start("a", isNew: true)
        let text: String = try credential.derived(from: secret("a"))
        try volume.settle(credential, derivedAs: text, isConfirmed: isConfirmed)
        for hasNewKeys in [false, true] {
            try start("a", isNew: hasNewKeys)
            #expect(((try? volume.value(of: credential)) == text) == isConfirmed)
            #expect(try !volume.unconfirmed().contains(credential))
        }
    }

    @Test(arguments: ContainerCredential.all)
    func aRefusedCredentialIsNotExportedUntilItIsGiven(credential: ContainerCredential) throws {
        try start("a", isNew: true)
        try volume.settle(credential, derivedAs: credential.derived(from: secret("a")), isConfirmed: false)
        for hasNewKeys in [false, true] {
            #expect(try start("a", isNew: hasNewKeys).isEmpty)
            #expect(throws: Fault.self) { try volume.value(of: credential) }
        }
        let text: String = try credential.derived(from: secret("b"))
        try start("a", given: [credential: text])
        #expect(try volume.value(of: credential) == text)
    }

    @Test func aSuppliedFileOutlastsAVerdictAndARotationOfTheSecret() throws {
        try start("a", isNew: true)
        let files: [VolumeFile] = ["producer/server", "reader/eyes"].map {
            VolumeFile("\(folder.path)/keys/\($0).token")
        }
        let supplied: String = "sha256 = \(String(repeating: "5e", count: 32))\nexpires_at_ms = 7\n"
        for file in files { try file.store(supplied, mode: 0o644) }
        try volume.settle(token, derivedAs: token.derived(from: secret("a")), isConfirmed: false)
        try volume.detachRevoked()
        try start("b")
        #expect(try files.map { try $0.read() } == [supplied, supplied])
        #expect(try volume.derived() == Array(ContainerCredential.all.suffix(2)))
    }

    @Test func aFurtherCredentialHasANextValueInAVariableOrAFile() throws {
        let further = ContainerCredential(
            variable: "CARILLON_APP_RIDE_PHONE_SECRET", file: "", kind: .phoneSecret)
        let text = String(repeating: "t", count: 32)
        for (suffix, value) in [("_NEXT", text), ("_NEXT_FILE", try folder.file("next", text + "\n"))] {
            #expect(try further.next(in: ContainerVariables([further.variable + suffix: value])) == text)
        }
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
