import CarillonActivityTypes
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

/// The changes of a split activity that some partition may lack. Each has a row, which is committed together with the
/// change itself and deleted once all partitions have it.
///
/// These invariants hold:
/// - The changes are sorted by position, and each new one gets a higher position than all before it.
/// - `progress.position` is the position of the latest change, even after that change has been removed.
/// - Positions may have gaps. A change is removed early if the next update replaces it, if a recovery drops its event,
///   or if the log is closed.
struct ChangeLog {
    /// At this many changes, new events are refused. Plain updates replace each other, so the log fills only while a
    /// partition is unreachable.
    private static let countMax: Int = 512
    private static let changesPerMessage: Int = 64
    private static let bytesPerMessage: Int = 262_144

    private(set) var progress: SplitProgress
    private var changes: [ActivityChange]
    /// The marks of the events that a recovery dropped before every partition had them.
    private(set) var undelivered: [UInt64] = []

    private let keyState: KeyState
    private let context: OwnerContext

    init(of keyState: KeyState, _ progress: SplitProgress, _ changes: [ActivityChange], context: OwnerContext) {
        self.keyState = keyState
        self.progress = progress
        self.context = context
        self.changes = changes.sorted { $0.position < $1.position }
        self.progress.position = max(progress.position, self.changes.last?.position ?? .zero)
    }

    var isFull: Bool { changes.count >= Self.countMax }

    /// Appends a change at the next position, and returns the event that it makes obsolete, if any.
    @discardableResult mutating func append(_ change: ActivityChange) -> EventReference? {
        let replaced: EventReference? = change.record.flatMap { dropUpdate(replacedBy: $0) }
        var change: ActivityChange = change
        let last: Version = progress.position
        change.position = Version(
            epoch: max(last.epoch, context.shards[keyState.shard].epoch), sequence: last.sequence + 1)
        assert(changes.last?.position ?? .zero < change.position, "the changes are not sorted")
        progress.position = change.position
        changes.append(change)
        context.buffer.write(.change, at: change.position, of: keyState) { change.code(&$0) }
        context.buffer.write(progress, of: keyState)
        return replaced
    }

    /// The next changes to send to a partition that has those up to `position`, as many as fit in a message. `base` is
    /// the position that they follow, or the log's latest if there are none.
    func next(after position: Version) -> (base: Version, changes: [ActivityChange]) {
        var room: Int = Self.bytesPerMessage
        let next: [ActivityChange] = changes.drop { $0.position <= position }.prefix(Self.changesPerMessage).prefix {
            var change: ActivityChange = $0
            defer { room -= Coder.encode { change.code(&$0) }.count }
            return room > 0
        }.map(\.self)
        return (next.isEmpty ? max(position, progress.position) : position, next)
    }

    mutating func remove(where isObsolete: (ActivityChange) -> Bool) {
        for change in changes where isObsolete(change) {
            context.buffer.write(.change, at: change.position, of: keyState, fields: nil)
        }
        changes.removeAll(where: isObsolete)
    }

    /// Marks the newest instance's updates, because a partition may get them only together with the next run's.
    mutating func markEventsAsOfFormerRun() {
        for index in changes.indices where changes[index].markAsOfFormerRun(in: keyState.instance) {
            var change: ActivityChange = changes[index]
            context.buffer.write(.change, at: change.position, of: keyState) { change.code(&$0) }
        }
    }

    /// Drops the changes that `loss` affects. The activity itself has sent those that were due before its split.
    mutating func recover(from loss: DataLoss, splitAt: WallTime) {
        func isAffected(_ record: EventRecord) -> Bool {
            loss.affects(record.state(isSettled: false), dueAt: record.dueAtMilliseconds)
        }
        undelivered = changes.compactMap(\.record).filter { isAffected($0) && $0.dueAtMilliseconds > splitAt }
            .map(\.eventMark)
        remove { $0.record.map(isAffected) ?? false }
    }

    /// Notes that the activity is being forgotten, so that no change matters any more.
    mutating func close() {
        remove { _ in true }
        progress.isOver = true
        context.buffer.write(progress, of: keyState)
    }

    /// Removes the last change if it is a plain update that `next` replaces, since a partition would conflate the two
    /// anyway. Returns the removed event.
    private mutating func dropUpdate(replacedBy next: EventRecord) -> EventReference? {
        guard let last = changes.last, let former = last.record, former.event == .update, next.event == .update,
            former.instance == next.instance, !former.important, !former.flags.contains(.keepsAlert),
            !former.flags.contains(.fallback), next.notBeforeMilliseconds ?? .distantPast <= context.now.wall,
            former.priority <= next.priority
        else { return nil }
        remove { $0.position == last.position }
        return EventReference(former)
    }
}
