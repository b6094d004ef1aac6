internal import CLinux
import Codes

/// The databases that a node keeps in its data directory, but never reads again.
enum SetAsideDatabases {
    /// The name that `Store.putAside` gives to an outdated database.
    static let outdatedName: String = "node.old.sqlite"

    /// Deletes them, and returns how many there were.
    static func remove(from directory: String) throws(Fault) -> Int {
        var count: Int = 0
        for name in [outdatedName, LegacyDirectory.keptName] {
            for suffix in ["-wal", "-shm", "-journal", ""] {
                let path: String = "\(directory)/\(name)\(suffix)"
                let isRemoved: Bool = unlink(path) == 0
                guard isRemoved || crl_errno() == ENOENT else { throw Store.diskFault(path) }
                if isRemoved, suffix.isEmpty { count += 1 }
            }
        }
        return count
    }
}
