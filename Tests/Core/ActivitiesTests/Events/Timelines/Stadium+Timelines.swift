import CarillonCoreFixtures
import CarillonDelivery
import CarillonKeys
import CarillonPrimitives
import LiveActivity
import Wire

@testable import CarillonActivityTypes
@testable import CarillonEvents
@testable import CarillonOwner

extension TimelineEntry {
    /// An entry that is due so many seconds after the test began.
    static func at(_ seconds: Int64, _ state: String? = nil, alert: String? = nil, ends: Bool = false) -> Self {
        let fields: [String?] = [
            #""event":"\#(ends ? "end" : "update")""#, state.map { #""content-state":{"s":"state-\#($0)"}"# },
            alert.map { #""alert":{"title":"\#($0)","body":"b"}"# },
        ]
        let payload: String = #"{"aps":{\#(fields.compactMap(\.self).joined(separator: ","))}}"#
        return TimelineEntry(atMilliseconds: CoreDriver.start + seconds * 1_000, payload: Array(payload.utf8))
    }
}

extension PublishInput {
    func carrying(_ entries: TimelineEntry...) -> PublishInput {
        var event: PublishInput = self
        event.timeline = entries
        return event
    }
}

/// A stadium with one card, whose timeline the tests follow.
extension Stadium {
    static func parking(_ lifecycle: LifecycleOptions? = nil) -> Stadium {
        var settings = OwnerSettings(apps: ["shop"])
        settings.lifecycles[0] = lifecycle
        var parking = Stadium(driver: CoreDriver(settings: settings))
        parking.driver.register("0a")
        return parking
    }

    /// The state of each push that arrived, with `!` for an alert and `.` for an end.
    var states: [String] {
        arrived.map { push in
            let path: [String] = ["aps", "content-state", "s"]
            let state: [UInt8] = path.reduce(push.item.payload) { RawObject($0)?[$1] ?? [] }
            return String(decoding: state.dropFirst(#""state-"#.count).dropLast(), as: UTF8.self)
                + (push.has("alert") && !push.item.quiet ? "!" : "") + (push.item.event == .end ? "." : "")
        }
    }

    /// The result of each entry; nil without a timeline.
    var entryResults: [String]? {
        driver.core.events.keys.states[CoreDriver.activity()]?.timeline?.view.entries.map(\.result)
    }

    /// Goes to each of these seconds since the test began, and lets APNs accept everything there.
    mutating func visit(_ seconds: Int64...) {
        for second in seconds {
            wait(max(0, CoreDriver.start + second * 1_000 - driver.now.wall.milliseconds))
            run()
        }
    }
}
