internal import CLinux
import Codes
internal import Loops

/// The databases that a node keeps in its data directory, but never reads again.
enum SetAsideDatabases {
    /// What the store does with them after an erasure, in this order.
    enum Step: Comparable {
        case mark
        case remove
    }

    /// The name that `Store.putAside` gives to an outdated database.
    static let outdatedName: String = "node.old.sqlite"
    private static let names: [String] = [outdatedName, LegacyDirectory.keptName]
    private static let suffixes: [String] = ["-wal", "-shm", "-journal", ""]
    private static let files = DurableFiles(failingWith: .storageIO)

    /// Whether their deletion is pending.
    static func areMarked(in directory: String) -> Bool { exists(marker(in: directory)) }

    /// Records that their deletion is pending, unless there are none. The cluster forgets an erasure after a day.
    static func mark(in directory: String) throws(Fault) {
        guard !areMarked(in: directory), paths(in: directory).contains(where: exists) else { return }
        try files.replace([], at: marker(in: directory), mode: 0o600)
    }

    static func unmark(in directory: String) throws(Fault) { try files.remove(marker(in: directory)) }

    /// Deletes them and then their marker, and returns how many there were.
    static func remove(from directory: String) throws(Fault) -> Int {
        let count: Int = names.count { exists("\(directory)/\($0)") }
        for path in paths(in: directory) + [marker(in: directory)] { try files.remove(path) }
        return count
    }

    private static func paths(in directory: String) -> [String] {
        names.flatMap { name in suffixes.map { "\(directory)/\(name)\($0)" } }
    }

    private static func marker(in directory: String) -> String { directory + "/node.erase-pending" }

    private static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }
}
