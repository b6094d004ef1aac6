internal import CLinux

/// The rule for a directory of certificates or tokens that does not exist.
public enum KeyDirectory {
    /// Whether a missing directory withdraws what it held. Kubernetes and git drop a directory with its last file, and
    /// that key must not stay in force. A volume that has vanished withdraws nothing: it leaves the directory above
    /// missing or empty, or a link that leads nowhere.
    public static func isWithdrawn(missing directory: String) -> Bool {
        var status = stat()
        let parent = directory.lastIndex(of: "/").map { String(directory[...$0]) } ?? "."
        guard lstat(directory, &status) != 0, let stream = opendir(parent) else { return false }
        defer { closedir(stream) }
        while let entry = readdir(stream) {
            let name = String(cString: crl_entry_name(entry))
            if name != ".", name != ".." { return true }
        }
        return false
    }
}
