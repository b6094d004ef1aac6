import CarillonClient
import Foundation
import LiveActivity
import Telemetry
import Testing

@testable import Node

/// The table of figures against the documentation and against a node.
@Suite struct FiguresTests {
    private static let opening = """
        # Metrics

        Generated from `Sources/Server/Node/Figures` by `FiguresTests` with `CARILLON_UPDATE_DOCS=1`.

        The numeric fields of `carillon status -o json`, and the Prometheus metrics that `/metrics` and
        `carillon metrics` export for them. Counters reset when the node restarts. Ages are in milliseconds in the
        status, and in seconds, rounded up, in metrics. In the status, a histogram is a list of pairs: a bucket's upper
        bound in microseconds and its count, which is not cumulative. Unauthenticated requests to `/metrics` get no
        labels that name apps, producers or nodes.

        """

    private func line(_ figure: Figure, _ path: [FigureStep]) -> String {
        var labels = path.flatMap { $0.keys ?? [] }.map(\.label)
        labels += (figure.metric?.labels ?? []).map { "\($0.name)=\"\($0.value)\"" }
        var kind = "\(figure.kind)"
        if case .counters(let label) = figure.kind { (kind, labels) = ("counters", labels + [label]) }
        if figure.kind == .troubles { (kind, labels) = ("list", ["reason", "about", "severity"]) }
        let braces = labels.isEmpty ? "" : "{" + labels.joined(separator: ",") + "}"
        let metric = figure.metric.map { "`\($0.name)\(braces)`" } ?? ""
        return "| `\(figure.member)` | \(kind) | \(metric) | \(figure.help) |\n"
    }

    private func title(_ path: [FigureStep]) -> String {
        path.map { $0.member + ($0.keys == nil ? "" : "[]") }.joined(separator: ".")
    }

    @Test func theReferenceIsWhatTheTableSays() throws {
        var text = Self.opening
        for group in Figures.all {
            text += "\n## " + (group.path.isEmpty ? "Top level" : "`\(title(group.path))`")
            text += "\n\n| Field | Type | Metric | Description |\n|---|---|---|---|\n"
            for figure in group.figures { text += line(figure, group.path) }
        }
        let page = URL(filePath: #filePath).appending(path: "../../../../Docs/Reference/Figures.md").standardized
        if ProcessInfo.processInfo.environment["CARILLON_UPDATE_DOCS"] != nil {
            try text.write(to: page, atomically: true, encoding: .utf8)
        }
        #expect(try String(contentsOf: page, encoding: .utf8) == text)
    }

    @Test func noFigureAndNoSeriesIsNamedTwice() {
        let members = Figures.all.flatMap { group in group.figures.map { title(group.path) + "." + $0.member } }
        #expect(Set(members).count == members.count)
        let series = Figures.all.flatMap(\.figures).compactMap(\.metric).map { "\($0.name) \($0.labels)" }
        #expect(Set(series).count == series.count)
    }

    /// A section that is written to another place than its path says would make metrics that are always 0.
    @Test(.timeLimit(.minutes(1))) func everySectionStandsWhereItsPathSays() async throws {
        let world = try InProcessNode()
        defer { world.end() }
        _ = try world.start()
        let client = try world.client()
        let bytes = try await client.nodeStatus()
        await client.close()
        let document = try JSONValue(parsing: bytes.span, limits: JSONLimits(bytesMax: 1 << 20))
        // A node that is alone has no planes.
        for group in Figures.all where !["mesh.control", "mesh.data"].contains(title(group.path)) {
            var objects = [document]
            for step in group.path {
                let found = try objects.map { try #require($0[step.member], "\(title(group.path))") }
                objects = step.keys == nil ? found : found.flatMap { $0.array ?? [] }
            }
            for figure in group.figures where figure.kind != .age {
                #expect(objects.allSatisfy { $0[figure.member] != nil }, "\(title(group.path)).\(figure.member)")
            }
        }
    }
}
