import CarillonActivityTypes
import CarillonPrimitives
import Wire

/// The calls that wait for the coordinator to give their activity a channel, and what follows for the same names.
struct WaitingCalls {
    enum Request {
        case call(PutInput)
        case event(PublishInput)

        var event: PublishInput {
            switch self {
            case .call(let input): input.event
            case .event(let event): event
            }
        }
    }

    struct Call {
        let request: Request
        let since: BootTime
        /// Nil if it only waits behind another call.
        let channel: Key?

        var activity: Key { request.event.key.base }
    }

    /// Enough for all matches of a large league day to open at once.
    private static let countMax: Int = 10_000
    private static let pollMilliseconds: Int64 = 10

    /// In order of arrival.
    private var calls: [Call] = []
    private var activities: Set<Key> = []
    private(set) var deadline: BootTime = .distantFuture

    func holdsUp(_ activity: Key) -> Bool { !activities.isEmpty && activities.contains(activity.base) }

    /// Returns false if too many calls wait.
    mutating func add(_ call: Call, now: BootTime) -> Bool {
        guard calls.count < Self.countMax else { return false }
        calls.append(call)
        activities.insert(call.activity)
        deadline = min(deadline, now + Self.pollMilliseconds)
        return true
    }

    /// Removes all calls if it is time to look at them. The caller adds those again that must go on waiting.
    mutating func takeDue(now: BootTime) -> [Call] {
        guard deadline <= now else { return [] }
        defer { self = WaitingCalls() }
        return calls
    }
}
