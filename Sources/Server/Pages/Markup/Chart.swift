internal import CarillonAPI

/// A time chart as inline SVG, so that it needs no script. The scale runs from zero to a round number.
struct Chart {
    private static let height: Int = 100

    let title: String
    /// The values to plot, oldest first; nil leaves a gap.
    let points: [Double?]
    let window: Traffic.Window
    var isAlarming: Bool = false
    let format: (Double) -> String

    var body: HTML {
        let peak: Double? = points.compactMap(\.self).max()
        let latest: String = points.suffix(2).compactMap(\.self).last.map(format) ?? "–"
        let scale: String = peak.map { "peak \(format($0))" } ?? "no data yet"
        let kind: String = isAlarming && (peak ?? 0) > 0 ? "chart alarming" : "chart"
        let top: Double = Self.top(above: peak ?? 0)
        let ticks: [HTML] = [top, top / 2, 0].map { "<span>\(format($0))</span>" }
        let span: TrafficSpan = window.span
        // The script shows these under the pointer.
        let values: String = points.map { $0.map(format) ?? "" }.joined(separator: "|")
        return """
            <figure class="\(kind)"><figcaption>\(title)<strong>\(latest)</strong></figcaption>\
            <small data-scale="\(scale)">\(scale)</small>
            <div class="plot"><p class="values">\(ticks)</p>
            <svg viewBox="0 0 \(String(points.count)) \(String(Self.height))" preserveAspectRatio="none" role="img" \
            aria-label="\(title), last \(span.words): \(scale)" data-start="\(window.start)" \
            data-step="\(span.intervalMilliseconds)" data-values="\(values)">\(marks)\
            <path class="grid" d="M0 0H\(String(points.count))m0 \(String(Self.height / 2))H0"/>\(paths(top: top))\
            <path class="pointer"/></svg>
            <p class="times"><span>−\(Format.duration(span.milliseconds))</span>\
            <span class="wide">−\(Format.duration(span.milliseconds / 2))</span><span>now</span></p></div></figure>
            """
    }

    /// A band for each stretch of intervals with a mark.
    private var marks: [HTML] {
        TrafficInterval.Mark.allCases.flatMap { mark in
            window.has(mark).split(separator: false).map { run -> HTML in
                """
                <rect class="mark \(mark.style)" x="\(String(run.startIndex))" width="\(String(run.count))" \
                height="\(String(Self.height))" data-words="\(mark.words)"/>
                """
            }
        }
    }

    /// The top of the chart's scale: the least of 2, 4, 6 or 10 times a power of ten that is not below `peak`.
    static func top(above peak: Double) -> Double {
        var unit: Double = 1
        while unit * 10 < peak { unit *= 10 }
        return unit * ([2, 4, 6].first { $0 * unit >= peak } ?? 10)
    }

    private func paths(top: Double) -> [HTML] {
        points.split(separator: nil).map { run -> HTML in
            let corners: [String] = run.indices.map { index in
                let share: Double = (run[index] ?? 0) / top
                return "\(index) \(Self.height - Int((share * Double(Self.height)).rounded()))"
            }
            let line: String = "M" + corners.joined(separator: "L") + "h1"
            let area: String = "\(line)V\(Self.height)H\(run.startIndex)Z"
            return "<path class=\"area\" d=\"\(area)\"/><path class=\"line\" d=\"\(line)\"/>"
        }
    }
}

extension TrafficSpan {
    var words: String {
        switch self {
        case .quarterHour: "15 minutes"
        case .twoHours: "2 hours"
        case .day: "24 hours"
        }
    }
}

extension TrafficInterval.Mark {
    var words: String {
        switch self {
        case .outage: "push outage"
        case .nodeDown: "node down"
        case .pause: "app paused"
        }
    }

    /// The class in console.css.
    var style: String { words.replacing(" ", with: "-") }
}
