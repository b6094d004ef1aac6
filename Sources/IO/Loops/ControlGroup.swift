/// The memory controller's files for one cgroup, in version 1 or 2. Values are in bytes.
struct ControlGroup {
    private let directory: String
    private let isVersion1: Bool
    private let read: (String) -> String?

    /// The process's cgroup and its ancestors. In a container the group's own directory is often the root of the mount,
    /// which the walk upwards reaches too.
    static func all(read: @escaping (String) -> String?) -> [ControlGroup] {
        (read("/proc/self/cgroup")?.split(separator: "\n") ?? []).flatMap { line -> [ControlGroup] in
            let fields: [Substring] = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            guard fields.count == 3 else { return [] }
            let isVersion1: Bool = !fields[1].isEmpty
            guard !isVersion1 || fields[1].split(separator: ",").contains("memory") else { return [] }
            let root: String = isVersion1 ? "/sys/fs/cgroup/memory" : "/sys/fs/cgroup"
            let parts: [Substring] = fields[2].split(separator: "/")
            return (0...parts.count).map { depth in
                let directory: String = root + parts[..<depth].map { "/" + $0 }.joined()
                return ControlGroup(directory: directory, isVersion1: isVersion1, read: read)
            }
        }
    }

    /// Above this the kernel kills a process of the group. Version 1 also reports the limits of ancestors that a
    /// container cannot see, such as that of an ECS task.
    var limit: Int? {
        guard isVersion1 else { return number(in: "memory.max") }
        return [number(in: "memory.limit_in_bytes"), sum(of: ["hierarchical_memory_limit"])].compactMap(\.self).min()
    }

    /// Above this the kernel throttles the group.
    var high: Int? { isVersion1 ? nil : number(in: "memory.high") }

    /// What the group's processes use. It omits the page cache, which fills any limit and is given up when needed.
    var used: Int? {
        let version2: [Substring] = ["anon", "shmem", "sock", "slab_unreclaimable", "pagetables", "kernel_stack"]
        return sum(of: isVersion1 ? ["total_rss", "total_shmem"] : version2)
    }

    private func number(in file: String) -> Int? {
        read(directory + "/" + file).flatMap { Int($0.prefix { !$0.isWhitespace }) }
    }

    /// The sum of these lines of `memory.stat`; nil if it has none of them.
    private func sum(of names: [Substring]) -> Int? {
        let values: [Int] = (read(directory + "/memory.stat")?.split(separator: "\n") ?? []).compactMap { line in
            let words: [Substring] = line.split(separator: " ")
            return words.count == 2 && names.contains(words[0]) ? Int(words[1]) : nil
        }
        return values.isEmpty ? nil : values.reduce(0, +)
    }
}
