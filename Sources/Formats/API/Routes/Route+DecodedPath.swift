/// Matches paths in which a proxy has decoded `%2F`, so that a name or an event ID covers several segments.
extension Route {
    /// A route with the values of its path parameters.
    typealias Match = (route: Route, members: [(name: String, value: String)])

    private static let parametersWithSlashes: Set<String> = ["channel", "activity", "id", "topic"]
    /// The most segments that a path may have to be matched. It allows for a 200-byte name and a 255-byte event ID that
    /// are full of slashes.
    private static let segmentsMax: Int = 240
    private static let longestFirst: [Route] = all.filter { $0 !== end }.sorted { $0.parts.count > $1.parts.count }

    /// Returns the routes, of any method, that match `path` when a parameter may span several segments. Longer routes
    /// come first.
    static func matches(decoded path: [String]) -> [Match] {
        // A slash inside a segment shows that the path was not decoded.
        guard path.count <= segmentsMax, !path.contains(where: { $0.isEmpty || $0.contains("/") }) else { return [] }
        guard let members = bind(end.parts[...], to: path[...]) else { return matchesApartFromEnd(path) }
        // Earlier releases took a final `end` for part of a name, an event ID or `cards/end`, so their routes come
        // first. A `put` to such a path is more likely an `end` with the wrong method.
        return matchesApartFromEnd(path).filter { $0.route !== put } + [(end, members)]
    }

    private static func matchesApartFromEnd(_ path: [String]) -> [Match] {
        guard !["event", "token", "stat", "states"].contains(path.last) else { return [] }  // a mistyped route
        let matches: [Match] = longestFirst.compactMap { route in
            bind(route.parts[...], to: path[...]).map { (route, $0) }
        }
        // A final word such as `events` is never part of a name, or a wrong method would create or delete a channel.
        let endingInAWord = matches.filter { $0.route.parts.last == path.last.map(Part.word) }
        guard endingInAWord.isEmpty else { return endingInAWord }
        // Likewise, `…/events/ID` is taken as an event route, not as part of a channel or activity name.
        let eventRoutes = matches.filter { $0.route.parts.contains(.word("events")) }
        return eventRoutes.isEmpty ? matches : eventRoutes
    }

    private static func bind(_ parts: ArraySlice<Part>, to path: ArraySlice<String>) -> [(name: String, value: String)]?
    {
        guard let part = parts.first else { return path.isEmpty ? [] : nil }
        guard path.count >= parts.count else { return nil }
        switch part {
        case .word(let word): return word == path.first ? bind(parts.dropFirst(), to: path.dropFirst()) : nil
        case .member(let name):
            let longest = parametersWithSlashes.contains(name) ? path.count - parts.count + 1 : 1
            for count in (1...longest).reversed() {
                guard let rest = bind(parts.dropFirst(), to: path.dropFirst(count)) else { continue }
                return [(name, path.prefix(count).joined(separator: "/"))] + rest
            }
            return nil
        }
    }
}
