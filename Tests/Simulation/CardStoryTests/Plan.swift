/// A timeline of two updates and perhaps the end, at even intervals.
struct Plan: Equatable {
    enum Style: String, CaseIterable {
        case states, alerts, fallbacks
        /// Alerts without a state of their own.
        case reminders
    }

    /// One entry, as the backend remembers it.
    struct Entry {
        /// Names its state and its alert, like the number of any other event.
        let number: Int
        let at: Int64
        let isEnd: Bool
        let style: Style

        var event: String { isEnd ? "end" : "update" }
        var hasState: Bool { style != .reminders }
        var alerting: Alerting { style == .states ? .quiet : style == .fallbacks ? .alertWithFallback : .alert }

        func title(in match: Match) -> String { "\(event) \(match.number) \(number)" }

        func json(in match: Match) -> String {
            let state = hasState ? #","content-state":{"number":\#(number)}"# : ""
            let alert = alerting == .quiet ? "" : #","alert":{"title":"\#(title(in: match))","body":"Now"}"#
            return #"{"at_ms":\#(at),"fallback":\#(style == .fallbacks),"#
                + #""payload":{"aps":{"event":"\#(event)"\#(state)\#(alert)}}}"#
        }
    }

    let style: Style
    let minutes: Int64
    let ends: Bool

    var text: String { "\(style.rawValue) every \(minutes) min" + (ends ? " and an end" : "") }

    func entries(from time: Int64, after lastNumber: Int) -> [Entry] {
        (1...(ends ? 3 : 2)).map {
            Entry(number: lastNumber + $0, at: time + Int64($0) * minutes * Time.minute, isEnd: $0 == 3, style: style)
        }
    }
}
