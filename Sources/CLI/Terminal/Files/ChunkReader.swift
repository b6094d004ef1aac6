internal import CLinux
package import Codes

/// Reads a text file of any size, or standard input for `-`, in pieces.
package final class ChunkReader {
    private let descriptor: Int32
    private let name: String
    private let notText: Code
    private var isAtStart: Bool = true
    /// Which byte of a UTF-16 code unit is the high one; nil for UTF-8.
    private var highByte: Int?
    /// The part of a UTF-16 character that the last piece ended in.
    private var partial: [UInt8] = []

    /// `notText` is the code with which `next` refuses a compressed file or broken UTF-16.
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
        guard isAtStart else { return try converted(bytes) }
        isAtStart = false
        guard !bytes.starts(with: [0x1F, 0x8B]) else {
            throw Fault(notText, "the file is compressed; pipe it through zcat and pass -", at: name)
        }
        highByte = bytes.prefix(2).firstIndex { $0 == 0 || $0 == 0xFE }
        return try converted(bytes)
    }

    private func converted(_ bytes: [UInt8]) throws(Fault) -> [UInt8] {
        guard let highByte else { return bytes }
        partial += bytes
        var units: [UInt16] = stride(from: 0, to: partial.count - 1, by: 2).map { (index: Int) -> UInt16 in
            let high: UInt8 = partial[index + highByte]
            let low: UInt8 = partial[index + 1 - highByte]
            return UInt16(high) << 8 | UInt16(low)
        }
        if !bytes.isEmpty, units.last.map(UTF16.isLeadSurrogate) == true { units.removeLast() }
        partial.removeFirst(2 * units.count)
        guard let text = String(validating: units, as: UTF16.self), !bytes.isEmpty || partial.isEmpty else {
            throw Fault(notText, "the file is truncated or not text; save it as UTF-8", at: name)
        }
        return text.isEmpty && !bytes.isEmpty ? try next() : Array(text.utf8)
    }

    /// Whether `path` can be read twice, unlike a pipe.
    package static func isRegularFile(_ path: String) -> Bool {
        var status = stat()
        return path != "-" && stat(path, &status) == 0 && status.st_mode & mode_t(S_IFMT) == mode_t(S_IFREG)
    }
}
