/// A time chart as inline SVG, so that it needs no script. The scale runs from zero to the peak.
struct Chart {
    private static let height: Int = 100

    let title: String
    /// Oldest first; nil leaves a gap.
    let points: [Double?]
    var isAlarming: Bool = false
    let format: (Double) -> String

    var body: HTML {
        let peak: Double? = points.compactMap(\.self).max()
        let latest: String = points.suffix(2).compactMap(\.self).last.map(format) ?? "–"
        let scale: String = peak.map { "peak \(format($0))" } ?? "no data yet"
        let kind: String = isAlarming && (peak ?? 0) > 0 ? "chart alarming" : "chart"
        return """
            <figure class="\(kind)"><figcaption>\(title)<strong>\(latest)</strong></figcaption><small>\(scale)</small>
            <svg viewBox="0 0 \(String(points.count)) \(String(Self.height))" preserveAspectRatio="none" role="img" \
            aria-label="\(title), last 15 minutes: \(scale)">\(paths(peak: peak ?? 0))</svg>
            <p><span>15 min ago</span><span>now</span></p></figure>
            """
    }

    private func paths(peak: Double) -> [HTML] {
        points.split(separator: nil).map { run -> HTML in
            let corners: [String] = run.indices.map { index in
                let share: Double = peak > 0 ? (run[index] ?? 0) / peak : 0
                return "\(index) \(Self.height - Int((share * Double(Self.height)).rounded()))"
            }
            let line: String = "M" + corners.joined(separator: "L") + "h1"
            let area: String = "\(line)V\(Self.height)H\(run.startIndex)Z"
            return "<path class=\"area\" d=\"\(area)\"/><path class=\"line\" d=\"\(line)\"/>"
        }
    }
}
