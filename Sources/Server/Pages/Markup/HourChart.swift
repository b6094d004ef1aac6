/// A chart with one bar for each hour, as inline SVG.
struct HourChart {
    private static let height: Int64 = 100

    let title: String
    /// The oldest first. The last is the current hour.
    let counts: [Int64]
    let isAlarming: Bool

    var body: HTML {
        let peak: Int64 = counts.max() ?? 0
        let top = Int64(Chart.top(above: Double(peak)))
        let ticks: [HTML] = [top, top / 2, 0].map { "<span>\(Format.count($0))</span>" }
        let width = Int64(counts.count)
        let kind: String = isAlarming ? "chart alarming" : "chart"
        let scale: String = "peak \(Format.count(peak)) an hour"
        let bars: [HTML] = counts.enumerated().filter { $1 > 0 }.map { index, count in
            let size: Int64 = max(2, count * Self.height / top)
            let age: Int64 = width - 1 - Int64(index)
            let hour: String = age == 0 ? "this hour" : "\(age) h ago"
            return """
                <rect class="hour" x="\(Int64(index)).1" y="\(Self.height - size)" width=".8" height="\(size)">\
                <title>\(Format.count(count)), \(hour)</title></rect>
                """
        }
        return """
            <figure class="\(kind)"><figcaption>\(title)<strong>\(Format.count(counts.reduce(0, +)))</strong>\
            </figcaption><small>\(scale)</small><div class="plot"><p class="values">\(ticks)</p>
            <svg viewBox="0 0 \(width) \(Self.height)" preserveAspectRatio="none" role="img" \
            aria-label="\(title), last \(width) hours: \(scale)">\
            <path class="grid" d="M0 0H\(width)m0 \(Self.height / 2)H0"/>\(bars)</svg>
            <p class="times"><span>−\(Format.duration(width * 3_600_000))</span><span>now</span></p></div></figure>
            """
    }
}
