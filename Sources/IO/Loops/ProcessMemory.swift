internal import CLinux

/// How much memory this process uses, and how much it may use before the kernel kills it. Values are in bytes.
package enum ProcessMemory {
    /// The resident memory; nil if /proc cannot be read.
    package static var resident: Int? {
        let words: [Substring] = read("/proc/self/statm")?.split(separator: " ") ?? []
        return words.count > 1 ? Int(words[1]).map { $0 * sysconf(Int32(_SC_PAGESIZE)) } : nil
    }

    /// The lowest memory limit of the process's cgroup and its ancestors, capped at the machine's physical memory.
    package static var limit: Int {
        let machine: Int = sysconf(Int32(_SC_PHYS_PAGES)) * sysconf(Int32(_SC_PAGESIZE))
        return min(machine, groupLimit(read: read) ?? .max)
    }

    static func groupLimit(read: @escaping (String) -> String?) -> Int? {
        ControlGroup.all(read: read).compactMap(\.limit).min()
    }

    static func read(_ path: String) -> String? {
        let descriptor: Int32 = crl_open(path, O_RDONLY | O_CLOEXEC, 0)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        var buffer: [UInt8] = Array(repeating: 0, count: 4096)
        let count: Int = CLinux.read(descriptor, &buffer, buffer.count)
        return count > 0 ? String(decoding: buffer.prefix(count), as: UTF8.self) : nil
    }
}
