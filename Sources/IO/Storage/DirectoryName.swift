internal import CLinux
import Codes

/// Records in a file which node a data directory belongs to. A node that started with another node's directory would
/// impersonate that node or be refused by its peers.
enum DirectoryName {
    private static let bytesMax = 256

    /// Throws if the directory belongs to another node. A directory without a name gets `name`. The caller must hold
    /// the directory lock.
    static func claim(_ directory: String, for name: String) throws(Fault) {
        let path = directory + "/node.name"
        let file = crl_open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        guard file >= 0 else { throw Fault(.storageUnusable, "cannot open: \(DirectoryLock.reason())", at: path) }
        defer { close(file) }
        guard try !containsName(name, file, directory) else { return }
        let text = Array("\(name)\n".utf8)
        // A failed write is ignored: opening the database will report a full disk, and the next start tries again.
        if pwrite(file, text, text.count, 0) == text.count { fsync(file) } else { ftruncate(file, 0) }
    }

    /// Throws if the directory belongs to a node other than `name`. Unlike `claim`, it writes nothing.
    static func check(_ directory: String, for name: String) throws(Fault) {
        let file = crl_open(directory + "/node.name", O_RDONLY | O_CLOEXEC, 0)
        guard file >= 0 else { return }
        defer { close(file) }
        _ = try containsName(name, file, directory)
    }

    /// Returns true if the `node.name` file holds `name`, and false if it is empty. Throws if it holds another name.
    private static func containsName(_ name: String, _ file: Int32, _ directory: String) throws(Fault) -> Bool {
        let path = directory + "/node.name"
        var bytes = [UInt8](repeating: 0, count: bytesMax)
        let count = pread(file, &bytes, bytes.count, 0)
        guard count >= 0 else { throw Fault(.storageUnusable, "cannot read: \(DirectoryLock.reason())", at: path) }
        let owner = String(decoding: bytes.prefix(count).prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self)
        guard owner.isEmpty || owner == name else {
            throw Fault(.storageOfAnother, "it belongs to \(owner), but this node is \(name)", at: directory)
        }
        return !owner.isEmpty
    }
}
