import Codes
import Foundation
import Testing

@testable import Messaging

/// Keys in one directory, as a Kubernetes Secret mounts them.
@Suite struct FlatKeysTests {
    @Test func flatFilesGrantOnlyTheirRoleUntilRemoved() throws {
        let keys = try TemporaryDirectory()
        let scores = try Certificate.generate(name: "scores", role: .producer)
        try keys.write(CertificateText.write(scores, secret: nil), to: "producer.scores.key")
        try keys.write("unrelated", to: "tls.key")
        let list = try AllowList([.producer: keys.path + "/producer", .admin: keys.path + "/admin"])
        #expect(list.snapshot.role(of: scores.userID) == .producer && list.snapshot.faults.isEmpty)
        try FileManager.default.removeItem(atPath: keys.path + "/producer.scores.key")
        try list.reload()
        #expect(list.snapshot.byName.isEmpty)
    }

    @Test func aPrivateKeyStandsForThePair() throws {
        let keys = try TemporaryDirectory()
        let pair = try Certificate.generate(name: "cluster", role: .node)
        try keys.write(Z85.encode(try pair.secretBytes()) + "\n", to: "node.cluster.private_key")
        try keys.write("too short", to: "node.other.private_key")
        #expect(try Certificate.readOwn(keys.path + "/node/cluster.key_secret").userID == pair.userID)
        let snapshot = try AllowList([.node: keys.path + "/node"]).snapshot
        #expect(snapshot.role(of: pair.userID) == .node && snapshot.byName["cluster"]?.hasSecret == false)
        #expect(snapshot.faults.map(\.code) == [.certificateMalformed])
    }
}
