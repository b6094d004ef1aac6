internal import CarillonAPI
internal import Wire

/// The most followed topics with their activities, and the topics of activities that nobody follows.
struct TopicsPage {
    private static let unfollowedMax: Int = 20

    private let listing: Listing<TopicListReport>
    private let text: String
    /// The first node's list of topics, which is complete because every node has the whole device registry. Paging
    /// cursors differ between nodes, so each page uses the same node.
    private let registry: TopicListReport
    /// The running and scheduled activities, by app and topic.
    private let uses: [[String]: [TopicReport]]

    init(_ data: PageData, text: String) {
        listing = Listing(data)
        self.text = text
        registry = listing.responses.first?.document ?? TopicListReport()
        uses = Dictionary(grouping: listing.responses.flatMap(\.document.uses)) { [$0.app, $0.name] }
    }

    private var followed: [TopicReport] { registry.topics }

    private var unfollowed: [TopicReport] {
        uses.values.compactMap(\.first).filter { $0.followerCount == 0 }.sorted {
            $0.name < $1.name
        }
    }

    var body: HTML {
        var html: HTML = listing.head(.topics, result, label: "Topic contains", text: text)
        let rows: [HTML] = (followed + unfollowed.prefix(Self.unfollowedMax)).map(row)
        let columns: [Column] = [.text("Topic"), .number("Followers"), .text("Running or scheduled")]
        if !rows.isEmpty { html += "<section>\(.table(columns, rows))</section>" }
        if !listing.isWhole { html += "<p class=\"after\">There are too many activities to list them all.</p>" }
        if let next = registry.next {
            let address = Link(Frame.Place.topics.address, ("text", text), ("after", String(next)))
            html += "<p class=\"after\">Not all topics were scanned. <a href=\"\(address.text)\">Next part</a></p>"
        }
        return "\(html)\(followed.filter { $0.followers != nil }.map(followers))"
    }

    private var result: HTML {
        guard !listing.responses.isEmpty else { return "No node has listed its topics." }
        let exact: [TopicReport] = (followed + unfollowed).filter { $0.name == text }
        guard exact.isEmpty else {
            let count: Int64? = exact.map(\.followerCount).total
            return "<bdi>\(text)</bdi> has \(Format.count(reported: count, "follower"))."
        }
        var words: HTML = "Devices follow \(Format.count(reported: registry.total, "topic"))."
        if Int64(followed.count) < registry.total ?? 0 {
            words +=
                followed.isEmpty ? " No match was found." : " These are the largest\(text.isEmpty ? "" : " matches")."
        }
        if !unfollowed.isEmpty {
            words += " Activities use \(Format.count(Int64(unfollowed.count), "topic")) that nobody follows."
        }
        return words
    }

    private func row(_ topic: TopicReport) -> HTML {
        let app: String = topic.app
        let name: String = topic.name
        let count: Int64? = topic.followerCount
        let activities: [HTML] = (uses[[app, name]] ?? []).map { $0.activity }.sorted().map {
            .activity($0, app: app)
        }
        let size: HTML = count == 0 ? "<mark>0</mark>" : "\(Format.count(reported: count))"
        return """
            <tr><th scope="row">\(.topic(name))<small>\(app)</small></th><td class="number">\(size)</td>
            <td>\(activities.isEmpty ? "–" : Format.list(activities, atMost: 4))</td></tr>
            """
    }

    private func followers(of topic: TopicReport) -> HTML {
        let items: [HTML] = (topic.followers ?? []).map {
            "<li>\(DiagnosedDevice($0, app: topic.app).link)</li>"
        }
        let rest: Int64 = (topic.followerCount ?? 0) - Int64(items.count)
        let more: HTML = rest > 0 ? "<p class=\"after\">The command below lists \(Format.count(rest)) more.</p>" : ""
        return .section("Followers in \(topic.app)", "<ul class=\"findings\">\(items)</ul>\(more)")
    }
}
