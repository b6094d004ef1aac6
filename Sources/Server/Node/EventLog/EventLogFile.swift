internal import CLinux
internal import CarillonAPI
internal import Codes
internal import LiveActivity
internal import Loops

/// The event log's file, with one `LogChunk` on each line. Additions are not synced, so a power failure may lose the
/// last ones. A line that cannot be read is skipped.
struct EventLogFile {
    static let name: String = "event-log.ndjson"

    private let path: String
    private let bytesMax: Int
    /// The bytes that may still be appended.
    private var room: Int = 0

    init(directory: String, bytesMax: Int = 16 << 20) {
        path = directory + "/" + Self.name
        self.bytesMax = bytesMax
    }

    private var draftPath: String { path + ".new" }
    /// An empty file, which a full disk can still hold.
    private var gapPath: String { path + ".gap" }

    /// Whether entries could not be written since the last rewrite.
    var hasGap: Bool { access(gapPath, F_OK) == 0 }

    func read() -> [LogChunk] { chunks(in: readBytes() ?? []) }

    private func readBytes() -> [UInt8]? {
        try? FileContents(path, bytesMax: bytesMax, regularOnly: true, code: .malformed).bytes
    }

    private func chunks(in contents: [UInt8]) -> [LogChunk] {
        contents.split(separator: UInt8(ascii: "\n")).compactMap { line in
            let bytes: [UInt8] = Array(line)
            return (try? JSONValue(parsing: bytes.span, limits: JSONLimits(bytesMax: bytesMax))).map(LogChunk.init)
        }
    }

    /// Returns false if the file must be rewritten instead, because it is full, missing or not writable.
    mutating func append(_ chunk: LogChunk) -> Bool {
        let line: [UInt8] = Self.line(chunk)
        room -= line.count
        return room >= 0 && Self.write(line, to: path, flags: O_APPEND) == nil
    }

    /// Replaces the file with as many of `chunks` as fit in three quarters of its limit. Returns the system's error on
    /// a failure. The old file then stays.
    mutating func rewrite(_ chunks: [LogChunk]) -> String? {
        var bytes: [UInt8] = []
        for line in chunks.lazy.map(Self.line) where bytes.count + line.count <= bytesMax / 4 * 3 { bytes += line }
        room = bytesMax / 4
        let failure: String? =
            Self.write(bytes, to: draftPath, flags: O_CREAT | O_TRUNC | O_DSYNC)
            ?? (rename(draftPath, path) == 0 ? nil : Self.systemError)
        unlink(failure == nil ? gapPath : draftPath)
        if failure != nil { _ = Self.write([], to: gapPath, flags: O_CREAT) }
        return failure
    }

    /// Removes names in place, which needs no free space. If that fails too, the file is emptied, because they must go.
    func scrub(_ change: ([LogChunk]) -> [LogChunk]) {
        // A file that cannot be read just now is not empty. The next attempt to rewrite it comes here again.
        guard let contents = readBytes() else { return }
        let written: [LogChunk] = chunks(in: contents)
        let scrubbed: [LogChunk] = change(written)
        let bytes: [UInt8] = scrubbed.flatMap(Self.line)
        // Each case drops the half line of a failed append, whose names no erasure would find.
        if Self.write(bytes, to: path, flags: O_DSYNC) == nil {
            truncate(path, bytes.count)
        } else if scrubbed == written {
            truncate(path, contents.lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0)
        } else {
            truncate(path, 0)
        }
    }

    func remove() { for file in [path, draftPath, gapPath] { unlink(file) } }

    private static var systemError: String { String(cString: strerror(crl_errno())) }

    private static func line(_ chunk: LogChunk) -> [UInt8] {
        var json = JSONWriter()
        chunk.write(to: &json)
        return json.bytes + [UInt8(ascii: "\n")]
    }

    private static func write(_ bytes: [UInt8], to path: String, flags: Int32) -> String? {
        let file: Int32 = crl_open(path, O_WRONLY | O_CLOEXEC | O_NOFOLLOW | flags, 0o600)
        guard file >= 0 else { return systemError }
        defer { close(file) }
        var rest: ArraySlice<UInt8> = bytes[...]
        while !rest.isEmpty {
            let count: Int = rest.withUnsafeBytes { CLinux.write(file, $0.baseAddress, $0.count) }
            guard count > 0 else { return systemError }
            rest = rest.dropFirst(count)
        }
        return nil
    }
}
