internal import Codes

/// Some files of a volume as they were before a change that may have to be undone.
struct VolumeSnapshot {
    private var files: [(file: VolumeFile, text: String?, mode: UInt32)] = []

    /// Each path comes with the permissions that its file is written with.
    init(of paths: [(path: String, mode: UInt32)]) throws(Fault) {
        for (path, mode) in paths { files.append((VolumeFile(path), try VolumeFile(path).read(), mode)) }
    }

    /// Puts back the files that have changed. Returns false if one could not be written.
    func restore() -> Bool {
        let failures: Int = files.count { file, text, mode in
            do throws(Fault) {
                if let text { try file.store(text, mode: mode) } else { try file.remove() }
                return false
            } catch {
                return true
            }
        }
        return failures == 0
    }
}
