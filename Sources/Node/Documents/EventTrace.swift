internal import Cluster
internal import Delivery
internal import Gateway
internal import LiveActivity
internal import Telemetry
internal import Wire

/// A ring buffer of the stages that recent events passed on this node.
///
/// Holds hashes of event IDs and times, never payloads or tokens. Threads: the core's.
struct EventTrace {
    /// One step of one event.
    struct Note {
        /// A hash of the event's ID. Holding the ID itself would cost a cache miss to release it on overwriting.
        let mark: UInt64
        let stage: Stage
        let atMilliseconds: Int64
        let text: Text
    }

    /// What happened at a stage. It is formatted only when the trace is queried.
    enum Text: ExpressibleByStringLiteral {
        case words(StaticString)
        case from(String)
        case handedOn(to: String)
        case replicated(copies: Int)
        case retried(reason: String)
        case settled(EventOutcome)

        init(stringLiteral value: StaticString) { self = .words(value) }
    }

    private let capacity: Int
    private var notes: [Note] = []
    private var next = 0
    /// Notes that made room for newer ones.
    private(set) var overwritten = 0

    /// A ring of at most `capacity` notes, six or so an event.
    init(capacity: Int = 65_536) { self.capacity = max(1, capacity) }

    /// Notes that an event has reached a stage. `text` says what happened there, in a few words.
    mutating func note(_ eventID: [UInt8], _ stage: Stage, at milliseconds: Int64, _ text: consuming Text) {
        add(Note(mark: EventID.mark(of: eventID), stage: stage, atMilliseconds: milliseconds, text: text))
    }

    /// Notes that an event was handed to its lanes, which happens only once it is durable.
    mutating func noteDispatch(mark: UInt64, at milliseconds: Int64) {
        guard mark != 0 else { return }
        add(Note(mark: mark, stage: .dispatch, atMilliseconds: milliseconds, text: "handed to its lanes"))
    }

    private mutating func add(_ note: consuming Note) {
        if notes.count < capacity {
            notes.append(note)
        } else {
            notes[next] = note
            next = (next + 1) % capacity
            overwritten += 1
        }
    }

    /// What is known of an event, oldest first.
    func notes(of eventID: [UInt8]) -> [Note] {
        let mark = EventID.mark(of: eventID)
        return (notes[next...] + notes[..<next]).filter { $0.mark == mark }
    }

    /// The arrival and settlement times of events by mark, omitting events no longer in the ring. For an event that its
    /// producer sent again, the first arrival counts.
    func times(of marks: Set<UInt64>) -> [UInt64: (first: Int64, settled: Int64?)] {
        var times: [UInt64: (first: Int64, settled: Int64?)] = [:]
        for note in notes where marks.contains(note.mark) {
            var known = times[note.mark] ?? (note.atMilliseconds, nil)
            known.first = min(known.first, note.atMilliseconds)
            if note.stage == .settle { known.settled = max(known.settled ?? 0, note.atMilliseconds) }
            times[note.mark] = known
        }
        return times
    }

    /// Histograms of the nanoseconds from arrival to the end of each stage, over the last `count` notes. A superseded
    /// event counts for the stages that it reached, and a repeated event counts once.
    func stageTimes(ofLast count: Int) -> [(stage: Stage, times: LatencyHistogram)] {
        var arrivals: [UInt64: (at: Int64, seen: Set<Stage>)] = [:]
        var times: [Stage: LatencyHistogram] = [:]
        let newest = notes[..<next].suffix(count)
        let former = notes[next...].suffix(count - newest.count)
        for note in [former, newest].joined() {
            if note.stage == .ingest, arrivals[note.mark] == nil { arrivals[note.mark] = (note.atMilliseconds, []) }
            guard let arrival = arrivals[note.mark]?.at else { continue }
            let milliseconds = max(0, note.atMilliseconds - arrival)
            if case .settled(let outcome) = note.text, outcome != .apnsAccepted { continue }
            guard arrivals[note.mark]?.seen.insert(note.stage).inserted == true else { continue }
            times[note.stage, default: LatencyHistogram()].record(milliseconds * 1_000_000)
        }
        return Stage.allCases.compactMap { stage in times[stage].map { (stage, $0) } }
    }

    /// The notes of an event as a JSON object.
    func document(of eventID: [UInt8], node: String) -> [UInt8] {
        var json = JSONWriter()
        json.beginObject()
        json.member("node", node)
        json.name("stages")
        json.beginArray()
        for note in notes(of: eventID) {
            json.beginObject()
            json.member("stage", note.stage.title)
            json.member("at_ms", note.atMilliseconds)
            json.member("text", note.text.description)
            json.endObject()
        }
        json.endArray()
        json.endObject()
        return json.bytes
    }
}

extension EventTrace.Text: CustomStringConvertible {
    var description: String {
        switch self {
        case .words(let words): "\(words)"
        case .from(let user): user.isEmpty ? "from a producer" : "from \(user)"
        case .handedOn(let name): "handed on to \(name)"
        case .replicated(let copies): copies == 1 ? "on 1 disk" : "on \(copies) disks"
        case .retried(let reason): "put off and tried again: \(reason)"
        case .settled(let outcome): outcome.reason.isEmpty ? outcome.name : "\(outcome.name): \(outcome.reason)"
        }
    }
}

extension EventTrace {
    /// Notes what the gateway says of an event.
    mutating func note(_ eventID: [UInt8], _ step: EventStep, at milliseconds: Int64) {
        switch step {
        case .taken(let user): note(eventID, .ingest, at: milliseconds, .from(user))
        case .takenFromNode: note(eventID, .ingest, at: milliseconds, "handed on by another node")
        case .ownedHere: note(eventID, .route, at: milliseconds, "owned here")
        case .handedOn(let name): note(eventID, .route, at: milliseconds, .handedOn(to: name))
        }
    }

    /// Notes the end of Replicate, which is the acknowledgement of an event that is new.
    mutating func note(_ ack: Acknowledgement, at milliseconds: Int64) {
        guard !ack.isRepeated else { return }
        note(ack.eventID, .replicate, at: milliseconds, .replicated(copies: ack.copies))
    }

    /// Notes what the core says of an event.
    mutating func note(mark: UInt64, _ stage: TraceStage, at milliseconds: Int64) {
        func note(_ stage: Stage, _ text: Text) {
            add(Note(mark: mark, stage: stage, atMilliseconds: milliseconds, text: text))
        }
        switch stage {
        case .admitted: note(.admit, "its turn")
        case .admittedAfter(let cause):
            let text: Text =
                switch cause {
                case .key: "its turn, after the pause between two states of a name"
                case .channel: "its turn, after waiting for the channel's budget"
                case .app: "its turn, after waiting for the app's budget"
                case .notBefore: "its turn, after being held until its time"
                }
            note(.admit, text)
        case .restamped: note(.admit, "with a fresh stamp, because its own grew too old")
        case .retried(let reason): note(.dispatch, .retried(reason: reason))
        case .settled(let outcome): note(.settle, .settled(outcome))
        }
    }
}

extension Stage {
    /// The stage as documents and people write it: `Ingest`.
    var title: String { rawValue.prefix(1).uppercased() + rawValue.dropFirst() }
}
