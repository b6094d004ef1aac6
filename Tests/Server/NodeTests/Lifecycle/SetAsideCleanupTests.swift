import CLinux
import CarillonStorage
import Testing

@testable import CarillonNode

/// The deletion of set-aside databases outlasts restarts, also once the cluster has forgotten the erasure.
@Suite struct SetAsideCleanupTests {
    @Test(arguments: ["node.old.sqlite", "node.0.1.sqlite"]) func aPendingDeletionIsDurable(name: String) throws {
        let directory = try InProcessNode.makeDirectory()
        defer { InProcessNode.remove(directory) }
        let path = "\(directory)/\(name)"
        func setAside() { close(crl_open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)) }
        func isKeptByANode(erasures: Int, isServed: Bool) throws -> Bool {
            let store = try Store.open(directory: directory)
            store.start { _, _ in }
            var cleanup = SetAsideCleanup(store: store)
            cleanup.follow(erasureRevision: erasures) { isServed }
            store.stop()
            return access(path, F_OK) == 0
        }

        // An erasure does not concern a database that is set aside later.
        _ = try isKeptByANode(erasures: 1, isServed: false)
        setAside()
        #expect(try isKeptByANode(erasures: 0, isServed: true))

        #expect(try isKeptByANode(erasures: 1, isServed: false))
        #expect(try isKeptByANode(erasures: 0, isServed: false))
        #expect(try !isKeptByANode(erasures: 0, isServed: true))

        setAside()
        #expect(try isKeptByANode(erasures: 0, isServed: true))

        #expect(try isKeptByANode(erasures: 1, isServed: false))
        try Store.putAside(directory: directory)
        #expect(try isKeptByANode(erasures: 0, isServed: true))
    }
}
