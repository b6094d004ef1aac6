import LiveActivity

/// An end without an alert that removes the activity from the Lock Screen at once.
struct DismissalPayload {
    /// The dismissal date lies this far back, so that it has also passed on a phone whose clock is slow.
    private static let pastSeconds: Int64 = 3_600

    let bytes: [UInt8]
    let layout: PayloadLayout = PayloadLayout(
        stampOffset: UInt16(#"{"aps":{"#.utf8.count), stampLength: 0, stampInsertion: .beforeMembers)

    /// Copies the content state of the payload `state`, unless the push would then be too large for APNs.
    init(state: [UInt8]?, nowSeconds: Int64) {
        var body = Array(#"{"aps":{"event":"end","dismissal-date":\#(nowSeconds - Self.pastSeconds)"#.utf8)
        if let content = RawObject(RawObject(state ?? [])?["aps"] ?? [])?["content-state"] {
            let full: [UInt8] = body + Array(#","content-state":"#.utf8) + content
            let size = layout.renderedBytes(payloadBytes: full.count + 2, stampSeconds: nowSeconds, quiet: false)
            if size <= RequestKind.device.payloadBytesMax { body = full }
        }
        bytes = body + Array("}}".utf8)
    }
}
