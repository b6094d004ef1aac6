internal import CLinux

/// Formats times as ISO 8601 in UTC with milliseconds. `Date.ISO8601FormatStyle` would print `.123` as `.122`.
package enum Timestamp {
    /// Formats milliseconds since 1970 as `2026-05-26T16:00:00.000Z`. Times outside the years 0000 to 9999 are clamped.
    package static func text(_ milliseconds: Int64) -> String {
        let clamped: Int64 = min(max(milliseconds, -62_167_219_200_000), 253_402_300_799_999)
        let fraction: Int64 = (clamped % 1000 + 1000) % 1000
        var seconds = time_t((clamped - fraction) / 1000)
        var parts = tm()
        gmtime_r(&seconds, &parts)
        let whole = String(unsafeUninitializedCapacity: 24) { text in
            text.withMemoryRebound(to: CChar.self) { strftime($0.baseAddress, $0.count, "%04Y-%m-%dT%T", &parts) }
        }
        return "\(whole).\(String(1000 + fraction).dropFirst())Z"
    }
}
