internal import CarillonAPI

/// The contents of one node's event log, and the rules for what it keeps. Times are in milliseconds since 1970.
///
/// Invariants:
/// - `entries` is ordered by number, and has at most `entriesMax` elements.
/// - Whenever a name or an entry is removed, the next `takeChange` asks for a rewrite. The file therefore holds no name
///   that an erasure or the retention could miss here.
struct LogBook {
    /// What the file needs to match the book.
    enum Change: Equatable {
        case append(LogChunk)
        case rewrite
    }

    static let entriesMax: Int = 5_000
    private static let erasedMax: Int = 50_000
    private static let lossesMax: Int = 16
    /// The cluster remembers an erasure for a day, so a node that returns later must have no names left.
    private static let nameMillisecondsMax: Int64 = 86_400_000

    private(set) var entries: [LoggedEvent] = []
    private(set) var counts = HourlyCounts()
    private(set) var refusals = LatestRefusals()
    /// The activities that this node has erased as their owner, the oldest first.
    private(set) var erased: [ErasedActivity] = []
    private(set) var lastNumber: Int64 = 0
    private(set) var losses: [LogLoss] = []
    private let nameMilliseconds: Int64
    private var sweptAt: Int64 = 0
    private var unwritten = LogChunk()
    private var needsRewrite: Bool = true
    /// The number of the last entry that has reached the file.
    private var savedNumber: Int64 = 0
    /// Entries with names that have made room here, and stay in the file for as long as it cannot be rewritten.
    private var onlyInFile: [LoggedEvent] = []

    init(activityKeepMilliseconds: Int64) { nameMilliseconds = min(activityKeepMilliseconds, Self.nameMillisecondsMax) }

    /// Everything that belongs in the file, in small pieces and the most valuable first.
    var chunks: [LogChunk] {
        func pieces<Element>(_ all: [Element]) -> [[Element]] {
            stride(from: 0, to: all.count, by: 100).map { Array(all[$0...].prefix(100)) }
        }
        return pieces(losses).map { LogChunk(losses: $0) } + pieces(erased).map { LogChunk(erased: $0) }
            + pieces(counts.all).map { LogChunk(counts: $0) }
            + pieces(entries).reversed().map { LogChunk(entries: $0) }
    }

    mutating func restore(_ chunks: [LogChunk]) {
        entries = chunks.flatMap(\.entries).sorted { $0.number < $1.number }
        erased = chunks.flatMap(\.erased)
        losses = chunks.flatMap(\.losses)
        for row in chunks.flatMap(\.counts) { counts.add(row) }
        lastNumber = entries.last?.number ?? 0
        noteSaved()
        makeRoom()
    }

    /// Records that the restored file lacks what came after its last entry.
    mutating func noteLoss(until now: Int64) {
        var loss = LogLoss()
        loss.since = entries.last?.time ?? 0
        loss.until = now
        losses = losses.suffix(Self.lossesMax - 1) + [loss]
    }

    /// Records that the file matches the book.
    mutating func noteSaved() {
        savedNumber = lastNumber
        onlyInFile = []
    }

    /// The lines of an outdated file without what has been erased or has expired since. None of them grows.
    func scrubbing(_ written: [LogChunk]) -> [LogChunk] {
        let named = Set<Int64>((entries + onlyInFile).filter(\.hasNames).map(\.number))
        return written.map { old in
            var chunk: LogChunk = old
            for index in chunk.entries.indices where !named.contains(chunk.entries[index].number) {
                if chunk.entries[index].hasNames { chunk.entries[index].removeNames() }
            }
            chunk.erased.removeAll { $0.time < erased.first?.time ?? .max }
            return chunk
        }
    }

    mutating func add(_ batch: LogSampler.Batch) {
        for var entry in batch.entries {
            // Following the clock keeps a caller's cursor valid across a restart that loses the log.
            lastNumber = max(lastNumber + 1, entry.time)
            entry.number = lastNumber
            let cause: LogCause = entry.cause
            let row =
                LogCount(at: entry.time, cause.kind, producer: cause.producer, reason: cause.reason, count: entry.count)
            entries.append(entry)
            counts.add(row)
            unwritten.entries.append(entry)
            unwritten.counts.append(row)
        }
        for revision in batch.revisions.all { refusals.revise(revision) }
        for refusal in batch.refusals.all { refusals.add(refusal) }
        makeRoom()
    }

    /// Remembers activities that this node has erased, so that its peers can ask for them.
    mutating func addErased(_ pseudonyms: [String], now: Int64) {
        for pseudonym in pseudonyms {
            let activity: ErasedActivity = .init(time: max(now, (erased.last?.time ?? 0) + 1), pseudonym: pseudonym)
            erased.append(activity)
            unwritten.erased.append(activity)
        }
        erased.removeFirst(max(0, erased.count - Self.erasedMax))
    }

    /// Removes the names and the user of the selected entries. Their causes and counts stay.
    mutating func removeNames(where isSelected: (LoggedEvent) -> Bool) {
        refusals.removeAll(where: isSelected)
        if onlyInFile.contains(where: isSelected) {
            onlyInFile.removeAll(where: isSelected)
            needsRewrite = true
        }
        for index in entries.indices where entries[index].hasNames && isSelected(entries[index]) {
            entries[index].removeNames()
            needsRewrite = true
        }
    }

    /// Removes what would be too old at the next sweep. Sweeps are spaced, because each may rewrite the file.
    mutating func expire(now: Int64) {
        let interval: Int64 = nameMilliseconds / 30
        guard abs(now - sweptAt) >= interval else { return }
        sweptAt = now
        let kept: ClosedRange<Int64> = now - nameMilliseconds + 2 * interval...now + interval
        removeNames { !kept.contains($0.time) }
        let formerCount: Int = entries.count + erased.count
        entries.removeAll { $0.time < now - LogCount.keepMilliseconds }
        erased.removeAll { $0.time < now - Self.nameMillisecondsMax }
        counts.removeHours(before: now - LogCount.keepMilliseconds)
        losses.removeAll { $0.until < now - LogCount.keepMilliseconds }
        if entries.count + erased.count < formerCount { needsRewrite = true }
    }

    mutating func takeChange() -> Change {
        defer {
            unwritten = LogChunk()
            needsRewrite = false
        }
        return needsRewrite ? .rewrite : .append(unwritten)
    }

    /// Frees a fifth of a full book, at the expense of the causes that have the most entries.
    private mutating func makeRoom() {
        guard entries.count > Self.entriesMax else { return }
        let target: Int = Self.entriesMax * 4 / 5
        var groups: [[LoggedEvent]] = Array(Dictionary(grouping: entries, by: \.cause).values)
        var excess: Int = entries.count - target
        while excess > 0, let most = groups.map(\.count).max(), most > 1 {
            for index in groups.indices where groups[index].count == most && excess > 0 {
                groups[index] = Self.thinned(groups[index])
                excess -= most - groups[index].count
            }
        }
        let saved: [LoggedEvent] = entries.filter { $0.hasNames && $0.number <= savedNumber }
        entries = groups.joined().sorted { $0.number < $1.number }.suffix(target)
        let kept = Set<Int64>(entries.map(\.number))
        onlyInFile += saved.filter { !kept.contains($0.number) }
        needsRewrite = true
    }

    /// Adds up to a quarter of the entries to the counts of their predecessors. It picks those that follow most closely
    /// for their age, so the start of each incident stays, and recent entries stay denser than old ones.
    private static func thinned(_ similar: [LoggedEvent]) -> [LoggedEvent] {
        let end: Int64 = similar.map(\.time).max() ?? 0
        func distance(_ index: Int) -> Double {
            Double(abs(similar[index].time - similar[index - 1].time) + 1) / Double(end - similar[index].time + 1)
        }
        let candidates: [Int] = stride(from: 1, to: similar.count, by: 2).sorted { distance($0) < distance($1) }
        let dropped = Set<Int>(candidates.prefix(max(1, similar.count / 4)))
        var kept: [LoggedEvent] = []
        for (index, entry) in similar.enumerated() {
            if dropped.contains(index) { kept[kept.count - 1].count += entry.count } else { kept.append(entry) }
        }
        return kept
    }
}
