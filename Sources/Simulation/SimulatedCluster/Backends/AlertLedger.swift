/// The alerts that one activity's backend has asked for, and the pushes with an alert whose fate no node knows.
/// Times are the world's.
final class AlertLedger {
    struct Alert {
        let number: Int
        /// The reading of the first call that had it, also as a timeline entry, and when that call was sent.
        let firstReading: Feed.Reading
        let sentAt: Int64
        /// The state of the first call with it that was acknowledged, and when that was.
        var acknowledged: (state: Int, at: Int64)?
        var opensRun: Bool = false

        var run: Int { firstReading.run }
    }

    /// Identifies a request to APNs.
    struct Request: Hashable {
        let node: Int
        let run: Int
        let flight: UInt64
    }

    private(set) var alerts: [Int: Alert] = [:]
    private var unanswered: [Request: (address: String, at: Int64)] = [:]

    func recordSending(of number: Int, in reading: Feed.Reading, now: Int64) {
        if alerts[number] == nil { alerts[number] = Alert(number: number, firstReading: reading, sentAt: now) }
    }

    func recordAck(of number: Int, in reading: Feed.Reading, opensRun: Bool, now: Int64) {
        guard alerts[number]?.acknowledged == nil else { return }
        alerts[number]?.acknowledged = (reading.number, now)
        alerts[number]?.opensRun = opensRun
    }

    func recordWriting(_ request: Request, to address: String, now: Int64) { unanswered[request] = (address, now) }
    func recordResponse(to request: Request) { unanswered[request] = nil }

    /// Whether an alert went to one of these addresses in that time, and its node has read no response.
    func mayHaveArrived(at addresses: [String], during time: ClosedRange<Int64>) -> Bool {
        unanswered.values.contains { addresses.contains($0.address) && time.contains($0.at) }
    }
}
