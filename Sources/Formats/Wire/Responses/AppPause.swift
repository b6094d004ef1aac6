package import LiveActivity

/// An app's latest pause (Docs/Decisions/0027). It is kept after its end, so that a later owner of a key knows which
/// alerts it has delayed. Times are in milliseconds since 1970.
package struct AppPause: Hashable, Sendable {
    private static let times: Range<Int64> = 0..<1 << 50

    package private(set) var app: String
    /// Nil if the app has never been paused.
    package private(set) var pausedAt: Int64?
    package private(set) var resumedAt: Int64?

    package init(app: String) { self.app = app }

    package var isPaused: Bool { pausedAt != nil && resumedAt == nil }

    /// The state after a pause or a resume. A repeated one changes nothing.
    package func setting(isPaused wanted: Bool, now: Int64) -> AppPause {
        guard wanted != isPaused else { return self }
        var next: AppPause = self
        (next.pausedAt, next.resumedAt) = wanted ? (now, nil) : (pausedAt, now)
        return next
    }

    package mutating func code(_ coder: inout Coder) {
        coder.text(&app, limit: Key.appBytesMax)
        coder.optional(&pausedAt)
        coder.optional(&resumedAt)
        coder.require(Self.times.contains(pausedAt ?? 0) && Self.times.contains(resumedAt ?? 0))
    }

    package init(_ json: JSONValue) {
        app = json.word("app")
        pausedAt = json["paused_at_ms"]?.integer
        resumedAt = json["resumed_at_ms"]?.integer
    }

    package var json: JSONValue {
        [
            "app": .string(app), "is_paused": .bool(isPaused),
            "paused_at_ms": pausedAt.map(JSONValue.integer) ?? JSONValue.null,
            "resumed_at_ms": resumedAt.map(JSONValue.integer) ?? JSONValue.null,
        ]
    }
}
