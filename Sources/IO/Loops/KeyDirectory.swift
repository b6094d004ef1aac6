internal import CLinux
package import Codes

/// Finds certificate and token files in the directory that holds a node's keys.
///
/// Callers name files as `DIRECTORY/ROLE/FILE`. The file may also be `DIRECTORY/ROLE.FILE`, because a Kubernetes Secret
/// has no subdirectories. A file `NAME.private_key` can replace both `NAME.key` and `NAME.key_secret`.
package enum KeyDirectory {
    /// The extension of a file that holds only a secret CURVE key, from which the public key is derived.
    package static let privateKeyEnding: String = ".private_key"

    /// Returns the first existing file among `DIRECTORY/ROLE/FILE` (`path`), `DIRECTORY/ROLE.FILE` and their
    /// `.private_key` variants. Returns `path` if none exists.
    package static func locate(_ path: String) -> String {
        var paths: [String] = [path]
        if let slash = path.lastIndex(of: "/") { paths.append("\(path[..<slash]).\(path[slash...].dropFirst())") }
        for ending in [".key", ".key_secret"] where path.hasSuffix(ending) {
            paths += paths.map { String($0.dropLast(ending.count)) + privateKeyEnding }
        }
        return paths.first { access($0, F_OK) == 0 } ?? path
    }

    /// Lists the files of `directory`, which is `DIRECTORY/ROLE`, together with those named `DIRECTORY/ROLE.FILE`. The
    /// names are sorted, and `NAME.private_key` appears as `NAME.key`. Returns nil if neither the directory nor such a
    /// file exists.
    package static func names(in directory: String) throws(Fault) -> [String]? {
        let parent: String = directory.lastIndex(of: "/").map { String(directory[...$0]) } ?? ""
        let prefix = String(directory.dropFirst(parent.count)) + "."
        let nested: [String]? = try entries(of: directory)
        // If the role's directory is readable but its parent cannot be listed, skip the parent instead of failing.
        let siblings: [String]? = nested != nil && access(parent + ".", R_OK) != 0 ? nil : try entries(of: parent + ".")
        let flat: [String] = (siblings ?? []).filter { $0.hasPrefix(prefix) }
            .map { String($0.dropFirst(prefix.count)) }.filter { $0.contains(".") }
        guard nested != nil || !flat.isEmpty else { return nil }
        let names: [String] = ((nested ?? []) + flat).map { name in
            name.hasSuffix(privateKeyEnding) ? String(name.dropLast(privateKeyEnding.count)) + ".key" : name
        }
        return Set(names).sorted()
    }

    /// Whether `directory`, which is `DIRECTORY/ROLE`, exists, or else some file is named `DIRECTORY/ROLE.FILE`.
    package static func exists(_ directory: String) -> Bool {
        access(directory, F_OK) == 0 || (try? names(in: directory)) != nil
    }

    /// Whether there is anything at `path` but an empty directory. What cannot be listed counts.
    package static func holdsData(_ path: String) -> Bool {
        do { return try entries(of: path)?.isEmpty == false } catch { return true }
    }

    private static func entries(of directory: String) throws(Fault) -> [String]? {
        guard let stream = opendir(directory) else {
            if crl_errno() == ENOENT { return nil }
            throw Fault(.allowListUnreadable, String(cString: strerror(crl_errno())), at: directory)
        }
        defer { closedir(stream) }
        var names: [String] = []
        while let entry = readdir(stream) { names.append(String(cString: crl_entry_name(entry))) }
        return names.filter { $0 != "." && $0 != ".." }
    }

    /// Whether a missing key directory was removed on purpose, so that its keys count as revoked.
    ///
    /// Kubernetes and git remove a directory with its last file, and that key must not stay valid. The result is false
    /// if the parent directory is missing or empty, or `directory` is a dangling link: that suggests a vanished volume,
    /// which revokes nothing.
    package static func isWithdrawn(missing directory: String) -> Bool {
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
