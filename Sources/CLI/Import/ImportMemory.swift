internal import Codes
internal import Loops

/// Stops an import before its container runs out of memory. The kernel would kill the largest process, which is usually
/// the node.
struct ImportMemory {
    /// The rows between two measurements. They add about 0.2 MB to the import, and 1 MB to a node.
    private static let rowsPerCheck: Int = 1_000

    private let measure: () -> GroupMemory?
    private var rows: Int = 0

    init(measure: @escaping () -> GroupMemory? = { GroupMemory.current }) { self.measure = measure }

    /// Call this for each row that is read.
    mutating func admit(line: Int) throws(Fault) {
        rows += 1
        guard rows.isMultiple(of: Self.rowsPerCheck), let memory = measure(),
            memory.free < Self.reserve(of: memory.limit)
        else { return }
        let detail: String =
            "the import stopped at line \(line), because the processes of its container use \(memory.used >> 20) of "
            + "\(memory.limit >> 20) MiB"
        throw Fault(.importMemoryShort, detail)
    }

    /// Half of the headroom that a node keeps (`MemoryLoad`), so that a full node alone does not stop the import. A
    /// large container needs no more than a medium one.
    private static func reserve(of limit: Int) -> Int { min(64 << 20, max(limit / 20, min(limit / 8, 24 << 20))) }
}
