import CarillonDelivery

/// A lane table's reports and requests in one list.
enum LaneEffect: Hashable {
    case send(SendID, Destination, PushItem)
    case report(LaneReport)
}

extension LaneTable {
    func takeEffects() -> [LaneEffect] {
        takeReports().map { .report($0) } + takeSends().map { .send($0.id, $0.destination, $0.shared.item) }
    }
}
