internal import CarillonAPI
internal import Wire

/// The latest refused event of each activity or channel, with the number of refusals that had the same cause. It lets
/// `why` explain an activity that a flood's samples have missed. It is never written to disk.
struct LatestRefusals {
    private struct Name: Hashable {
        let app: String
        let name: String
    }

    /// A full young generation replaces the old one.
    static let generationSize: Int = 5_000

    private var young: [Name: LoggedEvent] = [:]
    private var old: [Name: LoggedEvent] = [:]

    var all: [LoggedEvent] { Array(old.values) + young.values }

    static func keeps(_ event: LoggedEvent) -> Bool {
        event.cause.needsAttention && RequestSubject.isEvent(command: event.cause.request) && !event.name.isEmpty
    }

    mutating func add(_ event: LoggedEvent) {
        guard Self.keeps(event) else { return }
        let name = Name(app: event.cause.app, name: event.name)
        var latest: LoggedEvent = event
        if let former = young[name] ?? old.removeValue(forKey: name), former.cause == event.cause {
            latest.count += former.count
        }
        young[name] = latest
        if young.count >= Self.generationSize { old = exchange(&young, with: [:]) }
    }

    /// Gives the order of `revision` to the refusal that it is about. Returns false if that is not here.
    @discardableResult mutating func revise(_ revision: LoggedEvent) -> Bool {
        let name = Name(app: revision.cause.app, name: revision.name)
        guard var known = young[name] ?? old[name], known.cause == revision.cause else { return false }
        known.order = revision.order
        // An event that was sent earlier may be accepted just after the refusal, and must not seem to overtake it.
        if revision.order == .afterAccepted { known.time = max(known.time, revision.time) }
        if young[name] == nil { old[name] = known } else { young[name] = known }
        return true
    }

    mutating func removeAll(where isRemoved: (LoggedEvent) -> Bool) {
        young = young.filter { !isRemoved($0.value) }
        old = old.filter { !isRemoved($0.value) }
    }
}
