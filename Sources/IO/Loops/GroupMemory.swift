/// The memory that this process shares with the others of its container or service. Values are in bytes.
package struct GroupMemory: Hashable, Sendable {
    /// What all of them use, without the page cache.
    package let used: Int
    package let limit: Int

    package init(used: Int, limit: Int) {
        self.used = used
        self.limit = limit
    }

    /// The cgroup with the least free memory, among the process's own and its ancestors. Nil if none has a limit.
    package static var current: GroupMemory? { tightest(read: ProcessMemory.read) }

    static func tightest(read: @escaping (String) -> String?) -> GroupMemory? {
        let limited: [GroupMemory] = ControlGroup.all(read: read).compactMap { group in
            // Version 1 writes "no limit" as a number close to `Int.max`.
            guard let limit = group.limit, limit < .max / 2, let used = group.used else { return nil }
            return GroupMemory(used: used, limit: limit)
        }
        return limited.min { $0.free < $1.free }
    }

    package var free: Int { limit - used }
}
