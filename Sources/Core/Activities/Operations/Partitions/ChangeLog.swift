import CarillonActivityTypes
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

/// The changes of a split activity that some partition may lack. Each has a row, which is committed together with the
/// change itself and deleted once all partitions have it.
struct ChangeLog {
    /// Further events are refused. Plain updates replace each other, so only a partition that is away fills the log.
    private static let countMax: Int = 512
    private static let changesPerMessage: Int = 64
    private static let bytesPerMessage: Int = 262_144

    private(set) var progress: SplitProgress
    private var changes: [ActivityChange]

    private let keyState: KeyState
    private let context: OwnerContext

    init(of keyState: KeyState, _ progress: SplitProgress, _ changes: [ActivityChange], context: OwnerContext) {
        (self.keyState, self.progress, self.context) = (keyState, progress, context)
        self.changes = changes.sorted { $0.position < $1.position }
        self.progress.position = max(progress.position, self.changes.last?.position ?? .zero)
    }

    var isFull: Bool { changes.count >= Self.countMax }

    /// Returns the event that the change makes obsolete, if any.
    @discardableResult mutating func append(_ change: ActivityChange) -> EventReference? {
        let replaced: EventReference? = change.record.flatMap { dropUpdate(replacedBy: $0) }
        var change: ActivityChange = change
        let last: Version = progress.position
        change.position = Version(
            epoch: max(last.epoch, context.shards[keyState.shard].epoch), sequence: last.sequence + 1)
        progress.position = change.position
        changes.append(change)
        context.buffer.write(.change, at: change.position, of: keyState) { change.code(&$0) }
        context.buffer.write(progress, of: keyState)
        return replaced
    }

    /// What to send to a partition that has the changes up to `position`.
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

    /// Notes that the activity is being forgotten, so that no change matters any more.
    mutating func close() {
        remove { _ in true }
        progress.isOver = true
        context.buffer.write(progress, of: keyState)
    }

    /// A partition would conflate the two anyway.
    private mutating func dropUpdate(replacedBy next: EventRecord) -> EventReference? {
        guard let last = changes.last, let former = last.record, former.event == .update, next.event == .update,
            former.instance == next.instance, !former.important, !former.flags.contains(.keepsAlert),
            !former.flags.contains(.fallback), next.notBeforeMilliseconds ?? .min <= context.now.wallMilliseconds,
            former.priority <= next.priority
        else { return nil }
        remove { $0.position == last.position }
        return EventReference(former)
    }
}
