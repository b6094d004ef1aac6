/// The exit status of a process, following sysexits(3). The `check` commands use 0 to 3 instead.
public enum ExitStatus: Int32, Sendable, CaseIterable {
    /// The command succeeded.
    case success = 0
    /// The command ran, but what it checks does not hold, as with a violated guarantee or a failed verification.
    case failed = 1
    /// The cluster responded and is unhealthy. A cluster that does not respond gives `unavailable`.
    case unhealthy = 5
    /// The command line is wrong.
    case usage = 64
    /// Input data is wrong.
    case data = 65
    /// An input file is missing or unreadable.
    case noInput = 66
    /// The endpoint did not respond.
    case unavailable = 69
    /// A bug in Carillon.
    case internalError = 70
    /// A file could not be created or written.
    case cannotCreate = 73
    /// Reading or writing failed.
    case io = 74
    /// A temporary failure: the command may succeed if it is repeated.
    case temporary = 75
    /// The caller is not authenticated, or lacks permission.
    case permission = 77
    /// The configuration is wrong.
    case config = 78
    /// Ended by Ctrl-C.
    case interrupted = 130
}
