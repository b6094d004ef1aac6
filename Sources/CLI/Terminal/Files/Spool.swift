internal import CLinux
package import Codes

/// Keeps bytes for a second pass. Beyond `memoryBytes` they go into a nameless file in TMPDIR.
package final class Spool {
    private let memoryBytes: Int
    private let directory: String = getenv("TMPDIR").map { String(cString: $0) } ?? "/tmp"
    private var buffer: [UInt8] = []
    private var descriptor: Int32 = -1
    private var readOffset: Int = 0

    package init(memoryBytes: Int = 8 << 20) { self.memoryBytes = memoryBytes }

    deinit { if descriptor >= 0 { close(descriptor) } }

    private var failure: Fault {
        Fault(.outputUnwritable, "cannot use a temporary file: \(Descriptor.errorText()); set TMPDIR", at: directory)
    }

    package func append(_ bytes: [UInt8]) throws(Fault) {
        buffer += bytes
        guard buffer.count > memoryBytes else { return }
        if descriptor < 0 {
            let file = Descriptor.createUnique(prefix: directory + "/carillon-")
            guard let path = file.path else { throw failure }
            descriptor = file.descriptor
            unlink(path)
        }
        guard Descriptor.writeAll(descriptor, buffer) else { throw failure }
        buffer.removeAll(keepingCapacity: true)
    }

    /// The next piece of what was appended; empty at the end.
    package func next() throws(Fault) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: 1 << 18)
        let count: Int = descriptor < 0 ? 0 : pread(descriptor, &bytes, bytes.count, readOffset)
        guard count >= 0 else { throw failure }
        readOffset += count
        guard count == 0 else { return Array(bytes[..<count]) }
        defer { buffer = [] }
        return buffer
    }
}
