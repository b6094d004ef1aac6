internal import CarillonAPI
internal import CarillonAPNs
import CarillonActivityTypes
internal import CarillonDelivery
import CarillonPrimitives
internal import CarillonTelemetry
internal import LiveActivity
internal import Wire

/// Writes one node's part of a trace as JSON: the stages and push responses of an event ID, labeled by key.
struct TraceDocument {
    /// The most steps in a document, which matters when many keys share an event ID such as `start`. The most recent
    /// keys are kept.
    private static let stepsMax: Int = 1_500

    private struct Group {
        let notes: [EventTrace.Note]
        let responses: [TracedResponse]
        let key: Key?
    }

    private var groups: [Group] = []
    private let keyCount: Int

    init(_ notesByKey: [[EventTrace.Note]], responses: (Set<UInt64>) -> [TracedResponse], key: (UInt64) -> Key?) {
        keyCount = notesByKey.count
        let keyHandles = Set<UInt64>(notesByKey.flatMap { Self.sequencesByKeyHandle($0).keys })
        let byKeyHandle = Dictionary(grouping: responses(keyHandles), by: \.subject.keyHandle)
        var room = Self.stepsMax
        for all in notesByKey.reversed() {
            let notes = Array(all.prefix(Self.stepsMax / 2))
            let sent = Self.sequencesByKeyHandle(notes)
            let own = sent.flatMap { keyHandle, sequences in
                (byKeyHandle[keyHandle] ?? []).filter { sequences.contains($0.subject.sequence) }
            }.suffix(Self.stepsMax / 2)
            room -= notes.count + own.count
            guard room >= 0 else { break }
            // The key is normally in the Ingest note. After a failover there is none, so look the key up by the
            // `PushItem.keyHandle` of its pushes.
            let known: Key? = notes.compactMap(\.key).first ?? sent.keys.compactMap(key).first
            groups.append(Group(notes: notes, responses: Array(own), key: known))
        }
    }

    private static func sequencesByKeyHandle(_ notes: [EventTrace.Note]) -> [UInt64: Set<UInt64>] {
        var found: [UInt64: Set<UInt64>] = [:]
        for case .dispatched(let keyHandle, let sequence, _) in notes.map(\.text) {
            found[keyHandle, default: []].insert(sequence)
        }
        return found
    }

    func bytes(node: String) -> [UInt8] {
        var report = TraceReport()
        report.node = node
        report.omittedKeyCount = keyCount - groups.count
        report.steps = groups.reversed().flatMap(steps)
        return report.bytes
    }

    private func steps(of group: Group) -> [TraceReport.Step] {
        typealias Step = (stage: Stage, at: Int64, text: String, fields: [(header: String, value: String)])
        var steps: [Step] = group.notes.map { ($0.stage, $0.atMilliseconds, $0.text.description, []) }
        for response in group.responses {
            // Insert the response by its time. Within the same millisecond, it goes before the Settle step.
            let later = steps.firstIndex { $0.at + ($0.stage == .settle ? 1 : 0) > response.atMilliseconds }
            let step: Step = (.dispatch, response.atMilliseconds, Self.text(response), response.identifiers)
            steps.insert(step, at: later ?? steps.count)
        }
        return steps.map { step in
            var report = TraceReport.Step()
            report.stage = step.stage.title
            report.time = step.at
            report.text = step.text
            report.keyHash = String(group.notes[0].id.key, radix: 16)
            if let key = group.key { report.key = "\(key.app)/\(key.kind.name)/\(key.name)" }
            for (header, value) in step.fields { report.identifiers.byHeader[header] = value }
            return report
        }
    }

    private static func text(_ response: TracedResponse) -> String {
        let destination: Destination = response.subject.destination.deviceToken ?? response.subject.destination
        let target: String =
            destination.kind == .channel
            ? "the channel" : "token \(PushToken.abbreviation(ofAddress: destination.address))"
        let reason: String = response.reason.isEmpty ? "" : " " + response.reason
        return "\(destination.provider.service) returned \(response.status)\(reason) for \(target)"
    }
}
