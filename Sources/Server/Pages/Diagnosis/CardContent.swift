internal import CarillonAPI
internal import LiveActivity

/// What a card should show now. Nodes report it only to callers who may see the app's payloads.
struct CardContent {
    private let key: KeyListRow
    private let state: JSONValue
    private let now: Int64

    init?(of key: KeyListRow, now: Int64) {
        let bytes: [UInt8] = Array((key.details.contentState ?? "").utf8)
        guard !key.wasEndedByAdmin, let state = try? JSONValue(parsing: bytes.span) else { return nil }
        self.key = key
        self.state = state
        self.now = now
    }

    var html: HTML {
        let card = LockScreen(["aps": ["content-state": state]], now: now)
        return "<li class=\"expected\">\(key.link) should show:\(card.summary(changedFrom: nil))</li>"
    }

    var line: String { ("\(key.link) should show: \(state.line)" as HTML).plain }

    /// `device` is nil if the search was for the key itself.
    func json(on device: DiagnosedDevice?) -> JSONValue {
        [
            "app": .string(key.app), "name": .string(key.name), "user": .string(device?.user ?? ""),
            "device": .string(device?.name ?? ""), "content_state": state,
        ]
    }
}
