internal import CLinux
internal import CarillonTerminal
internal import Codes

/// A small text file on a container's volume.
struct VolumeFile {
    let path: String

    init(_ path: String) { self.path = path }

    var exists: Bool { access(path, F_OK) == 0 }

    /// Nil if it does not exist.
    func read() throws(Fault) -> String? {
        exists ? SavedText(try CommandFiles.read(path, bytesMax: 1 << 20).get()).string : nil
    }

    func remove() throws(Fault) {
        guard unlink(path) == 0 || crl_errno() == ENOENT else {
            throw Fault(.outputUnwritable, String(cString: strerror(crl_errno())), at: path)
        }
    }

    /// Replaces the file atomically, unless it already has this text.
    func store(_ text: String, mode: UInt32) throws(Fault) {
        guard try read() != text else { return }
        try KeysCommands.makeDirectory(InitPlace(configuration: path).directory)
        try CommandFiles.write(Array(text.utf8), to: path + ".part", permissions: mode).get()
        guard rename(path + ".part", path) == 0 else {
            throw Fault(.outputUnwritable, String(cString: strerror(crl_errno())), at: path)
        }
    }
}
