import Wire

/// The runs that a name knows, by their hashes. It is all that `TokenRules` and a partition need of a `RunMemory`.
package struct KnownRuns: Hashable, Sendable {
    /// The run of the newest instance.
    package enum Latest: Hashable, Sendable {
        case unnamed
        /// The run is open, or has ended for good.
        case named(UInt64)
        /// The automatic end or a reset has ended the run's cards, and a `put` may resume it in the next instance.
        case suspended(UInt64)

        package var run: UInt64? {
            switch self {
            case .unnamed: nil
            case .named(let run), .suspended(let run): run
            }
        }
    }

    package private(set) var latest: Latest
    /// The other runs that are over.
    package private(set) var finished: [UInt64]

    package init(latest: Latest = .unnamed, finished: [UInt64] = []) {
        self.latest = latest
        self.finished = finished
    }

    package init(_ memory: RunMemory, hasLapsed: Bool) {
        self.init(finished: memory.pastRuns)
        if memory.run != 0 {
            latest = hasLapsed ? .suspended(memory.run) : .named(memory.run)
        } else if memory.resetRun != 0 {
            latest = .suspended(memory.resetRun)
        }
    }

    /// The memory in which a partition stores these runs. It keeps a suspended run like one that was reset.
    package func memory(of instance: UInt32) -> RunMemory {
        var memory = RunMemory(instance: instance)
        memory.pastRuns = finished
        switch latest {
        case .unnamed: break
        case .named(let run): memory.run = run
        case .suspended(let run): memory.resetRun = run
        }
        return memory
    }

    /// Codes the last field of a message. Nil takes no bytes.
    static func code(trailing value: inout KnownRuns?, _ coder: inout Coder) {
        guard coder.isReading ? coder.remaining > 0 : value != nil else { return }
        var memory: RunMemory = value?.memory(of: 1) ?? RunMemory()
        coder.field(&memory.run)
        coder.field(&memory.resetRun)
        coder.require(memory.run == 0 || memory.resetRun == 0)
        coder.list(&memory.pastRuns, limit: RunRecord.pastRunsMax, smallest: 8, prefix: .oneByte, blank: 0) {
            $1.field(&$0)
        }
        value = KnownRuns(memory, hasLapsed: false)
    }
}
