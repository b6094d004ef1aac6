internal import CarillonAPI

/// The two Lock Screen cards on a key's page: the state that APNs accepted beside the pending one, or a past state
/// beside the newest.
struct PhoneStates {
    private let document: KeyPageReport
    private let row: KeyListRow
    private let time: Int64?
    private let clock: Int64
    /// When each remembered state that APNs accepted was sent, oldest first.
    private let times: [Int64]

    init(_ document: KeyPageReport, _ row: KeyListRow, at time: Int64?, now: Int64) {
        self.document = document
        self.row = row
        self.time = time
        clock = now
        times = document.stateTimes
    }

    var body: HTML {
        guard let newest = document.newest else { return "" }
        guard document.showsPayloads, let payload = newest.payload else {
            return """
                <p class="none">Payloads are hidden for this token. They are shown to an admin of this app, and \
                to a reader with <code>payloads = true</code> in <code>[reader.NAME]</code>.</p>
                """
        }
        let cards = time.map { then($0, screen(payload)) } ?? now(screen(payload))
        return "<section><div class=\"phones\">\(cards)</div>\(search)</section>"
    }

    private func screen(_ payload: ReportedPayload) -> LockScreen {
        LockScreen(payload.value, declared: document.stateFields, now: clock)
    }

    private var accepted: String { "Accepted by \(row.platform.service)" }
    private var published: HTML { "published at \(Format.time(row.acceptedAt))" }

    private func now(_ newest: LockScreen) -> HTML {
        let taken = document.accepted
        if row.kind == "activity", row.phoneCount ?? document.tokenCount == 0, taken == nil {
            return newest.card("Latest state", row.startsAt == nil ? "\(published); no active token" : published)
        }
        if row.absence != nil, row.event != "end" { return newest.card("Latest state", "\(published); no card") }
        let waits = row.isLate || row.waitsAsAsked
        if row.isPartial, !waits { return newest.card("Latest state", "\(published); failed for some devices") }
        let title = waits ? "Pending" : row.miss == nil ? "Not confirmed" : "Not delivered"
        guard waits || row.miss != nil || row.outcome == "unknown" else {
            let shown = taken?.payload.map { screen($0) } ?? newest
            let note: HTML = taken.map { "sent at \(Format.time($0.sentAt))" } ?? published
            let nothing = shown.empty("Pending", "", "No delayed update.")
            return "\(shown.card(taken == nil ? "Latest state" : accepted, note))\(nothing)"
        }
        guard let taken, let payload = taken.payload else {
            let words: HTML = "The owner has no accepted state in memory."
            return "\(newest.empty(accepted, "not available", words))\(newest.card(title, published))"
        }
        let shown = screen(payload)
        let card = shown.card(accepted, "sent at \(Format.time(taken.sentAt))")
        return "\(card)\(newest.card(title, published, changedFrom: shown))"
    }

    private func then(_ time: Int64, _ newest: LockScreen) -> HTML {
        guard let showed = document.earlier, let payload = showed.payload else {
            let words: HTML = "The history does not reach back to this time."
            return "\(newest.empty("Earlier state", Format.time(time), words))\(newest.card("Latest state", published))"
        }
        let shown = screen(payload)
        let note: HTML = "at \(Format.time(time)), sent at \(Format.time(showed.sentAt))"
        return "\(shown.card("Earlier state", note))\(newest.card("Latest state", published, changedFrom: shown))"
    }

    /// The controls for viewing an earlier state: a slider, and links to the previous and next state for browsers
    /// without scripts.
    private var search: HTML {
        guard let first = times.first, let last = times.last, last > first else { return "" }
        let kind = row.kind == "activity" ? "activity" : "channel"
        let shown = time.flatMap { time in times.last { $0 <= time } }
        let steps: [(words: HTML, time: Int64?)] = [
            ("Earlier", times.last { $0 < shown ?? time ?? last }),
            ("Later", time.flatMap { _ in times.first { $0 > shown ?? 0 } }),
        ]
        let links = steps.map { words, time -> HTML in
            guard let time else { return "<span class=\"none\">\(words)</span> " }
            let address = Link("/console/name", ("app", row.app), (kind, row.name), ("at", "\(time)"))
            return "<a href=\"\(address.text)\">\(words)</a> "
        }
        let now: HTML = time == nil ? "" : "<a href=\"\(row.address.text)\">Now</a> "
        return """
            <form class="past" action="/console/name"><input type="hidden" name="app" value="\(row.app)">
            <input type="hidden" name="\(kind)" value="\(row.name)">
            <label for="at">State accepted by \(row.platform.service) as of \
            <output for="at">\(Format.time(time ?? last))</output></label>
            <div class="row"><input id="at" name="at" type="range" min="\(first)" max="\(last)" value="\(time ?? last)">
            <button>Show</button></div></form>
            <p class="after steps">\(links)\(now)<span>History starts at \(Format.time(first)).</span></p>
            """
    }
}
