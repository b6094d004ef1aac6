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

    /// Returns the lowest memory limit in cgroup v1 or v2. In a container the group's own directory is often the root
    /// of the mount, which the walk upwards reaches too.
    static func groupLimit(read: (String) -> String?) -> Int? {
        lowest("memory.max", inVersion1: "memory.limit_in_bytes", read: read)
    }

    /// The lowest number in the file `name` of the process's cgroup and its ancestors.
    static func lowest(_ name: String, inVersion1 formerName: String? = nil, read: (String) -> String?) -> Int? {
        var limits: [Int] = []
        for line in read("/proc/self/cgroup")?.split(separator: "\n") ?? [] {
            let fields: [Substring] = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            guard fields.count == 3, fields[1].isEmpty || fields[1].split(separator: ",").contains("memory") else {
                continue
            }
            guard let file = fields[1].isEmpty ? name : formerName else { continue }
            let root: String = fields[1].isEmpty ? "" : "/memory"
            let parts: [Substring] = fields[2].split(separator: "/")
            for depth in 0...parts.count {
                let path: String = "/sys/fs/cgroup\(root)" + parts[..<depth].map { "/" + $0 }.joined() + "/" + file
                if let limit = read(path).flatMap({ Int($0.prefix { !$0.isWhitespace }) }) { limits.append(limit) }
            }
        }
        return limits.min()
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
