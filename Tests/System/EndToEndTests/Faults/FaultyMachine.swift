import CLinux
import CarillonLocalCluster
import Codes
import Loops
import Testing

/// Machines that fall ill while their nodes run: a small library stands before libc and does to one process what a file
/// says (Tests/Tools/faulty-machine.c).
final class FaultyMachine {
    /// What becomes of writes to the disk.
    enum Disk: Int64 {
        case well = 0
        case refuses = 1
        case hangs = 2
        /// The database's log is written, and the database itself is not.
        case takesLog = 3
        /// Each flush takes longer than an election waits.
        case crawls = 4
    }

    private let prefix: String
    private let names: [String]
    private var library: String { prefix + "library.so" }

    /// Machines for these nodes, all of them well.
    init(_ names: [String]) throws {
        self.names = names
        prefix = (getenv("TMPDIR").map { String(cString: $0) } ?? "/tmp") + "/carillon-machine-\(getpid())-"
        let compiler = try ChildProcess(
            program: "/usr/bin/env",
            arguments: ["cc", "-shared", "-fPIC", "-O2", "-o", library, "Tests/Tools/faulty-machine.c"],
            environment: ["PATH=/usr/local/bin:/usr/bin:/bin"])
        try #require(compiler.wait() == .exited(0), "a C compiler is needed to make machines ill")
        for name in names { try set(name) }
    }

    /// What a node's process must be started with.
    func variables(_ name: String) -> [String: String] {
        ["LD_PRELOAD": library, "CARILLON_MACHINE_FILE": prefix + name]
    }

    /// Sets a node's clock so many seconds off, and its disk.
    func set(_ name: String, clockSeconds: Int64 = 0, disk: Disk = .well) throws {
        let path = prefix + name
        // Its process has the file in its memory: it is overwritten, and never emptied.
        let file = crl_open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
        guard file >= 0 else { throw Fault(.outputUnwritable, at: path) }
        defer { close(file) }
        let numbers = [clockSeconds, disk.rawValue]
        let written = numbers.withUnsafeBytes { write(file, $0.baseAddress, $0.count) }
        guard written == 2 * MemoryLayout<Int64>.size else { throw Fault(.outputUnwritable, at: path) }
    }

    func remove() { for name in names + ["library.so"] { TextFile.remove(prefix + name) } }
}
