internal import CLinux
package import Codes

/// Reads a text file of any size, or standard input for `-`, in pieces.
package final class ChunkReader {
    private let descriptor: Int32
    private let name: String
    private let notText: Code
    /// Nil until the first piece is read.
    private var decoder: TextDecoder?

    /// `notText` is the code with which `next` refuses a compressed file and broken or unmarked UTF-16.
    package init(_ path: String, notText: Code = .inputUnreadable) throws(Fault) {
        self.notText = notText
        name = path == "-" ? "standard input" : path
        descriptor = path == "-" ? 0 : crl_open(path, O_RDONLY | O_CLOEXEC, 0)
        guard descriptor >= 0 else { throw Fault(.inputUnreadable, Descriptor.errorText(), at: path) }
    }

    deinit { if descriptor > 0 { close(descriptor) } }

    /// The next piece in UTF-8; empty at the end. A UTF-16 file is converted.
    package func next() throws(Fault) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: 1 << 18)
        var count = 0
        repeat { count = read(descriptor, &bytes, bytes.count) } while count < 0 && crl_errno() == EINTR
        guard count >= 0 else { throw Fault(.inputUnreadable, Descriptor.errorText(), at: name) }
        bytes.removeLast(bytes.count - count)
        var decoder: TextDecoder = if let decoder = self.decoder { decoder } else { try makeDecoder(start: bytes) }
        guard let text = decoder.convert(bytes), !bytes.isEmpty || decoder.isComplete else {
            throw Fault(notText, "the file is truncated or not text; save it as UTF-8", at: name)
        }
        self.decoder = decoder
        return text.isEmpty && !bytes.isEmpty ? try next() : text
    }

    private func makeDecoder(start: [UInt8]) throws(Fault) -> TextDecoder {
        guard !start.starts(with: [0x1F, 0x8B]) else {
            throw Fault(notText, "the file is compressed; pipe it through zcat and pass -", at: name)
        }
        try TextDecoder.requireMark(start, code: notText, at: name)
        return TextDecoder(start: start)
    }

    /// Whether `path` can be read twice, unlike a pipe.
    package static func isRegularFile(_ path: String) -> Bool {
        var status = stat()
        return path != "-" && stat(path, &status) == 0 && status.st_mode & mode_t(S_IFMT) == mode_t(S_IFREG)
    }
}
