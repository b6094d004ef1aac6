internal import CarillonActivityTypes
internal import CarillonDelivery
internal import CarillonGateway
import CarillonPrimitives
internal import CarillonTelemetry
internal import Wire

/// A ring buffer of the pipeline stages that recent events passed on this node, from which their traces are built.
///
/// It holds keys, hashes of event IDs and times, never payloads or tokens. Use it only on the core thread.
struct EventTrace {
    /// One step of one event.
    struct Note {
        let id: TraceID
        /// The event's key; nil except in the note of the Ingest stage. Other notes omit it, because deallocating a
        /// `Key` when its note is overwritten costs a cache miss.
        var key: Key?
        let atMilliseconds: Int64
        let text: Text
        let stage: Stage
    }

    /// What happened at a stage. It is formatted only when the trace is queried.
    enum Text: ExpressibleByStringLiteral {
        case words(StaticString)
        case from(String)
        case handedOn(to: String)
        case replicated(replicaCount: Int)
        case dispatched(keyHandle: UInt64, sequence: UInt64, provider: PushProvider = .apns)
        case retried(reason: String)
        case settled(EventOutcome)

        init(stringLiteral value: StaticString) { self = .words(value) }
    }

    private var notes: Ring<Note>

    /// Creates a buffer for `capacity` notes. An event needs about six.
    init(capacity: Int = 65_536) { notes = Ring(capacity: capacity) }

    /// Appends a note that the event `id` has reached `stage`. `text` says what happened there, in a few words.
    mutating func record(_ id: TraceID, key: Key? = nil, _ stage: Stage, at milliseconds: Int64, _ text: consuming Text)
    {
        notes.append(Note(id: id, key: key, atMilliseconds: milliseconds, text: text, stage: stage))
    }

    /// The notes of an event ID, in one list for each key that used the ID. Lists and notes are oldest first.
    func notesByKey(of eventID: [UInt8]) -> [[Note]] {
        let mark = EventID.mark(of: eventID)
        let found: [Note] = notes.filter { $0.id.event == mark }
        var groups: [UInt64: [Note]] = Dictionary(grouping: found, by: \.id.key)
        return found.compactMap { groups.removeValue(forKey: $0.id.key) }
    }

    /// The arrival and settlement times of a key's events, by the hash of their ID. Events that are no longer in the
    /// buffer are left out. For an event that its producer sent again, the first arrival counts.
    func times(of key: Key) -> [UInt64: (first: Int64, settled: Int64?)] {
        let hash = TraceID.hash(key.nameBytes)
        var times: [UInt64: (first: Int64, settled: Int64?)] = [:]
        for note in notes where note.id.key == hash {
            var known = times[note.id.event] ?? (note.atMilliseconds, nil)
            known.first = min(known.first, note.atMilliseconds)
            if note.stage == .settle { known.settled = max(known.settled ?? 0, note.atMilliseconds) }
            times[note.id.event] = known
        }
        return times
    }

    /// For each stage, a histogram of the nanoseconds from an event's arrival to the end of that stage, over the last
    /// `count` notes. Only stages that have ended `since` that time count. A superseded event counts for the stages
    /// that it reached, and a repeated event counts once.
    func stageTimes(ofLast count: Int, since: Int64) -> [(stage: Stage, times: LatencyHistogram)] {
        var arrivals: [TraceID: (at: Int64, seen: Set<Stage>)] = [:]
        var times: [Stage: LatencyHistogram] = [:]
        for note in notes.suffix(count) {
            if note.stage == .ingest, arrivals[note.id] == nil { arrivals[note.id] = (note.atMilliseconds, []) }
            guard let arrival = arrivals[note.id]?.at else { continue }
            let milliseconds = max(0, note.atMilliseconds - arrival)
            if case .settled(let outcome) = note.text, outcome != .apnsAccepted { continue }
            guard arrivals[note.id]?.seen.insert(note.stage).inserted == true, note.atMilliseconds >= since else {
                continue
            }
            times[note.stage, default: LatencyHistogram()].record(milliseconds * 1_000_000)
        }
        return Stage.allCases.compactMap { stage in times[stage].map { (stage, $0) } }
    }
}

extension EventTrace.Text: CustomStringConvertible {
    var description: String {
        switch self {
        case .words(let words): "\(words)"
        case .from(let user): user.isEmpty ? "received from a producer" : "received from \(user)"
        case .handedOn(let name): "forwarded to \(name)"
        case .replicated(let replicaCount):
            replicaCount == 1 ? "stored on 1 replica" : "stored on \(replicaCount) replicas"
        case .dispatched(_, _, let provider): "queued for \(provider.service)"
        case .retried(let reason): "deferred for a retry: \(reason)"
        case .settled(let outcome): outcome.reason.isEmpty ? outcome.name : "\(outcome.name): \(outcome.reason)"
        }
    }
}

extension EventTrace {
    /// Records a step that the gateway reports for an event.
    mutating func record(_ eventID: [UInt8], _ key: Key, _ step: EventStep, at milliseconds: Int64) {
        let id = TraceID(eventID, key)
        switch step {
        case .taken(let user): record(id, key: key, .ingest, at: milliseconds, .from(user))
        case .takenFromNode: record(id, key: key, .ingest, at: milliseconds, "received from another node")
        case .ownedHere: record(id, .route, at: milliseconds, "this node owns the key")
        case .handedOn(let name): record(id, .route, at: milliseconds, .handedOn(to: name))
        }
    }

    /// Records an ack as the end of the Replicate stage, unless the event is a duplicate.
    mutating func record(_ ack: Acknowledgment, at milliseconds: Int64) {
        guard !ack.isRepeated else { return }
        let id = TraceID(event: EventID.mark(of: ack.eventID), key: ack.keyHash)
        record(id, .replicate, at: milliseconds, .replicated(replicaCount: ack.replicaCount))
    }

    /// Records a step that the core reports for an event.
    mutating func record(_ id: TraceID, _ stage: TraceStage, at milliseconds: Int64) {
        func record(_ stage: Stage, _ text: Text) {
            self.record(id, stage, at: milliseconds, text)
        }
        switch stage {
        case .called(let key, let producer, let waited):
            let user = String(decoding: producer, as: UTF8.self)
            self.record(id, key: key, .ingest, at: milliseconds - Int64(waited), .from(user))
            record(.route, "this node owns the key")
        case .accepted: break
        case .admitted: record(.admit, "released")
        case .admittedAfter(let cause):
            let text: Text =
                switch cause {
                case .key: "released after pacing (minimum interval between updates)"
                case .channel: "released after waiting for the channel's rate limit"
                case .app: "released after waiting for the app's rate limit"
                case .notBefore: "released at its scheduled time"
                }
            record(.admit, text)
        case .timestampRenewed: record(.admit, "timestamp refreshed before sending")
        case .retried(let reason): record(.dispatch, .retried(reason: reason))
        case .settled(let outcome): record(.settle, .settled(outcome))
        }
    }
}

extension PushProvider {
    /// The provider's name for display: "APNs" or "FCM".
    var service: String { self == .apns ? "APNs" : "FCM" }
}

extension Stage {
    /// The stage's capitalized name, such as `Ingest`.
    var title: String { rawValue.prefix(1).uppercased() + rawValue.dropFirst() }
}
