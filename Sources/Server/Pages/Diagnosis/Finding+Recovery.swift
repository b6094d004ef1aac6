internal import LiveActivity

/// The finding about plans that a recovery or restore has dropped.
extension Finding {
    /// It names the earliest; nil if there is none.
    static func lostPlan(of key: KeyRow) -> Finding? {
        let count: Int64 = key.details.metric("lost_count")
        guard count > 0 else { return nil }
        let kind: String = key.details.text("lost_kind")
        let what: String = kind == "timeline" ? "timeline entry" : "scheduled \(kind)"
        let more: String = count > 1 ? " So were \(count - 1) more; see `carillon activity list --status lost`." : ""
        let (id, due): (String, HTML) = (key.details.text("lost_id"), Format.date(key.details.metric("lost_due_at_ms")))
        return Finding(
            fact: "The \(what) <bdi>\(id)</bdi> of \(key.link), due at \(due), was lost in a recovery or restore.",
            advice: "It may not have been sent. Publish it again if it is still wanted; its ID may be reused." + more)
    }
}
