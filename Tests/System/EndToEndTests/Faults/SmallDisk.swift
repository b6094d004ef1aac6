import CLinux
import CarillonLocalCluster
import Codes
import Loops

/// A small file system in memory where a node keeps its data, so that a test can fill it. Needs root.
final class SmallDisk {
    private let path: String

    /// Puts it at a directory that a node has not used yet.
    init(at path: String, megabytes: Int = 48) throws {
        self.path = path
        mkdir(path, 0o700)
        try Self.run("/bin/mount", ["-t", "tmpfs", "-o", "size=\(megabytes)m,mode=0700", "carillon-test", path])
    }

    /// Takes all room that is left.
    func fill() throws {
        let file = crl_open(path + "/filling", O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
        guard file >= 0 else { throw Fault(.outputUnwritable, at: path) }
        defer { close(file) }
        let zeros = [UInt8](repeating: 0, count: 4096)
        while write(file, zeros, zeros.count) > 0 {}
    }

    /// Makes room again.
    func clear() { unlink(path + "/filling") }

    /// Ends it; nobody may use it any more.
    func remove() { try? Self.run("/bin/umount", ["-l", path]) }

    private static func run(_ program: String, _ arguments: [String]) throws {
        let child = try ChildProcess(program: program, arguments: arguments, environment: ["PATH=/usr/bin:/bin"])
        guard child.wait() == .exited(0) else {
            throw Fault(.internalTrouble, ([program] + arguments).joined(separator: " ") + " failed")
        }
    }
}
