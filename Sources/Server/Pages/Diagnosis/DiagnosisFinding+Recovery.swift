internal import CarillonAPI

/// The finding about scheduled events that a recovery or restore has dropped.
extension DiagnosisFinding {
    /// It names the end if that is lost, and otherwise the earliest; nil if there is none.
    static func lostPlan(of key: KeyListRow) -> DiagnosisFinding? {
        let count: Int64 = key.lost.count
        guard count > 0 else { return nil }
        let kind: String = key.lost.kind
        let id: String = key.lost.id
        let due: HTML = Format.date(key.lost.dueAt)
        let what: String = kind == "timeline" ? "timeline entry" : "scheduled \(kind)"
        var fact: HTML = """
            The \(what) <bdi>\(id)</bdi> of \(key.link), due at \(due), was lost in a recovery or restore.
            """
        if count > 1 { fact += " It is one of \(count) lost plans." }
        return DiagnosisFinding(fact: fact, advice: "It may not have been sent. " + remedy(forLost: kind, of: key))
    }

    private static func remedy(forLost kind: String, of key: KeyListRow) -> String {
        switch kind {
        case "end" where key.event == "end": "End the activity, or its cards keep running."
        case "end": "End the activity, or its cards keep running. To extend it instead, update it with a `timeline`."
        case "timeline": "Publish an update with a new ID, the current state and the remaining `timeline`."
        default: "Publish it again if it is still wanted; its ID may be reused."
        }
    }
}
