/// What can leave this process short of memory before it reaches its own limit. Values are in bytes.
package struct HostMemory: Hashable, Sendable {
    package let available: Int
    package let total: Int
    /// The lowest `memory.high` of the process's cgroup and its ancestors.
    package let throttledAbove: Int?

    package init(available: Int, total: Int, throttledAbove: Int? = nil) {
        self.available = available
        self.total = total
        self.throttledAbove = throttledAbove
    }

    init?(read: @escaping (String) -> String?) {
        let lines: [Substring] = read("/proc/meminfo")?.split(separator: "\n") ?? []
        func bytes(_ label: String) -> Int? {
            lines.first { $0.hasPrefix(label) }.flatMap { Int($0.filter(\.isNumber)) }.map { $0 << 10 }
        }
        guard let available = bytes("MemAvailable:"), let total = bytes("MemTotal:") else { return nil }
        let high: Int? = ControlGroup.all(read: read).compactMap(\.high).min()
        self.init(available: available, total: total, throttledAbove: high)
    }

    /// Nil if /proc cannot be read.
    package static var current: HostMemory? { HostMemory(read: ProcessMemory.read) }

    package var isShort: Bool { available < min(total / 10, 1 << 30) }
}
