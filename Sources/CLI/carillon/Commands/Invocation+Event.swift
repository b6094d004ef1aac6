internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// Reads the options that `publish`, `put` and `end` share.
extension Invocation {
    func eventID() throws(Fault) -> EventID? { try text("id").map(Self.eventID) }

    static func eventID(_ text: String) throws(Fault) -> EventID {
        guard let id = EventID(text) else {
            throw Fault(.badOptionValue, "expected 1 to \(EventID.bytesMax) printable bytes", at: "--id")
        }
        return id
    }

    func revision() throws(Fault) -> Int64? {
        guard let text = text("revision") else { return nil }
        guard let revision = Int64.wholeNumber(text) else {
            throw Fault(.badOptionValue, "expected an integer", at: "--revision")
        }
        return revision
    }

    func lifecycle() throws(Fault) -> LifecycleOptions {
        var options = try LifecycleOptions(
            staleAfterSeconds: wholeSeconds("stale-after", LifecycleOptions.durations),
            dismissAfterSeconds: dismissAfterSeconds(),
            endAfterIdleSeconds: wholeSeconds("end-after-idle", LifecycleOptions.durations),
            startExpirationSeconds: wholeSeconds("start-expiration", LifecycleOptions.durations))
        options.isStaleFromEvent = flag("stale-from-event")
        return options
    }

    func dismissAfterSeconds() throws(Fault) -> Int32? {
        try wholeSeconds("dismiss-after", LifecycleOptions.dismissals)
    }

    /// Refuses an empty name, which would let the event reach other devices than those that the caller has in mind.
    func checkAudience() throws(Fault) {
        for option in ["topic", "user", "device"] where origin(option) == .commandLine {
            guard !all(option).contains("") else {
                throw Fault(.badOptionValue, "give 1 to 128 bytes, or omit the option", at: "--\(option)")
            }
        }
    }

    func audience() throws(Fault) -> Audience {
        func given(_ option: String) -> [String] { all(option).filter { !$0.isEmpty } }
        if given("topic").isEmpty { try refuse(["channel-storage"], because: "needs --topic") }
        guard var audience = Audience(pairing: given("user"), with: given("device")) else {
            throw Fault(.badOptionValue, "give one --user for all devices, or one for each --device", at: "--device")
        }
        audience.topics = given("topic")
        audience.channelStorage = text("channel-storage").flatMap(StoragePolicy.init(word:))
        return audience
    }

    func wholeSeconds(_ option: String, _ range: ClosedRange<Int64>) throws(Fault) -> Int32? {
        guard let milliseconds = milliseconds(option) else { return nil }
        guard milliseconds <= range.upperBound * 1000 else {
            throw Fault(.badOptionValue, "expected at most \(range.upperBound / 3600)h", at: "--\(option)")
        }
        return Int32((milliseconds + 999) / 1000)
    }
}
