internal import CLinux
package import Codes

/// Writes a file that only its owner can read, and that gets its name only when it is complete and on disk. Standard
/// output (`-`), pipes and devices are written directly.
package final class PrivateOutput {
    private let descriptor: Int32
    private let path: String
    private var partialPath: String?

    package init(_ given: String) throws(Fault) {
        var status = stat()
        if given == "-" || given == "/dev/stdout" {
            path = "standard output"
            descriptor = dup(1)
        } else if stat(given, &status) == 0, status.st_mode & mode_t(S_IFMT) != mode_t(S_IFREG) {
            path = given
            descriptor = crl_open(given, O_WRONLY | O_CLOEXEC, 0)
        } else {
            let target = realpath(given, nil)
            defer { free(target) }
            path = target.map { String(cString: $0) } ?? given
            (descriptor, partialPath) = Descriptor.createUnique(prefix: path + ".partial-")
        }
        guard descriptor >= 0 else { throw failure }
    }

    deinit {
        if descriptor >= 0 { close(descriptor) }
        if let partialPath { unlink(partialPath) }
    }

    private var failure: Fault { Fault(.outputUnwritable, Descriptor.errorText(), at: path) }

    package func write(_ bytes: [UInt8]) throws(Fault) {
        guard Descriptor.writeAll(descriptor, bytes) else { throw failure }
    }

    package func finish() throws(Fault) {
        guard let partial = partialPath else { return }
        guard fsync(descriptor) == 0, rename(partial, path) == 0 else { throw failure }
        partialPath = nil
        let directory: Int32 = crl_open(path.lastIndex(of: "/").map { String(path[...$0]) } ?? ".", O_RDONLY, 0)
        guard directory >= 0 else { return }
        fsync(directory)
        close(directory)
    }
}

extension Descriptor {
    /// Creates a file with mode 0600. On failure the descriptor is negative and there is no path.
    static func createUnique(prefix: String) -> (descriptor: Int32, path: String?) {
        let path: String = prefix + String(UInt32.random(in: 0...UInt32.max), radix: 36)
        let descriptor: Int32 = crl_open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        return (descriptor, descriptor < 0 ? nil : path)
    }
}
