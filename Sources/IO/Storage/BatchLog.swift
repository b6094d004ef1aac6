import Codes

/// The store's contents, as a log of numbered batches in the order of writing (Docs/Decisions/0004).
///
/// The newest entry for a kind and key wins. Loading and sweeping both go from the newest batch to the oldest, so they
/// meet the winning entry first, and a commit needs no index.
///
/// Invariants:
/// - A new batch gets the number `newest + 1`, and only sweeps leave gaps in the numbers. The `gaps` table counts them,
///   so a batch that the disk has lost is detected when the log is opened.
/// - In the batches up to `sweptUpTo`, no kind and key has more than one entry.
/// - A removal that is its key's newest entry is dropped only when no older value remains, so a deleted value cannot
///   reappear.
/// - Each slice of a sweep is one transaction, which does not change what `load` returns.
final class BatchLog {
    /// A pass over the log that removes replaced entries, one `Slice` of adjacent batches at a time. It ignores batches
    /// written after it began.
    struct Sweep {
        /// The number of the log's newest batch when the sweep began.
        let newest: Int64
        /// The number of the batch at which the next slice starts. A sweep moves from newer batches to older ones.
        var next: Int64
        var seen = SeenNames()
        var keptBytes = 0
        /// Whether entries that record a deletion are dropped at once. It is set when sweeping into a `FreshCopy`,
        /// which has no older values that they must hide.
        var dropsRemovals: Bool = false
    }

    /// Adjacent batches, and the entries to keep from them.
    private struct Slice {
        var numbers: ClosedRange<Int64>?
        var count: Int64 = 0
        var bytes = 0
        var kept: [UInt8] = []
    }

    private let database: Database
    private let sliceBytes: Int
    private let insert: Statement
    private let backwards: Statement
    /// Number of the newest batch; it never falls.
    private(set) var newest: Int64
    private var sweep: Sweep?
    /// The newest batch that the last completed sweep covered.
    private var sweptUpTo: Int64
    /// The encoded entries of the batch that is being assembled. The array is reused for the next batch.
    private var open: [UInt8] = []

    /// The total size of all batches in the log, in bytes.
    private(set) var bytes: Int
    /// The bytes that the last completed sweep kept.
    private(set) var sweptBytes: Int
    var isSweeping: Bool { sweep != nil }
    /// Whether anything was written since the last completed sweep began.
    var hasUnswept: Bool { newest > sweptUpTo }

    /// `sliceBytes`: the size at which a batch is closed, and how much one step of a sweep reads.
    init(_ database: Database, sliceBytes: Int) throws(Fault) {
        self.database = database
        self.sliceBytes = sliceBytes
        insert = try database.prepare("INSERT INTO batches (number, entries) VALUES (?1, ?2)")
        backwards = try database.prepare("SELECT number, entries FROM batches WHERE number <= ?1 ORDER BY number DESC")
        let swept = try database.integer("SELECT up_to FROM swept")
        let size = Int(try database.integer("SELECT sum(length(entries)) FROM batches"))
        let last = max(swept, try database.integer("SELECT max(number) FROM batches"))
        guard swept >= 0, last < 1 << 62, try database.integer("SELECT min(number) FROM batches") >= 0 else {
            throw Fault(.storageCorrupt, "a batch number is out of range", at: database.path)
        }
        sweptBytes = min(max(0, Int(try database.integer("SELECT bytes FROM swept"))), size)
        sweptUpTo = swept
        newest = last
        bytes = size
        try checkCount()
    }

    /// Throws if the disk has lost batches, which SQLite may not notice. The numbers missing up to `newest` must equal
    /// the count in the `gaps` table. Only sweeps change that count, so a commit need not write an extra page.
    private func checkCount() throws(Fault) {
        guard try DatabaseSchema.hasGapsTable(database) else { return }
        let count = try database.integer("SELECT count(*) FROM batches")
        guard try database.integer("SELECT count FROM gaps") == newest - count else {
            throw Fault(.storageCorrupt, "some of the \(newest) batches are missing", at: database.path)
        }
    }

    // MARK: Writing

    /// Appends all writes of `batches` to the log in one durable transaction. If it throws, none of them is kept.
    func commit(_ batches: [StoreBatch]) throws(Fault) {
        let before = (newest, bytes)
        do throws(Fault) {
            try database.transaction { () throws(Fault) in
                for batch in batches {
                    for write in batch.writes { try append(write) }
                }
                try closeBatch()
            }
        } catch {
            (newest, bytes) = before
            throw error
        }
    }

    /// Adds one write to the open batch, and inserts that batch once it reaches `sliceBytes`. Call it inside a
    /// transaction, and call `closeBatch` before committing.
    private func append(_ write: RawWrite) throws(Fault) {
        Entry.append(write, to: &open)
        if open.count >= sliceBytes { try closeBatch() }
    }

    private func closeBatch() throws(Fault) {
        guard !open.isEmpty else { return }
        defer { open.removeAll(keepingCapacity: true) }
        try put(open, as: newest + 1)
        newest += 1
        bytes += open.count
    }

    private func put(_ entries: [UInt8], as number: Int64) throws(Fault) {
        try insert.bind(1, number)
        try entries.span.bytes.withUnsafeBytes { entries throws(Fault) in
            try insert.bind(2, entries)
            try insert.run()
        }
    }

    // MARK: Reading

    /// Calls `body` with the newest entry of every kind and key, unless that entry is a removal. Throws if such an
    /// entry has a corrupt value and its kind is in `vitalKinds`.
    func load(vitalKinds: [UInt8] = [], _ body: (Entry) -> Void) throws(Fault) {
        var seen = SeenNames()
        try backwards.bind(1, newest)
        defer { backwards.reset() }
        while try backwards.step() {
            for entry in seen.insert(try entries()) where entry.value != nil {
                guard !vitalKinds.contains(entry.kind) || entry.isWhole else {
                    throw Fault(.storageCorrupt, "a row of kind \(entry.kind) has a bad checksum", at: database.path)
                }
                body(entry)
            }
        }
    }

    /// Counts what `load` would return, from the keys of about `sampleBytes` of the log.
    func census(sampleBytes: Int = 8 << 20) throws(Fault) -> StoreCensus {
        let rate: Int = 1 + bytes / sampleBytes
        var census = StoreCensus()
        var seen = SeenNames()
        try backwards.bind(1, newest)
        defer { backwards.reset() }
        while try backwards.step() {
            let sample: [Entry] = try entries().filter { StoreCensus.samples($0, rate: rate) }
            for entry in seen.insert(sample) where entry.value != nil { census.add(entry, rate: rate) }
        }
        return census
    }

    /// Decodes the entries of the batch at which the `backwards` query stands. They are valid only until its next step.
    private func entries() throws(Fault) -> [Entry] {
        guard let entries = Entry.all(in: backwards.view(1)), !entries.isEmpty else {
            throw Fault(.storageCorrupt, "batch \(backwards.integer(0)) is corrupt", at: database.path)
        }
        return entries
    }

    // MARK: Sweeping

    /// Takes the replaced entries out of one slice, and begins a sweep when none is under way. The other entries keep
    /// their order, so a crash between two slices loses nothing. When this throws, the next sweep begins anew.
    func sweepSlice() throws(Fault) {
        var walk = sweep.take() ?? Sweep(newest: newest, next: newest)
        let slice = try nextSlice(&walk)
        guard let numbers = slice.numbers else { return try finish(walk) }
        if slice.kept.count < slice.bytes {
            let removed = slice.count - (slice.kept.isEmpty ? 0 : 1)
            // Delete first, because on a full disk the insert can only use the space that this frees.
            try database.transaction { () throws(Fault) in
                try database.execute(
                    "DELETE FROM batches WHERE number BETWEEN \(numbers.lowerBound) AND \(numbers.upperBound)")
                if !slice.kept.isEmpty { try put(slice.kept, as: numbers.upperBound) }
                try database.execute("UPDATE gaps SET count = count + \(removed)")
            }
            bytes -= slice.bytes - slice.kept.count
        }
        walk.next = numbers.lowerBound - 1
        walk.keptBytes += slice.kept.count
        sweep = walk
    }

    /// Copies the live entries of the next slice of `walk` into `other`, without changing this log. Returns false when
    /// no slice was left, which completes the sweep.
    func copySlice(_ walk: inout Sweep, to other: BatchLog) throws(Fault) -> Bool {
        let slice = try nextSlice(&walk)
        guard let numbers = slice.numbers else {
            try other.finish(walk)
            return false
        }
        if !slice.kept.isEmpty { try other.put(slice.kept, as: numbers.upperBound) }
        walk.next = numbers.lowerBound - 1
        walk.keptBytes += slice.kept.count
        return true
    }

    /// Copies about `sliceBytes` of the batches after `number` into `other`, unchanged. Returns the number of the last
    /// batch copied, or `number` if there was none.
    func copy(after number: Int64, to other: BatchLog) throws(Fault) -> Int64 {
        let forwards = try database.prepare("SELECT entries FROM batches WHERE number > \(number) ORDER BY number")
        var last: Int64 = number
        var size: Int = 0
        while size < sliceBytes, last < newest {
            guard try forwards.step(), let entries = forwards.bytes(0) else {
                throw Fault(.storageCorrupt, "a batch after \(number) is missing", at: database.path)
            }
            last += 1
            size = size + entries.count
            try other.put(entries, as: last)
        }
        return last
    }

    private func finish(_ walk: Sweep) throws(Fault) {
        try database.execute("UPDATE swept SET up_to = \(walk.newest), bytes = \(walk.keptBytes)")
        sweptUpTo = walk.newest
        sweptBytes = walk.keptBytes
    }

    private func nextSlice(_ walk: inout Sweep) throws(Fault) -> Slice {
        var slice = Slice()
        try backwards.bind(1, walk.next)
        defer { backwards.reset() }
        while slice.bytes < sliceBytes, try backwards.step() {
            let number = backwards.integer(0)
            let size = backwards.view(1).count
            guard number > 0, number <= slice.numbers?.lowerBound ?? walk.next else {
                throw Fault(.storageCorrupt, "batch \(number) is out of order", at: database.path)
            }
            guard slice.numbers == nil || slice.bytes + size <= sliceBytes else { break }
            slice.numbers = number...(slice.numbers?.upperBound ?? number)
            slice.count += 1
            slice.bytes += size
            for entry in walk.seen.insert(try entries()) {
                // Keep a removal for one complete sweep. Until then an older value may exist, and would reappear.
                let isKept: Bool = entry.value != nil || number > sweptUpTo && !walk.dropsRemovals
                if isKept { slice.kept.append(contentsOf: entry.bytes) }
            }
        }
        return slice
    }
}
