internal import LiveActivity

/// One simulated phone: its Lock Screen, and below it who uses it and what they can do.
struct PhoneScreen {
    /// The most cards shown for one phone. Ended cards can pile up, so they are the first to be left out.
    private static let cardsMax: Int = 12

    let phone: JSONValue
    let simulator: SimulatedPhones
    /// What `why` says about cards that the phone lacks, or that get no updates.
    let causes: [Finding]
    let now: Int64

    private var isOnline: Bool { phone["online"]?.bool == true }

    var body: HTML {
        let all: [JSONValue] = (phone["cards"]?.array ?? []).reversed()
        let ordered: [JSONValue] =
            all.filter { $0.text("status") != "ended" } + all.filter { $0.text("status") == "ended" }
        let cards: [HTML] = ordered.prefix(Self.cardsMax).map(card)
        let empty: HTML = cards.isEmpty ? "<li class=\"nothing\">No Live Activities</li>" : ""
        let name: String = "\(phone.text("user")), \(phone.text("device_id"))"
        let toggle: String = isOnline ? "offline" : "online"
        let opener: HTML = phone["signed_in"]?.bool == false ? "" : button("open", "Open app")
        let sample: SampleCard = SampleCard(apps: simulator.apps, phone: phone, now: now)
        let next: [String] =
            sample.request("start") == nil ? [] : sample.running == nil ? ["start"] : ["update", "end"]
        let steps: [HTML] = next.map {
            button($0, $0 == "start" ? "Start a sample card" : "\($0.capitalisedFirst) sample")
        }
        return """
            <section class="handset \(phone.text("platform"))" id="phone-\(phone.metric("phone"))" aria-label="\(name)">
            <div class="sample">\(form("\(steps)"))</div><div class="screen\(isOnline ? "" : " offline")">
            <p class="status"><span>\(isOnline ? "Carillon" : "Offline")</span><span class="signal"></span></p>
            <p class="today"><time class="day" data-ms="\(now)">UTC</time>
            <time class="minute" data-ms="\(now)">\(String(Format.clock(now).prefix(5)))</time></p>
            <ul>\(cards)\(notification)\(empty)</ul></div>
            <h2>\(Device(identity, app: phone.text("app")).link)</h2>\(notes)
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

    private var identity: JSONValue { ["user": phone["user"] ?? "", "device": phone["device_id"] ?? ""] }

    private func form(_ inside: HTML) -> HTML {
        """
        <form method="post" action="\(PhoneForm.address)"><input type="hidden" name="phone" \
        value="\(phone.metric("phone"))"><input type="hidden" name="key" value="\(simulator.formKey)">\(inside)</form>
        """
    }

    private var notes: HTML {
        let topics: [HTML] = (phone["topics"]?.array ?? []).compactMap(\.string).map { .topic($0) }
        var facts: HTML = topics.isEmpty ? "Follows no topic." : "Follows \(Format.list(topics))."
        let muted: [HTML] = (phone["muted_topics"]?.array ?? []).compactMap(\.string).map { .topic($0) }
        if !muted.isEmpty { facts += " Has muted \(Format.list(muted))." }
        if phone["muted"]?.bool == true { facts += " The device is muted." }
        if phone["signed_in"]?.bool == false { facts = "Signed out." }
        if !isOnline { facts += " Starts and updates wait until it is online." }
        if phone.metric("pending") > 0 { facts += " \(Format.count(phone.metric("pending"), "request")) to send." }
        var problems: [String] = phone["error"]?.string.map { [$0] } ?? []
        if phone.metric("starts_dropped") > 0 {
            problems.append(
                "The phone dropped \(Format.count(phone.metric("starts_dropped"), "start")). "
                    + "Like iOS, it limits the starts per hour, and shows only five cards with valid payloads.")
        }
        if phone["cards"]?.array?.contains(where: { $0["activity"]?.string == nil }) == true {
            problems.append("The app cannot tell which activity a card shows. Set `identify_cards = true`.")
        }
        let lines: [HTML] =
            causes.prefix(2).map { "\($0.fact)<small>\(.prose($0.advice))</small>" } + problems.map { .prose($0) }
        return "<p class=\"after\">\(facts)</p>\(lines.map { "<p class=\"problem\">\($0)</p>" as HTML })"
    }

    private func card(_ card: JSONValue) -> HTML {
        let status: String = card.text("status")
        let name: String = card["activity"]?.string ?? "Unknown activity"
        let content = LockScreen(["aps": ["content-state": card["state"] ?? .null]], now: now)
        // The card's title is made of its first three string attributes, such as the names of the teams.
        let title: String = (card["attributes"]?.object ?? []).compactMap(\.value.string).filter { !$0.isEmpty }
            .prefix(3).joined(separator: " · ")
        let swipe: HTML = """
            <input type="hidden" name="card" value="\(card.text("card"))">\
            <button name="do" value="swipe" aria-label="Swipe away \(name)" title="Swipe away">×</button>
            """
        let heading: HTML = title.isEmpty ? "" : "<p class=\"title\"><bdi>\(title)</bdi></p>"
        return """
            <li class="live \(status)"><div class="about">
            <span class="state">\(status == "active" ? "live" : status)</span><bdi>\(name)</bdi>\(form(swipe))</div>
            \(heading)\(content.fields())\(alert(of: card))</li>
            """
    }

    private func alert(of card: JSONValue) -> HTML {
        let text: String = LockScreen.text(ofAlert: card["alert"])
        guard !text.isEmpty else { return "" }
        return """
            <p class="rang"><bdi>\(text)</bdi><span>\(Format.count(card.metric("alerts"), "alert")), last at \
            \(Format.time(card["alert_at_ms"]?.integer))</span></p>
            """
    }

    /// The banner for the phone's latest ordinary notification, as sent by an event with `fallback`; empty if it has
    /// none.
    private var notification: HTML {
        guard let last = phone["notification"], let time = last["at_ms"]?.integer else { return "" }
        return """
            <li class="banner"><div class="about"><span>Notification</span>\(Format.time(time))</div>
            <p><bdi>\(LockScreen.text(ofAlert: last["alert"]))</bdi></p></li>
            """
    }
}
