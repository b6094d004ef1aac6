internal import CLinux

/// Reads the free space of a directory's volume. The call is cheap, but blocks if the disk stalls.
enum FreeSpace {
    /// Bytes that this process may still write, and the size of the volume; nil when the system does not say.
    static func measure(_ directory: String) -> (free: Int64, size: Int64)? {
        var status = statvfs()
        guard statvfs(directory, &status) == 0 else { return nil }
        let block = Int64(clamping: status.f_frsize)
        func bytes(_ blocks: UInt) -> Int64 {
            let (product, isOver) = Int64(clamping: blocks).multipliedReportingOverflow(by: block)
            return isOver ? .max : product
        }
        return (bytes(status.f_bavail), bytes(status.f_blocks))
    }
}
