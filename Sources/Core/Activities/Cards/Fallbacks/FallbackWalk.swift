import CarillonActivityTypes
import CarillonDevices
import CarillonKeys
import CarillonPrimitives

/// Goes once through the devices that an event's fallback may reach: those with a start record and, for an end, the
/// audiences of the starts that it has cancelled.
struct FallbackWalk {
    private var places: Range<Int>
    private var cancelled: [StartTargets]
    private var walk: AudienceWalk = AudienceWalk(.apns)
    private var reached: LargeMap<DeviceName, Void> = LargeMap()

    init(_ plan: StartPlan, for event: StoredEvent) {
        let time: Int64 = event.record.dueAtMilliseconds
        places = plan.ledger.indices
        cancelled =
            event.isEnd
            ? plan.requests.all.map(\.value).filter { $0.dueAt > time || $0.outcome == .superseded && !$0.isCancelled }
                .map(\.targets) : []
    }

    var isFinished: Bool { places.isEmpty && cancelled.isEmpty }

    mutating func next(_ count: Int, of plan: StartPlan, in table: DeviceTable) -> [DeviceName] {
        guard places.isEmpty, let targets = cancelled.last else {
            defer { places = places.dropFirst(count) }
            return places.prefix(count).map(plan.ledger.device)
        }
        let found: [DeviceName] = walk.next(count, of: targets, for: plan.keyState, in: table)
        if !walk.isInPass {
            cancelled.removeLast()
            walk = AudienceWalk(.apns)
        }
        return found.filter { plan.ledger.place(of: $0) == nil && reached.updateValue((), forKey: $0) == nil }
    }
}
