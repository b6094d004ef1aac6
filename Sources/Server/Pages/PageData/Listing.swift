internal import CarillonAPI
internal import CarillonOverview
internal import Wire

/// The nodes' responses to a query for a list of keys, topics or starts, with a warning if some are missing.
struct Listing<Document: ListReport> {
    /// The documents of the nodes that responded, sorted by node name.
    let responses: [(node: String, document: Document)]
    let warning: HTML

    init(_ data: PageData) {
        responses = data.responses { if case .names = $0.subject { true } else { false } }
            .map { (node: $0.node, document: Document(json: $0.document)) }
        // Later pages do not query nodes that have no more keys, so a node counts as missing only if it failed or is
        // down.
        let failed: [String] = data.responses.compactMap { (try? $0.value.get()) == nil ? $0.key.node : nil }
        let down: [String] = data.nodes.filter { $0.document == nil }.map(\.name)
        let absence: String = data.absence(of: Array(Set(failed + down)))
        warning = absence.isEmpty ? "" : "<p><mark>\(absence)The list may be incomplete.</mark></p>"
    }

    /// Whether every node searched all its data. False if one stopped early because it had too much to scan.
    var isWhole: Bool { responses.allSatisfy(\.document.isWhole) }

    /// The entries of all nodes, listed or not; nil if a node has not counted its own.
    var total: Int64? { responses.map(\.document.total).total }

    /// The top of a list page: its title, `result` as a one-line summary, and the search form. `filter` is an extra
    /// field for that form.
    func head(_ place: Frame.Place, _ result: HTML, label: String, text: String, filter: HTML = "", more: HTML = "")
        -> HTML
    {
        """
        <section class="head"><h1>\(place.title)</h1><p class="lead">\(result)</p>
        <form action="\(place.address)" role="search"><label for="text">\(label)</label>
        <div class="row"><input id="text" name="text" type="search" value="\(text)" maxlength="200" autocomplete="off">
        \(filter)<button>Search</button></div></form>\(more)</section>\(warning)
        """
    }
}
