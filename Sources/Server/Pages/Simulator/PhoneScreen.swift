internal import CarillonAPI
internal import LiveActivity

/// One simulated phone: its Lock Screen, and below it who uses it and what they can do.
struct PhoneScreen {
    /// The most cards shown for one phone. Ended cards can pile up, so they are the first to be left out.
    private static let cardsMax: Int = 12

    let phone: SimulatedPhoneReport
    let simulator: SimulatedPhones
    /// What `why` says about cards that the phone lacks, or that get no updates.
    let causes: [DiagnosisFinding]
    /// Whether the app is known to have `identify_cards` off now. A card may be older than the setting.
    let hasUnidentifiedCards: Bool
    let now: Int64

    private var isOnline: Bool { phone.isOnline }

    var body: HTML {
        let all: [SimulatedPhoneReport.Card] = phone.cards.reversed()
        let ordered: [SimulatedPhoneReport.Card] =
            all.filter { $0.status != "ended" } + all.filter { $0.status == "ended" }
        let cards: [HTML] = ordered.prefix(Self.cardsMax).map(card)
        let empty: HTML = cards.isEmpty ? "<li class=\"nothing\">No Live Activities</li>" : ""
        let name: String = "\(phone.user), \(phone.deviceID)"
        let toggle: String = isOnline ? "offline" : "online"
        let opener: HTML = !phone.isSignedIn ? "" : button("open", "Open app")
        let sample = SampleCard(apps: simulator.apps, phone: phone, now: now)
        let next: [String] =
            sample.request("start") == nil ? [] : sample.running == nil ? ["start"] : ["update", "end"]
        let steps: [HTML] = next.map {
            button($0, $0 == "start" ? "Start a sample card" : "\($0.capitalisedFirst) sample")
        }
        return """
            <section class="handset \(phone.platform)" id="phone-\(phone.number)" aria-label="\(name)">
            <div class="sample">\(form("\(steps)"))</div><div class="screen\(isOnline ? "" : " offline")">
            <p class="status"><span>\(isOnline ? "Carillon" : "Offline")</span><span class="signal"></span></p>
            <p class="today"><time class="day" data-ms="\(now)">UTC</time>
            <time class="minute" data-ms="\(now)">\(String(Format.clock(now).prefix(5)))</time></p>
            <ul>\(cards)\(notification)\(empty)</ul></div>
            <h2>\(DiagnosedDevice(identity, app: phone.app).link)</h2>\(notes)
            \(form("\([button(toggle, "Go \(toggle)"), opener, button("remove", "Remove")])"))
            <details\(next.isEmpty ? " hidden" : "")><summary>Command for the sample card</summary>
            <pre><code>PRODUCER_TOKEN=$(cat data/token)</code></pre>
            <small>For a container, use <code>docker exec carillon cat /var/lib/carillon/single/data/token</code>.
            </small>
            \(next.map(sample.command))</details></section>
            """
    }

    private func button(_ action: String, _ label: String) -> HTML {
        "<button name=\"do\" value=\"\(action)\">\(label)</button> "
    }

    private var identity: RecipientReport { RecipientReport(user: phone.user, device: phone.deviceID) }

    private func form(_ inside: HTML) -> HTML {
        """
        <form method="post" action="\(PhoneForm.address)"><input type="hidden" name="phone" \
        value="\(phone.number)"><input type="hidden" name="key" value="\(simulator.formKey)">\(inside)</form>
        """
    }

    private var notes: HTML {
        let topics: [HTML] = phone.topics.map { .topic($0) }
        var facts: HTML = topics.isEmpty ? "Follows no topic." : "Follows \(Format.list(topics))."
        let muted: [HTML] = phone.mutedTopics.map { .topic($0) }
        if !muted.isEmpty { facts += " Has muted \(Format.list(muted))." }
        if phone.isMuted { facts += " The device is muted." }
        if !phone.isSignedIn { facts = "Signed out." }
        if !isOnline { facts += " Starts and updates wait until it is online." }
        if let count = phone.pendingCount, count > 0 { facts += " \(Format.count(count, "request")) to send." }
        var problems: [String] = phone.error.map { [$0] } ?? []
        if phone.droppedStartCount > 0 {
            problems.append(
                "The phone dropped \(Format.count(phone.droppedStartCount, "start")). "
                    + "Like iOS, it limits the starts per hour, and shows only five cards with valid payloads.")
        }
        if phone.cards.contains(where: { $0.activity == nil }) {
            let advice: String = hasUnidentifiedCards ? "Set `identify_cards = true`, and start" : "Start"
            problems.append("The app cannot tell which activity a card shows. \(advice) a new card.")
        }
        let lines: [HTML] =
            causes.prefix(2).map { "\($0.fact)<small>\(.prose($0.advice))</small>" } + problems.map { .prose($0) }
        let doubts: [HTML] = phone.notes.map { "<p class=\"after\">Note: \(.prose($0))</p>" }
        return "<p class=\"after\">\(facts)</p>\(lines.map { "<p class=\"problem\">\($0)</p>" as HTML })\(doubts)"
    }

    private func card(_ card: SimulatedPhoneReport.Card) -> HTML {
        let status: String = card.status
        let name: String = card.activity ?? "Unknown activity"
        let content = LockScreen(["aps": ["content-state": card.state]], now: now)
        // The card's title is made of its first three string attributes, such as the names of the teams.
        let title: String = (card.attributes.object ?? []).compactMap(\.value.string).filter { !$0.isEmpty }
            .prefix(3).joined(separator: " · ")
        let swipe: HTML = """
            <input type="hidden" name="card" value="\(card.id)">\
            <button name="do" value="swipe" aria-label="Swipe away \(name)" title="Swipe away">×</button>
            """
        let heading: HTML = title.isEmpty ? "" : "<p class=\"title\"><bdi>\(title)</bdi></p>"
        return """
            <li class="live \(status)"><div class="about">
            <span class="state">\(status == "active" ? "live" : status)</span><bdi>\(name)</bdi>\(form(swipe))</div>
            \(heading)\(content.fields())\(alert(of: card))</li>
            """
    }

    private func alert(of card: SimulatedPhoneReport.Card) -> HTML {
        let text: String = LockScreen.text(ofAlert: card.alert)
        guard !text.isEmpty else { return "" }
        return """
            <p class="rang"><bdi>\(text)</bdi><span>\(Format.count(card.alertCount, "alert")), last at \
            \(Format.time(card.alertedAt))</span></p>
            """
    }

    /// The banner for the phone's latest ordinary notification, as sent by an event with `fallback`; empty if it has
    /// none.
    private var notification: HTML {
        guard let last = phone.notification, let time = last.time else { return "" }
        let keys: String = (last.keys?.object ?? []).map { "\($0.name): \($0.value.string ?? $0.value.line)" }
            .joined(separator: ", ")
        return """
            <li class="banner"><div class="about"><span>Notification</span>\(Format.time(time))</div>
            <p><bdi>\(LockScreen.text(ofAlert: last.alert))</bdi></p><p><small><bdi>\(keys)</bdi></small></p></li>
            """
    }
}
