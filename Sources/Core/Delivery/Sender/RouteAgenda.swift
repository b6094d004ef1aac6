import CarillonPrimitives

/// The routes that a turn must visit, by their indices, so that idle apps cost it nothing.
///
/// A route is *active* or *parked*. `Sender` parks one only if visiting it would have no effect. It becomes active
/// again when one of its lanes is ready, its pool gets an input, or its deadline passes. Active routes are visited in
/// the order of their indices, so the effects are those of visiting all routes.
final class RouteAgenda {
    private(set) var active = SortedIndices()
    /// The routes that were parked since the last `takeChanged`.
    private var newlyParked = SortedIndices()
    /// The parked routes that have a deadline.
    private var deadlines = SlotHeap<BootTime>()
    private var positions: [Int32] = []
    /// The route of each `LaneGroup.index`.
    private var routesByLaneGroup: [Int?] = []

    /// The earliest deadline of a parked route.
    var nextDeadline: BootTime? { deadlines.first?.key }

    /// Adds the next route, which begins active.
    func addRoute(for laneGroups: [LaneGroup]) {
        for laneGroup in laneGroups {
            while routesByLaneGroup.count <= laneGroup.index { routesByLaneGroup.append(nil) }
            routesByLaneGroup[laneGroup.index] = positions.count
        }
        active.insert(positions.count)
        positions.append(HeapPosition.nowhere)
    }

    func activate(_ route: Int) {
        if positions[route] != HeapPosition.nowhere { deadlines.remove(route, positions: &positions) }
        active.insert(route)
    }

    func activate(laneGroup: Int) {
        if laneGroup < routesByLaneGroup.count, let route = routesByLaneGroup[laneGroup] { activate(route) }
    }

    func activateDue(now: BootTime) {
        while let first = deadlines.first, first.key <= now { activate(Int(first.slot)) }
    }

    func park(_ route: Int, until deadline: BootTime?) {
        active.remove(route)
        newlyParked.insert(route)
        if let deadline { deadlines.insert(route, key: deadline, order: UInt64(route), positions: &positions) }
    }

    /// The routes that have been active since the last call.
    func takeChanged() -> SortedIndices {
        var changed: SortedIndices = exchange(&newlyParked, with: SortedIndices())
        for route in active.all { changed.insert(route) }
        return changed
    }
}
