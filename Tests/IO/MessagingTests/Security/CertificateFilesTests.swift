import Codes
import Foundation
import Messaging
import Testing

/// A key is changed while both are let in.
@Suite struct CertificateFilesTests {
    private let directory: TemporaryDirectory
    private let files: CertificateFiles
    private let former: Certificate

    init() throws {
        directory = try TemporaryDirectory()
        files = CertificateFiles(directory: directory.path, name: "scores")
        former = try Certificate.generate(name: "scores", role: .producer)
        try former.write(directory: directory.path)
    }

    private func list() throws -> AllowList.Snapshot {
        let snapshot = try AllowList([.producer: directory.path]).snapshot
        #expect(snapshot.faults == [])
        return snapshot
    }

    private func contents() throws -> [String] {
        try FileManager.default.contentsOfDirectory(atPath: directory.path).sorted()
    }

    @Test func bothKeysAreLetInUntilTheChangeIsFinished() throws {
        #expect(try files.beginChange())
        #expect(try !files.beginChange(), "said again it changes nothing")
        let next = try Certificate.read(files.nextSecretPath, secret: true)
        #expect(next.name == "scores" && next.publicKey != former.publicKey)
        #expect(try files.publicKeys() == [former.publicKey, next.publicKey])
        let both = try list()
        #expect(both.role(of: former.userID) == .producer && both.role(of: next.userID) == .producer)
        #expect(both.certificate(key: next.publicKey.bytes)?.name == "scores")
        #expect(try Certificate.readOwn(files.secretPath).publicKey == next.publicKey, "its owner starts with it")

        try files.finishChange()
        try files.finishChange()
        #expect(try contents() == ["scores.key", "scores.key_secret"])
        #expect(try list().role(of: former.userID) == nil)
        #expect(try list().role(of: next.userID) == .producer)
        #expect(try Certificate.readOwn(files.secretPath).publicKey == next.publicKey)
    }

    @Test func aChangeCanBeTakenBack() throws {
        #expect(try files.beginChange())
        let next = try files.publicKeys()[1]
        try files.putSecretAside()
        #expect(try Certificate.readOwn(files.secretPath).publicKey == former.publicKey)
        #expect(try list().certificate(key: next.bytes) != nil, "who still has it is let in")
        try files.takeBackChange()
        try files.takeBackChange()
        #expect(try contents() == ["scores.key", "scores.key_secret"])
        #expect(try list().certificate(key: next.bytes) == nil)
    }

    /// Taking back was refused because the new key is in use, and its owner decides to go on with it.
    @Test func aChangeGoesOnAfterItCouldNotBeTakenBack() throws {
        #expect(try files.beginChange())
        let next = try files.publicKeys()[1]
        try files.putSecretAside()
        try files.finishChange()
        #expect(try contents() == ["scores.key", "scores.key_secret"])
        #expect(try Certificate.readOwn(files.secretPath).publicKey == next)
        #expect(try files.publicKeys() == [next])
    }

    @Test func noChangeLeavesASecretThatNobodyLetsIn() throws {
        #expect(try files.beginChange())
        try FileManager.default.removeItem(atPath: files.nextSecretPath)
        #expect { try files.finishChange() } throws: { ($0 as? Fault)?.code == .secretOfAnother }
        #expect(try files.publicKeys()[0] == former.publicKey, "nothing has changed")
        try FileManager.default.removeItem(atPath: files.secretPath)
        try files.finishChange()
        #expect(try contents() == ["scores.key"], "the owner has his secret elsewhere")
    }

    @Test(arguments: [false, true]) func aWithdrawnKeyNeverComesBack(isAside: Bool) throws {
        #expect(try files.beginChange())
        if isAside { try files.putSecretAside() }
        try FileManager.default.removeItem(atPath: files.nextPublicPath)
        #expect { _ = try files.beginChange() } throws: { ($0 as? Fault)?.code == .secretLeftOver }
        #expect { try files.finishChange() } throws: { ($0 as? Fault)?.code == .secretLeftOver }
        let own = try? Certificate.readOwn(files.secretPath)
        #expect(own?.publicKey == (isAside ? former.publicKey : nil), "a secret that lies aside stops no node")
        #expect(try files.publicKeys() == [former.publicKey])
        for path in [files.publicPath, files.secretPath] { try FileManager.default.removeItem(atPath: path) }
        #expect(throws: Fault.self) { try former.write(directory: directory.path) }
    }

    /// As after a crash between the two files.
    @Test func aStepThatWasHalfDoneIsDoneAgain() throws {
        #expect(try files.beginChange())
        let next = try files.publicKeys()[1]
        try FileManager.default.removeItem(atPath: files.secretPath)
        try FileManager.default.moveItem(atPath: files.nextSecretPath, toPath: files.secretPath)
        #expect(try list().certificate(key: next.bytes) != nil, "its owner has the new secret already")
        try files.finishChange()
        #expect(try files.publicKeys() == [next])
    }

    @Test func aSecondKeyBelongsToTheOwnerOfTheFirst() throws {
        let other = try Certificate.generate(name: "other", role: .producer)
        let text = """
            metadata
                name = "other"
            curve
                public-key = "\(other.publicKey)"

            """
        try directory.write(text, to: "scores.next.key")
        let snapshot = try AllowList([.producer: directory.path]).snapshot
        #expect(snapshot.faults.map(\.code) == [.certificateMisplaced])
        #expect(snapshot.certificate(key: other.publicKey.bytes) == nil)
        #expect(throws: Fault.self, "its file would be somebody's second one") {
            try Certificate.generate(name: "scores.next", role: .producer)
        }
    }

    /// The finished file is copied to other machines before the second one is removed there.
    @Test func theSameKeyInBothFilesIsNoMistake() throws {
        let text = try String(contentsOfFile: files.publicPath, encoding: .utf8)
        try directory.write(text, to: "scores.next.key")
        #expect(try list().role(of: former.userID) == .producer)
    }
}
