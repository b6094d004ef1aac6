/// Small SVG bars shown beside numbers. They avoid `style` attributes, which the content security policy forbids.
enum SVGBar {
    /// A bar from `from` to `to` microseconds, on a logarithmic scale that ends at `most`.
    static func spread(_ from: Int64, _ to: Int64, of most: Int64) -> HTML {
        guard most > 0, to > 0 else { return "" }
        let start = min(98, place(from, most))
        let end = max(start + 2, place(to, most))
        return """
            <svg viewBox="0 0 100 8" preserveAspectRatio="none" aria-hidden="true">\
            <rect class="rail" x="0" y="3" width="100" height="2"/>\
            <rect class="fill" x="\(start)" y="1" width="\(end - start)" height="6"/></svg>
            """
    }

    /// A bar filled in the proportion of `part` to `whole`.
    static func share(_ part: Int64, of whole: Int64) -> HTML {
        let width = whole > 0 ? min(100, max(0, part * 100 / whole)) : 0
        return """
            <svg viewBox="0 0 100 8" preserveAspectRatio="none" aria-hidden="true">\
            <rect class="rail" x="0" y="2" width="100" height="4"/>\
            <rect class="fill" x="0" y="2" width="\(width)" height="4"/></svg>
            """
    }

    /// A bar from `start` to `end` on a linear scale from 0 to `whole`. An empty interval is drawn as a thin line.
    static func piece(_ start: Int64, _ end: Int64, of whole: Int64) -> HTML {
        let from = min(99, start * 100 / max(1, whole))
        let width = max(1, (end - start) * 100 / max(1, whole))
        return """
            <svg viewBox="0 0 100 8" preserveAspectRatio="none" aria-hidden="true">\
            <rect class="rail" x="0" y="3" width="100" height="2"/>\
            <rect class="fill" x="\(from)" y="0" width="\(width)" height="8"/></svg>
            """
    }

    /// Maps microseconds to a position from 0 to 100, roughly logarithmically between 250 µs and `most`.
    private static func place(_ value: Int64, _ most: Int64) -> Int64 {
        func bits(_ value: Int64) -> Int64 {
            let value = max(1, value / 250)
            let whole = Int64(63 - value.leadingZeroBitCount)
            return whole * 16 + ((value << 4) >> whole) - 16
        }
        return min(100, bits(value) * 100 / max(1, bits(most)))
    }
}
