import LiveActivity

/// Explains why a phone is not updating: takes a token, a user, a device or an activity, and answers in words.
struct WhyPage {
    let found: Diagnosis

    var body: HTML {
        let opening: HTML = "<p class=\"none\">Shows why each device has or lacks a card, and what to do next.</p>"
        return """
            <section class="head"><h1>Why is a phone not updating?</h1>
            \(Self.form(.why, label: "Push token, user, device, activity or channel", value: found.shown))</section>
            \(found.text.isEmpty ? opening : answer)
            """
    }

    static func form(_ place: Frame.Place, label: String, value: String) -> HTML {
        """
        <form action="\(place.address)" role="search"><label for="phone">\(label)</label><div class="row">
        <input id="phone" name="phone" type="search" value="\(value)" maxlength="512" autocomplete="off"
        spellcheck="false"><button>Search</button></div></form>
        """
    }

    static func verdict(of found: Diagnosis) -> HTML {
        let (mood, fact, advice) = found.verdict
        return """
            <section class="answer \(mood)"><h2 class="verdict">\(fact)</h2>
            <p class="advice">\(.prose(advice)) \(found.isWhole ? "" : Diagnosis.partly)</p></section>
            """
    }

    private var answer: HTML {
        guard !found.groups.isEmpty else { return Self.verdict(of: found) }
        let headline: HTML = found.verdict.fact
        let groups: [HTML] = found.groups.map { group in
            let items: [HTML] = group.findings.filter { found.groups.count > 1 || $0.fact != headline }.map {
                "<li>\($0.html)</li>"
            }
            return .section(group.title, "<ul class=\"findings\">\(items)\(group.contents.map(\.html))</ul>")
        }
        let caveats: [HTML] = found.caveats.map { "<li>\(.prose($0))</li>" }
        let notes: [HTML] = found.notes.map { "<p class=\"after\">Note: \(.prose($0.text))</p>" }
        return """
            \(Self.verdict(of: found))\(groups)\(notes)
            <details><summary>Causes that Carillon cannot see</summary><ul class="findings">\(caveats)</ul></details>
            """
    }
}
