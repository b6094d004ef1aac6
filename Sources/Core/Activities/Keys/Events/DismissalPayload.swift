package import LiveActivity

/// An end without an alert that removes the activity from the Lock Screen, by default at once.
package struct DismissalPayload {
    /// An immediate dismissal is dated this many seconds ago, so that the date has also passed on a phone whose clock
    /// is slow.
    private static let pastSeconds: Int64 = 3_600

    package let bytes: [UInt8]
    package let layout = PayloadLayout(
        stampOffset: UInt16(#"{"aps":{"#.utf8.count), stampLength: 0, stampInsertion: .beforeMembers)

    /// The `dismissal-date` for a value of `dismiss_after_s`, in seconds since 1970. Nil for a negative value, which
    /// leaves the time to iOS.
    package static func date(after seconds: Int32, nowSeconds: Int64) -> Int64? {
        guard seconds >= 0 else { return nil }
        return seconds == 0 ? nowSeconds - pastSeconds : nowSeconds + Int64(seconds)
    }

    /// Builds the end, with the `content-state` of the payload `state` unless that would make it too large for APNs.
    /// `afterSeconds` is the value of `dismiss_after_s`.
    package init(state: [UInt8]?, nowSeconds: Int64, afterSeconds: Int32 = 0) {
        var body = Array(#"{"aps":{"event":"end""#.utf8)
        if let date = Self.date(after: afterSeconds, nowSeconds: nowSeconds) {
            body += #","dismissal-date":\#(date)"#.utf8
        }
        if let content = RawObject(RawObject(state ?? [])?["aps"] ?? [])?["content-state"] {
            let full: [UInt8] = body + Array(#","content-state":"#.utf8) + content
            let size = layout.renderedBytes(payloadBytes: full.count + 2, stampSeconds: nowSeconds, quiet: false)
            if size <= RequestKind.device.payloadBytesMax { body = full }
        }
        bytes = body + Array("}}".utf8)
    }

    /// The `dismiss_after_s` that gives the dismissal date of the payload `end`.
    package static func seconds(untilDismissalIn end: [UInt8], nowSeconds: Int64) -> Int32 {
        let date: Int64? = RawObject(RawObject(end)?["aps"] ?? [])?["dismissal-date"].flatMap {
            Int64(String(decoding: $0, as: UTF8.self))
        }
        return date.map { Int32(clamping: max($0, nowSeconds) - nowSeconds) } ?? -1
    }
}
