import CarillonActivityTypes
import CarillonDevices
import CarillonKeys
import CarillonPrimitives

/// Goes once through the devices that an event's fallback may reach: those with a start record, the audiences that
/// get no cards and, for an end, the audiences of the starts that it has cancelled.
struct FallbackWalk {
    private var ordinals: Range<Int>
    private var unstarted: [StartTargets]
    private var walk = AudienceWalk(.apns)
    private var reached = LargeMap<DeviceName, Void>()

    init(_ plan: StartPlan, for event: StoredEvent) {
        let time: WallTime = event.record.dueAtMilliseconds
        ordinals = plan.ledger.indices
        func isUnstarted(_ request: StartRequest) -> Bool {
            if request.options.startsNoCards { return true }
            return event.isEnd && (request.dueAt > time || request.outcome == .superseded && !request.isCancelled)
        }
        unstarted =
            event.isEnd || plan.notifiesUsers ? plan.requests.all.map(\.value).filter(isUnstarted).map(\.targets) : []
    }

    var isFinished: Bool { ordinals.isEmpty && unstarted.isEmpty }

    mutating func next(_ count: Int, of plan: StartPlan, in table: DeviceTable) -> [DeviceName] {
        guard ordinals.isEmpty, let targets = unstarted.last else {
            defer { ordinals = ordinals.dropFirst(count) }
            return ordinals.prefix(count).map(plan.ledger.device)
        }
        let found: [DeviceName] = walk.next(count, of: targets, for: plan.keyState, in: table)
        if !walk.isInPass {
            unstarted.removeLast()
            walk = AudienceWalk(.apns)
        }
        return found.filter { plan.ledger.ordinal(of: $0) == nil && reached.updateValue((), forKey: $0) == nil }
    }
}
