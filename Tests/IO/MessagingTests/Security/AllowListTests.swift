import Codes
import Foundation
import Messaging
import Testing

@Suite struct AllowListTests {
    @Test func filesComeAndGoWithoutARestart() throws {
        let directory = try TemporaryDirectory()
        let scores = try Certificate.generate(name: "scores", role: .producer)
        try scores.write(directory: directory.path)
        let list = try AllowList([.producer: directory.path])
        #expect(list.snapshot.role(of: scores.userID) == .producer)
        #expect(list.snapshot.certificate(key: scores.publicKey.bytes)?.name == "scores")
        #expect(list.snapshot.generation == 1)
        #expect(!(try list.reload()))
        let other = try Certificate.generate(name: "other", role: .producer)
        try other.write(directory: directory.path)
        #expect(try list.reload())
        #expect(list.snapshot.role(of: other.userID) == .producer && list.snapshot.generation == 2)
        try FileManager.default.removeItem(atPath: directory.path + "/scores.key")
        #expect(try list.reload())
        #expect(list.snapshot.role(of: scores.userID) == nil)
        #expect(list.snapshot.certificate(key: scores.publicKey.bytes) == nil)
        #expect(list.snapshot.role(of: "") == nil)
    }

    @Test func aKeyReplacedUnderTheSameNameIsNotAllowedAnyMore() throws {
        let directory = try TemporaryDirectory()
        let former = try Certificate.generate(name: "scores", role: .producer)
        try former.write(directory: directory.path)
        let list = try AllowList([.producer: directory.path])
        for file in ["/scores.key", "/scores.key_secret"] {
            try FileManager.default.removeItem(atPath: directory.path + file)
        }
        let new = try Certificate.generate(name: "scores", role: .producer)
        try new.write(directory: directory.path)
        #expect(try list.reload())
        #expect(list.snapshot.role(of: former.userID) == nil)
        #expect(list.snapshot.role(of: new.userID) == .producer)
        #expect(Certificate.name(ofUserID: former.userID) == "scores")
    }

    @Test func badFilesAreLeftOutAndReported() throws {
        let directory = try TemporaryDirectory()
        let good = try Certificate.generate(name: "good", role: .producer)
        try good.write(directory: directory.path)
        try directory.write("nonsense", to: "bad.key")
        try directory.write("curve\n    public-key = \"\(good.publicKey)\"", to: "z.key")
        try directory.write("nonsense", to: "notes.txt")
        let snapshot = try AllowList([.producer: directory.path]).snapshot
        #expect(snapshot.byName.keys.sorted() == ["good"])
        #expect(snapshot.faults.map(\.code) == [.certificateMalformed, .certificateDuplicate])
    }

    /// Makes the directory of a role below `keys`, with one certificate in it.
    private func add(_ role: Certificate.Role, to keys: TemporaryDirectory) throws -> (Certificate, String) {
        let path = "\(keys.path)/\(role.rawValue)"
        try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: false)
        let certificate = try Certificate.generate(name: "a-\(role.rawValue)", role: role)
        try certificate.write(directory: path)
        return (certificate, path)
    }

    @Test(arguments: [false, true])
    func aVolumeThatVanishesLeavesTheListInForce(leavesMountPoint: Bool) throws {
        let keys = try TemporaryDirectory()
        let (scores, path) = try add(.producer, to: keys)
        let list = try AllowList([.producer: path])
        try FileManager.default.removeItem(atPath: leavesMountPoint ? path : keys.path)
        #expect(throws: Fault.self) { try list.reload() }
        #expect(list.snapshot.role(of: scores.userID) == .producer)
        #expect(throws: Fault.self) { try AllowList([.producer: path]) }
        withExtendedLifetime(keys) {}
    }

    @Test(arguments: [Certificate.Role.producer, .admin])
    func theLastKeyOfARoleIsWithdrawnWithItsDirectory(role: Certificate.Role) throws {
        let keys = try TemporaryDirectory()
        let (stolen, path) = try add(role, to: keys)
        let (reader, readers) = try add(.reader, to: keys)
        let list = try AllowList([role: path, .reader: readers])
        try FileManager.default.removeItem(atPath: path)
        #expect(try list.reload())
        #expect(list.snapshot.role(of: stolen.userID) == nil && list.unreadable == nil)
        #expect(list.snapshot.role(of: reader.userID) == .reader)
        #expect(try AllowList([role: path]).snapshot.byName.isEmpty, "the node can start again")
        #expect(throws: Fault.self) { try AllowList([.node: keys.path + "/node"]) }
    }

    @Test func aLinkToAVolumeThatVanishesLeavesTheListInForce() throws {
        let (keys, volume) = (try TemporaryDirectory(), try TemporaryDirectory())
        let (scores, path) = try add(.producer, to: volume)
        try FileManager.default.createSymbolicLink(atPath: keys.path + "/producer", withDestinationPath: path)
        let list = try AllowList([.producer: keys.path + "/producer"])
        try FileManager.default.removeItem(atPath: path)
        #expect(throws: Fault.self) { try list.reload() }
        #expect(list.snapshot.role(of: scores.userID) == .producer)
        withExtendedLifetime((keys, volume)) {}
    }

    @Test func readersNeedNoDirectoryUntilThereIsOne() throws {
        let directory = try TemporaryDirectory()
        let list = try AllowList([.producer: directory.path, .reader: directory.path + "/reader"])
        let watch = try Certificate.generate(name: "watch", role: .reader)
        try FileManager.default.createDirectory(
            atPath: directory.path + "/reader", withIntermediateDirectories: false)
        try watch.write(directory: directory.path + "/reader")
        #expect(try list.reload())
        #expect(list.snapshot.role(of: watch.userID) == .reader)
    }

    /// A public file comes from somebody else, who must not choose what its owner may do, nor lock another one out.
    @Test func aFileThatSaysAnotherRoleOrNameThanItsPlaceLetsNobodyIn() throws {
        let (producers, admins) = (try TemporaryDirectory(), try TemporaryDirectory())
        let partner = try Certificate.generate(name: "partner", role: .admin)
        try partner.write(directory: producers.path)
        let scores = try Certificate.generate(name: "scores", role: .producer)
        try scores.write(directory: producers.path)
        let key = try Certificate.generate(name: "x", role: .producer).publicKey
        try producers.write("metadata\n    name = \"scores\"\ncurve\n    public-key = \"\(key)\"", to: "a.key")
        try admins.write("curve\n    public-key = \"\(key)\"", to: "ops.key")
        let snapshot = try AllowList([.producer: producers.path, .admin: admins.path]).snapshot
        #expect(snapshot.faults.map(\.code) == [.certificateMisplaced, .certificateMisplaced])
        #expect(snapshot.certificate(key: partner.publicKey.bytes) == nil)
        #expect(snapshot.role(of: scores.userID) == .producer)
        #expect(snapshot.certificate(key: key.bytes)?.name == "ops")
        #expect(snapshot.byName["ops"]?.role == .admin, "a file that says no role has that of its directory")
    }
}
