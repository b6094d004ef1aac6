internal import LiveActivity
internal import Wire

/// The most followed topics with their activities, and the topics of activities that nobody follows.
struct TopicsPage {
    private static let unfollowedMax: Int = 20

    private let listing: Listing
    private let text: String
    /// The first node's list of topics, which is complete because every node has the whole device registry. Paging
    /// cursors differ between nodes, so each page uses the same node.
    private let registry: JSONValue
    /// The running and scheduled activities, by app and topic.
    private let uses: [[String]: [JSONValue]]

    init(_ known: Knowledge, text: String) {
        (listing, self.text) = (Listing(known, .topics), text)
        registry = listing.responses.first?.document ?? [:]
        uses = Dictionary(grouping: listing.rows("topics_in_use")) { [$0.text("app"), $0.text("topic")] }
    }

    private var followed: [JSONValue] { registry["topics"]?.array ?? [] }

    private var unfollowed: [JSONValue] {
        uses.values.compactMap(\.first).filter { $0.metric("follower_count") == 0 }.sorted {
            $0.text("topic") < $1.text("topic")
        }
    }

    var body: HTML {
        var html: HTML = listing.head(.topics, result, label: "Topic contains", text: text)
        let rows: [HTML] = (followed + unfollowed.prefix(Self.unfollowedMax)).map(row)
        let columns: [Column] = [.text("Topic"), .number("Followers"), .text("Running or scheduled")]
        if !rows.isEmpty { html += "<section>\(.table(columns, rows))</section>" }
        if !listing.isWhole { html += "<p class=\"after\">There are too many activities to list them all.</p>" }
        if let next = registry["next"]?.integer {
            let address: Link = Link(Frame.Place.topics.address, ("text", text), ("after", String(next)))
            html += "<p class=\"after\">Not all topics were scanned. <a href=\"\(address.text)\">Next part</a></p>"
        }
        return "\(html)\(followed.filter { $0["followers"] != nil }.map(followers))"
    }

    private var result: HTML {
        guard !listing.responses.isEmpty else { return "No node has listed its topics." }
        let exact: [JSONValue] = (followed + unfollowed).filter { $0.text("topic") == text }
        guard exact.isEmpty else {
            let count: Int64 = exact.reduce(0) { $0 + $1.metric("follower_count") }
            return "<bdi>\(text)</bdi> has \(Format.count(count, "follower"))."
        }
        var words: HTML = "Devices follow \(Format.count(registry.metric("known"), "topic"))."
        if Int64(followed.count) < registry.metric("known") {
            words +=
                followed.isEmpty ? " No match was found." : " These are the largest\(text.isEmpty ? "" : " matches")."
        }
        if !unfollowed.isEmpty {
            words += " Activities use \(Format.count(Int64(unfollowed.count), "topic")) that nobody follows."
        }
        return words
    }

    private func row(_ topic: JSONValue) -> HTML {
        let (app, name, count): (String, String, Int64) = (
            topic.text("app"), topic.text("topic"), topic.metric("follower_count")
        )
        let activities: [HTML] = (uses[[app, name]] ?? []).map { $0.text("activity") }.sorted().map {
            .activity($0, app: app)
        }
        let size: HTML = count == 0 ? "<mark>0</mark>" : "\(Format.count(count))"
        return """
            <tr><th scope="row">\(.topic(name))<small>\(app)</small></th><td class="number">\(size)</td>
            <td>\(activities.isEmpty ? "–" : Format.list(activities, atMost: 4))</td></tr>
            """
    }

    private func followers(of topic: JSONValue) -> HTML {
        let items: [HTML] = (topic["followers"]?.array ?? []).map {
            "<li>\(Device($0, app: topic.text("app")).link)</li>"
        }
        let rest: Int64 = topic.metric("follower_count") - Int64(items.count)
        let more: HTML = rest > 0 ? "<p class=\"after\">The command below lists \(Format.count(rest)) more.</p>" : ""
        return .section("Followers in \(topic.text("app"))", "<ul class=\"findings\">\(items)</ul>\(more)")
    }
}
