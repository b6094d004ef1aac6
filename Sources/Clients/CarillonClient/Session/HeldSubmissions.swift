import LiveActivity
import Wire

/// Events that wait for answers to earlier ones of their names, in the order in which they were handed over.
///
/// A node recognises repeats of only the last 16 events of a name (Docs/Protocol/Producer.md 7, rule 2). If more were
/// resent after a lost session, it would treat the oldest as new, and phones would show an older state. A revision
/// prevents that only within an instance: a forgotten start that is resent after its end would begin another one.
struct HeldSubmissions {
    /// Events of a name that may be unanswered at once, unless their revisions keep them in order.
    static let unansweredMax = 16
    /// While so many wait, nothing new is sent at all.
    static let countMax = 1024

    private(set) var waiting: [Submission] = []
    /// How many wait, by name.
    private var names: [Target: Int] = [:]
    /// Whether a held event may have become sendable since the last `removeSendable`.
    private(set) var mayGo = false

    var isEmpty: Bool { waiting.isEmpty }
    var isFull: Bool { waiting.count >= Self.countMax }

    /// Whether an earlier event of this name waits.
    func holds(_ name: Target) -> Bool { !names.isEmpty && names[name] != nil }

    mutating func append(_ submission: Submission) {
        for name in submission.publish.names { names[name, default: 0] += 1 }
        waiting.append(submission)
    }

    /// An event of this name has got its result.
    mutating func answered(_ name: Target) { if holds(name) { mayGo = true } }

    /// Removes and returns up to `most` sendable events, in order. `track` says what was sent for a name.
    mutating func removeSendable(_ most: Int, track: (Target) -> ClientSession.TargetTrack) -> [Submission] {
        mayGo = false
        var taken: [Submission] = []
        var tracks: [Target: ClientSession.TargetTrack] = [:]
        var blocked: Set<Target> = []
        waiting.removeAll { submission in
            let own = submission.publish.names
            let isFree = own.allSatisfy {
                !blocked.contains($0) && tracks[$0, default: track($0)].hasRoom(for: submission.publish)
            }
            guard isFree, taken.count < most else {
                blocked.formUnion(own)
                mayGo = mayGo || isFree
                return false
            }
            for name in own { tracks[name, default: track(name)].noteSent(submission.publish) }
            taken.append(submission)
            return true
        }
        forget(taken)
        return taken
    }

    /// Removes and returns the events whose deadline has passed.
    mutating func takeLate(now: Int64) -> [Submission] {
        guard waiting.contains(where: { $0.deadline <= now }) else { return [] }
        let late = waiting.filter { $0.deadline <= now }
        waiting.removeAll { $0.deadline <= now }
        forget(late)
        mayGo = true
        return late
    }

    mutating func takeAll() -> [Submission] {
        defer { self = HeldSubmissions() }
        return waiting
    }

    private mutating func forget(_ submissions: [Submission]) {
        for submission in submissions {
            for name in submission.publish.names {
                let left = names[name, default: 1] - 1
                names[name] = left > 0 ? left : nil
            }
        }
    }
}

extension Publish {
    /// Whom the event is for: one name or two.
    var names: [Target] { activity.map { [target, $0] } ?? [target] }

    /// Whether the event would begin a new instance of a name that has ended. Only a start names a user or a device.
    var mayBeginInstance: Bool { begin || event == .start || hasAudience || put != nil && event != .end }

    /// What needs `PutCall.capability` in this event, in the words of a message; nil if nothing does.
    var putFeature: String? {
        if put != nil { return event == .end ? "a repeatable `end`" : "`put`" }
        return timeline?.contains { !$0.alertID.isEmpty } == true ? "`alert_id`" : nil
    }
}
