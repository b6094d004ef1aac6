import CarillonActivityTypes
package import Wire

extension StoredTimeline {
    /// Gives the end among this timeline's plans the kind `end`, because its loss leaves cards running.
    package func markingEnd(in plans: [PlanView]) -> [PlanView] {
        guard pending.isEmpty ? past.last?.isEnd == true : endMilliseconds != nil else { return plans }
        let id: [UInt8] = entryID(past.count + pending.count - 1)
        return plans.map { $0.id.utf8.elementsEqual(id) ? PlanView(PlanView.Kind.end, id: id, dueAt: $0.dueAt) : $0 }
    }
}
