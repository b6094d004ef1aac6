/// The state of the disk that holds a node's data directory. Raw values are on the wire: never renumber.
public enum DiskState: UInt8, Hashable, Sendable, CaseIterable {
    /// The disk takes writes.
    case well = 0
    /// There is no room.
    case full = 1
    /// The file system is read-only.
    case readOnly = 2
    /// Reading or writing gives errors.
    case failing = 3
    /// A write does not return.
    case hanging = 4

    /// The name used in status documents and on the command line.
    public var name: String {
        switch self {
        case .well: "ok"
        case .full: "full"
        case .readOnly: "read-only"
        case .failing: "failing"
        case .hanging: "hanging"
        }
    }
}
