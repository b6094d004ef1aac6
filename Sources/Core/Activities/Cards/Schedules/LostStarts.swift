import CarillonActivityTypes
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Finds an activity instance's scheduled starts that a recovery from data loss has dropped. Each is kept until a new
/// start replaces it.
struct LostStarts {
    /// The `EventID.mark` of each lost start, grouped by the hash of its audience. Some may no longer be lost.
    private var marks: [Int: Set<UInt64>] = [:]

    mutating func add(_ request: StartRequest) {
        guard request.storedEvent.isLost else { return }
        marks[Self.hash(of: request.targets), default: []].insert(request.storedEvent.record.eventMark)
    }

    func all(in plan: StartPlan) -> [StartRequest] { Self.requests(marks.values.joined(), in: plan) }

    /// The lost starts that have the new start's ID or exactly its audience, oldest first.
    func replaced(by start: PublishInput, in plan: StartPlan) -> [StartRequest] {
        guard !marks.isEmpty, let targets = start.targets ?? start.audience.map(StartTargets.init) else { return [] }
        let candidates: Set<UInt64> = (marks[Self.hash(of: targets)] ?? []).union([EventID.mark(of: start.eventID)])
        return Self.requests(candidates, in: plan).sorted {
            $0.storedEvent.originalSequence < $1.storedEvent.originalSequence
        }
    }

    private static func requests(_ marks: some Sequence<UInt64>, in plan: StartPlan) -> [StartRequest] {
        Set(marks).compactMap { plan.requests[$0] }.filter(\.storedEvent.isLost)
    }

    private static func hash(of targets: StartTargets) -> Int {
        Set(targets.topics).hashValue &* 31 &+ Set(targets.recipients).hashValue
    }
}
