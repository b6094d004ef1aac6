internal import CLinux
internal import CarillonTerminal
internal import Codes
internal import Loops

/// A small text file on a container's volume.
struct VolumeFile {
    private static let files = DurableFiles(failingWith: .outputUnwritable)

    let path: String

    init(_ path: String) { self.path = path }

    var exists: Bool { access(path, F_OK) == 0 }

    /// Nil if it does not exist.
    func read() throws(Fault) -> String? {
        exists ? SavedText(try CommandFiles.read(path, bytesMax: 1 << 20).get()).string : nil
    }

    func remove() throws(Fault) { try Self.files.remove(path) }

    /// Replaces the file atomically and durably, unless it already has this text.
    func store(_ text: String, mode: UInt32) throws(Fault) {
        guard try read() != text else { return }
        try KeysCommands.makeDirectory(InitPlace(configuration: path).directory)
        try Self.files.replace(Array(text.utf8), at: path, mode: mode)
    }
}
