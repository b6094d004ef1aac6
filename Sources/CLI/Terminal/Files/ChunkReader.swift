internal import CLinux
package import Codes

/// Reads a text file of any size, or standard input for `-`, in pieces.
package final class ChunkReader {
    private let descriptor: Int32
    private let name: String
    private var isAtStart: Bool = true

    package init(_ path: String) throws(Fault) {
        name = path == "-" ? "standard input" : path
        descriptor = path == "-" ? 0 : crl_open(path, O_RDONLY | O_CLOEXEC, 0)
        guard descriptor >= 0 else { throw Fault(.inputUnreadable, Descriptor.errorText(), at: path) }
    }

    deinit { if descriptor > 0 { close(descriptor) } }

    /// The next piece in UTF-8; empty at the end. A UTF-16 file is converted in one piece.
    package func next() throws(Fault) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: 1 << 18)
        var count = 0
        repeat { count = read(descriptor, &bytes, bytes.count) } while count < 0 && crl_errno() == EINTR
        guard count >= 0 else { throw Fault(.inputUnreadable, Descriptor.errorText(), at: name) }
        bytes.removeLast(bytes.count - count)
        guard isAtStart else { return bytes }
        isAtStart = false
        guard !bytes.starts(with: [0x1F, 0x8B]) else {
            throw Fault(.inputUnreadable, "the file is compressed; pipe it through zcat and pass -", at: name)
        }
        guard bytes.prefix(2).contains(where: { $0 == 0 || $0 >= 0xFE }) else { return bytes }
        return SavedText(bytes + (try Descriptor.readAll(descriptor, bytesMax: .max, name: name).get())).bytes
    }
}
