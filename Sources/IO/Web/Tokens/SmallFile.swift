internal import CLinux
internal import Codes
internal import Loops

/// Files of tokens and certificates: small, read and written whole.
enum SmallFile {
    /// Reads a whole regular file. Throws a fault with `code` if that fails or the file exceeds `bytesMax`.
    static func read(_ path: String, bytesMax: Int, _ code: Code) throws(Fault) -> [UInt8] {
        let file = try FileContents(path, bytesMax: bytesMax, regularOnly: true, code: code)
        guard !file.isTruncated else { throw Fault(code, "the file exceeds \(bytesMax) bytes", at: path) }
        return file.bytes
    }

    /// Reads a TLS key or certificate chain as strict PEM.
    static func readPEM(_ content: PEMContent, _ path: String) throws(Fault) -> [UInt8] {
        try content.normalized(read(path, bytesMax: 1 << 18, .tlsSettings), code: .tlsSettings, at: path)
    }

    /// Whether the file exists, is small enough and may be read by this process. If so, a failed read had a cause
    /// outside the file, such as a lack of descriptors.
    static func isReadable(_ path: String, bytesMax: Int) -> Bool {
        var status = stat()
        return stat(path, &status) == 0 && status.st_mode & mode_t(S_IFMT) == mode_t(S_IFREG)
            && status.st_size <= bytesMax
            && access(path, R_OK) == 0
    }

    /// Writes a new file; throws if it already exists.
    static func write(_ text: String, to path: String) throws(Fault) {
        try DurableFiles(failingWith: .certificateNotWritten).create(Array(text.utf8), at: path, mode: 0o644)
    }
}
