internal import Codes
internal import Wire

/// I40 for one activity's responses: they fit a single order of all calls, whichever owner gave them.
struct CallLedger {
    /// The highest revision that was acknowledged.
    private(set) var revision: Int64 = .min
    /// The latest run of which a `put` was acknowledged.
    private(set) var run: Int = 0
    /// The newest state that was acknowledged.
    private(set) var newestNumber: Int?
    private(set) var results: [PutReport.Result: Int] = [:]
    private(set) var refusals: Int = 0
    /// The runs of which a `put` was acknowledged since the last reset.
    private(set) var knownRuns: Set<Int> = []
    private var sentRevision: Int64 = .min
    private var unproven: Int?
    /// The readings for which a call has reported a change.
    private var changes: Set<Int> = []
    private var numbersByEvent: [EventID: Int] = [:]
    private var instancesByRun: [Int: UInt32] = [:]
    /// The highest instance in an ack.
    private(set) var latestInstance: UInt32?

    /// An admin has reset the name, so the calls before no longer limit the later ones.
    mutating func restart() {
        revision = .min
        knownRuns = []
        changes = []
        numbersByEvent = [:]
        instancesByRun = [:]
        latestInstance = nil
    }

    mutating func recordSending(_ call: PollingReplica.Call) { sentRevision = max(sentRevision, call.revision) }

    /// The number of a reading whose first ack was `unchanged`, so that nothing else shows that it is stored.
    mutating func removeUnproven() -> Int? { unproven.take() }

    /// Records an ack, and returns what is wrong with it. `floor` is what `revision` was when a node read the call.
    mutating func problem(with ack: Ack, for call: PollingReplica.Call, floor: Int64, _ interruptions: Interruptions)
        -> String?
    {
        guard let report = ack.put else { return "has an ack without a result" }
        let reading: Feed.Reading = call.reading
        let result: PutReport.Result = report.result
        let text: String = "is \(result.rawValue) by state \(reading.number) of run \(reading.run)"
        results[result, default: 0] += 1
        revision = max(revision, call.revision)
        latestInstance = max(latestInstance ?? 0, ack.instance)
        // Another run, an admin or the automatic end has come first, so this end has no card left for its state.
        let id: String = report.id.description
        let isPreempted: Bool = id == "carillon-replaced" || id.hasPrefix("carillon-") && interruptions.mayHaveCutShort
        if reading.isEnd, isPreempted { return nil }
        if result == .unchanged, reading.number > newestNumber ?? -1 { unproven = reading.number }
        newestNumber = max(newestNumber ?? 0, reading.number)
        // After an automatic end, the next call opens the run in a new instance.
        if interruptions.mayHaveIdled {
            if result == .opened { changes.remove(reading.number) }
            // The other replica's ack may come before the one that says so.
            instancesByRun[reading.run] = nil
        }
        if ![.unchanged, .refreshed].contains(result), !changes.insert(reading.number).inserted {
            return "\(text), which was stored already"
        }
        guard !reading.isEnd else { return nil }
        run = max(run, reading.run)
        knownRuns.insert(reading.run)
        if call.revision < floor { return "\(text) with revision \(call.revision), after an ack of revision \(floor)" }
        if let other = numbersByEvent.updateValue(reading.number, forKey: report.id), other != reading.number {
            return "\(text), but the ack names the event of state \(other)"
        }
        if let other = instancesByRun.updateValue(ack.instance, forKey: reading.run), other != ack.instance {
            return "\(text) in instance \(ack.instance), after instance \(other)"
        }
        return nil
    }

    /// Records a refusal as `ended` or `superseded`, and returns what is wrong with it.
    mutating func problem(with nack: Nack, for call: PollingReplica.Call, isRunOver: Bool) -> String? {
        refusals += 1
        let hasCause: Bool = nack.known == .ended ? isRunOver : call.revision < sentRevision
        return hasCause ? nil : "refuses state \(call.reading.number) as \(nack.slug) without cause"
    }
}
