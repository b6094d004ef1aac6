internal import Codes
internal import LiveActivity
package import Wire

/// A request body with many devices or update tokens. It goes to the core in batches, a few at a time, so that other
/// callers do not wait behind it.
///
/// A batch is sent only while fewer than `window` are in flight, and `window` stays between 1 and `windowMax`. Once a
/// batch has been refused as a whole, no further batch is sent, but those in flight are still awaited.
package struct BulkUpload: Sendable {
    private static let windowMax: Int = 4
    /// A batch's response time above which `window` falls to 1. A slower response means that batches are queuing, and
    /// the cluster refuses changes that have queued for seconds.
    private static let promptMilliseconds: Int64 = 250

    private let app: String
    /// The activity for which the upload registers update tokens. Nil if it uploads devices.
    private let activity: Target?
    private var rest: ArraySlice<UInt8>
    private var splitter = RecordSplitter()
    private var upcoming: RecordSplitter.Batch?
    /// The line numbers and send time of each unanswered batch, by sequence number.
    private var inFlight: [Int64: (numbers: [Int], sentAt: Int64)] = [:]
    /// How many batches may be in flight. It doubles after a prompt response, and falls to 1 after a slow one.
    private var window: Int = 1
    private var result = BulkResult()
    /// The first line number and the nack of the earliest batch that was refused as a whole. Once it is set, no further
    /// batch is sent.
    private var failure: (line: Int, nack: Nack)?

    /// Prepares an upload from a request's body. Nil if the request is not a bulk upload, as with a single update
    /// token, or if it has a query or an invalid app or activity name.
    package init?(_ call: APIRequest, body: [UInt8], contentType: String) {
        guard call.takesRecords, call.query.isEmpty, let app = call.members.first?.value else { return nil }
        self.app = app
        rest = body[...]
        let name = call.members.first { $0.name == "activity" }?.value
        guard !(app + (name ?? "")).utf8.contains(where: { $0 < 0x20 || $0 == 0x7F }),
            let target = Target(app: app, kind: .activity, name: name ?? app)
        else { return nil }
        activity = name == nil ? nil : target
        upcoming = splitter.next(from: &rest, isLast: true)
        let isNDJSON = contentType.lowercased().prefix { $0 != ";" }.hasSuffix("ndjson")
        guard activity == nil || isNDJSON || splitter.isArray || upcoming?.numbers.first != upcoming?.numbers.last
        else { return nil }
        guard upcoming == nil, splitter.isArray else { return }
        // Only the core knows whether the app exists, so an empty array is sent as a blank line that has no number.
        upcoming = RecordSplitter.Batch()
        upcoming?.lines.append([UInt8]())
    }

    package var isFinished: Bool { inFlight.isEmpty && (upcoming == nil || failure != nil) }
    /// The sequence numbers of the unanswered batches.
    package var awaited: [Int64] { Array(inFlight.keys) }

    /// Returns the next batch as a request with this sequence number, and counts it as in flight. Nil if `window` is
    /// full, a batch has failed, or no lines are left.
    package mutating func next(sequence: Int64, now: Int64) -> ProducerMessage? {
        guard failure == nil, inFlight.count < window, let batch = upcoming else { return nil }
        inFlight[sequence] = (batch.numbers, now)
        upcoming = splitter.next(from: &rest, isLast: true)
        let action: DeviceRequest.Action = activity.map { .tokens($0, batch.lines) } ?? .update(batch.lines)
        return .devices(DeviceRequest(sequence: sequence, app: app, action))
    }

    /// Adds the core's response to a batch to the upload's result, or records the failure, and adjusts `window`.
    package mutating func handle(_ message: GatewayMessage, now: Int64) {
        guard let sequence = message.sequence, let (numbers, sentAt) = inFlight.removeValue(forKey: sequence) else {
            return
        }
        window = now - sentAt > Self.promptMilliseconds ? 1 : min(2 * window, Self.windowMax)
        guard !numbers.isEmpty else {
            if case .nack(let nack) = message, nack.known == .unknownApp { failure = (1, nack) }
            return
        }
        if let document = message.devicesDocument { return result.add(BulkResult(document), numbers: numbers) }
        guard let line = numbers.first, line < failure?.line ?? .max else { return }
        if case .nack(let nack) = message { failure = (line, nack) } else { failure = (line, Self.timeout) }
    }

    private static let timeout = Nack(.noAnswer, sequence: nil, retryMilliseconds: 1000)

    /// The HTTP response for the whole upload. Batches that are still in flight count as timed out.
    package var response: HTTPResponse {
        if let line = (inFlight.values.map { $0.numbers.first } + [failure?.line]).compactMap({ $0 }).min() {
            var nack = failure?.nack ?? Self.timeout
            guard result.accepted + result.refused > 0 else { return HTTPResponse(refusing: nack) }
            nack.text += " The lines before line \(line) were processed. Send the rest, or the whole body, again."
            return problem(nack, extra: [.init("resume_line", .count(line))])
        }
        if let unread = splitter.unread {
            return problem(Nack(line: unread.fault), extra: [.init("resume_line", .count(unread.number))])
        }
        if let first = result.errors.first(where: { $0.fault.code == .memoryLimit }) {
            return problem(Nack(line: first.fault), extra: [.init("resume_line", .count(first.line))])
        }
        guard result.accepted == 0, result.refused > 0 || !splitter.isArray else {
            return HTTPResponse(200, Array(result.json.line.utf8))
        }
        guard let first = result.errors.first else {
            return HTTPResponse(refusing: .malformed, "The body is empty; send one JSON object per line")
        }
        let place = result.refused == 1 ? "" : "All \(result.refused) lines were refused. Line \(first.line): "
        return problem(Nack(line: first.fault, prefix: place))
    }

    /// Builds an error response from `nack`, and adds `extra` and the upload's counts and line errors to its body.
    private func problem(_ nack: Nack, extra: [JSONValue.Member] = []) -> HTTPResponse {
        var response = HTTPResponse(refusing: nack)
        response.body[response.body.count - 1] = UInt8(ascii: ",")
        response.body += JSONValue.object(extra + (result.json.object ?? [])).line.utf8.dropFirst()
        return response
    }
}

extension APIRequest {
    /// Whether the body may be a `BulkUpload`.
    package var takesRecords: Bool {
        if case .records = route.body { true } else { false }
    }
}
