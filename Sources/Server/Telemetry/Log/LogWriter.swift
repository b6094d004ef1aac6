internal import CLinux
internal import Loops

/// The one thread that writes log lines, so that a slow or blocked stderr never stalls a loop.
///
/// Lines wait in a bounded mailbox; when it is full they are dropped, counted, and the count is logged as soon as the
/// descriptor takes lines again. At most `linesMax` × about 35 KB wait; a usual line has some 200 bytes.
///
/// Threads: `post` from any; `start` and `stop` once each.
public final class LogWriter: Sendable {
    private struct Tally {
        var dropped: UInt64 = 0
        var reported: UInt64 = 0
        /// The number of lines lost because write(2) failed. Unlike `dropped`, it is not logged, as that would fail
        /// too.
        var unwritten: UInt64 = 0
        /// When a stopping writer abandons its queued lines, in milliseconds since boot; nil until `stop` is called.
        var deadline: Int64?
    }

    private let mailbox: Mailbox<[UInt8]>
    private let tally = Lock(Tally())
    private let thread: LoopThread
    private let descriptor: Int32
    /// The format of log lines.
    public let format: LogFormat
    /// Whether lines begin with a priority for systemd's journal.
    public let journal: Bool

    /// Creates a writer for `descriptor`, which it never closes. Up to `linesMax` lines can wait to be written.
    public init(descriptor: Int32 = 2, format: LogFormat, journal: Bool = false, linesMax: Int = 8192) {
        mailbox = Mailbox(capacity: linesMax)
        thread = LoopThread(name: "log", wakeup: mailbox.wakeup)
        self.descriptor = descriptor
        self.format = format
        self.journal = journal
    }

    /// Whether `descriptor` is the stream that systemd's journal reads: JOURNAL_STREAM names its device and inode.
    public static func isJournal(_ descriptor: Int32 = 2, environment: [String: String]) -> Bool {
        var status = stat()
        guard let stream = environment["JOURNAL_STREAM"], fstat(descriptor, &status) == 0 else { return false }
        return stream == "\(status.st_dev):\(status.st_ino)"
    }

    /// Starts the thread.
    public func start() {
        thread.start { [self] in run() }
    }

    /// Writes the queued lines, for at most `milliseconds`, and ends the thread. Later lines are dropped.
    public func stop(within milliseconds: Int64 = 2000) {
        mailbox.close()
        tally.withLock { $0.deadline = Clock.bootMilliseconds() + milliseconds }
        mailbox.wakeup.signal()
        thread.join()
    }

    /// Lines dropped so far because the mailbox was full, the writer had stopped, or the descriptor refused them.
    public var droppedLines: UInt64 { tally.withLock { $0.dropped + $0.unwritten } }

    /// Queues a whole line without blocking.
    func post(_ line: [UInt8]) {
        if !mailbox.post(line) { tally.withLock { $0.dropped += 1 } }
    }

    private func run() {
        blockPipeSignal()
        var batch: [[UInt8]] = []
        var output: [UInt8] = []
        while true {
            let stopping = tally.withLock { $0.deadline != nil }
            mailbox.take(into: &batch)
            for line in batch { output.append(contentsOf: line) }
            appendDropReport(to: &output)
            if output.isEmpty {
                if stopping { return }
                waitReadable()
                continue
            }
            guard write(output) else { return }
            output.removeAll(keepingCapacity: true)
        }
    }

    /// Blocks SIGPIPE, so that a closed pipe makes write(2) fail instead of killing the process.
    private func blockPipeSignal() {
        var signals = sigset_t()
        sigemptyset(&signals)
        sigaddset(&signals, SIGPIPE)
        pthread_sigmask(SIG_BLOCK, &signals, nil)
    }

    private func waitReadable() {
        var wait = pollfd(fd: mailbox.wakeup.descriptor, events: Int16(POLLIN), revents: 0)
        poll(&wait, 1, -1)
        mailbox.wakeup.clear()
    }

    /// Writes `bytes` to the descriptor. Returns false only if the deadline of `stop` has passed. If a write fails, it
    /// counts the remaining lines as lost and returns true.
    private func write(_ bytes: [UInt8]) -> Bool {
        var offset = 0
        while offset < bytes.count {
            if let deadline = tally.withLock({ $0.deadline }), Clock.bootMilliseconds() >= deadline { return false }
            var wait = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
            guard poll(&wait, 1, 100) > 0 else { continue }
            // A pipe that polls writable takes 4096 bytes without blocking, even in blocking mode.
            let count = bytes.withUnsafeBytes { raw in
                CLinux.write(descriptor, raw.baseAddress! + offset, min(4096, bytes.count - offset))
            }
            if count > 0 {
                offset += count
            } else if crl_errno() != EINTR && crl_errno() != EAGAIN {
                // The write failed, as with a closed pipe or a full disk. These lines are lost, and the process
                // continues.
                let lost = UInt64(bytes[offset...].count { $0 == UInt8(ascii: "\n") })
                tally.withLock { $0.unwritten += lost }
                return true
            }
        }
        return true
    }

    private func appendDropReport(to output: inout [UInt8]) {
        let fresh = tally.withLock { tally in
            defer { tally.reported = tally.dropped }
            return tally.dropped - tally.reported
        }
        guard fresh > 0 else { return }
        let head = LogLine.Head(
            milliseconds: Clock.wallMilliseconds(), level: .warning, message: "log lines dropped", component: "log",
            stage: nil)
        LogLine.append(
            head, context: [:], fields: ["count": .count(fresh)], format: format, journal: journal, to: &output)
    }
}
