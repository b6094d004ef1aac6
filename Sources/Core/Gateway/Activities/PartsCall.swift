import LiveActivity
import Wire

/// Adds up the responses that the parts of a split activity give to one request.
///
/// If any part refuses, the whole request is refused. Other parts may have applied their share, which is safe to
/// repeat.
final class PartsCall: Hashable {
    let request: PendingRequest
    private let lineNumbers: [[Int]?]
    private var responses: [GatewayMessage?]

    init(_ request: PendingRequest, lineNumbers: [[Int]?]) {
        self.request = request
        self.lineNumbers = lineNumbers
        responses = Array(repeating: nil, count: lineNumbers.count)
    }

    /// Records the response of the part at `index`. Returns the combined response once every part has responded or
    /// timed out, and nil until then.
    func collect(_ message: GatewayMessage, of index: Int) -> GatewayMessage? {
        responses[index] = message
        let all: [GatewayMessage] = responses.compactMap(\.self)
        guard all.count == responses.count else { return nil }
        if let refusal = all.refusal { return .nack(refusal) }
        switch all[0] {
        case .activity(var report):
            for case .activity(let part) in all.dropFirst() where part.key.instance == report.key.instance {
                report.add(part)
            }
            return .activity(report)
        case .registered:
            return all.first { if case .registered(let result) = $0 { result.changed } else { false } } ?? all[0]
        default:
            return GatewayMessage(devices: sum(of: all.map { $0.devicesDocument ?? .null }), sequence: request.sequence)
        }
    }

    private func sum(of documents: [JSONValue]) -> JSONValue {
        guard lineNumbers[0] != nil else {
            return ["devices": .integer(documents.reduce(0) { $0 + ($1["devices"]?.integer ?? 0) })]
        }
        var result = BulkResult()
        for (document, numbers) in zip(documents, lineNumbers) {
            result.add(BulkResult(document), numbers: numbers ?? [])
        }
        return result.json
    }

    static func == (left: PartsCall, right: PartsCall) -> Bool { left === right }

    func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
}

extension ActivityReport {
    /// Merges a part's report into this one. If the lists overflow, it keeps quarantined tokens and the latest starts.
    fileprivate mutating func add(_ part: ActivityReport) {
        let most: Int = ProducerProtocol.activityEntriesMax
        let all: [TokenView] = tokens + part.tokens
        tokenCount &+= part.tokenCount
        tokens = Array((all.filter { !$0.quarantine.isEmpty } + all.filter(\.quarantine.isEmpty)).prefix(most))
        starts = Array((starts + part.starts).sorted { $0.sinceMilliseconds < $1.sinceMilliseconds }.suffix(most))
        guard let other = part.funnel else { return }
        var sum: FunnelView = funnel ?? FunnelView()
        let counts: [WritableKeyPath<FunnelView, Int>] = [
            \.targeted, \.sent, \.accepted, \.onChannel, \.onAndroid, \.tokenReported, \.dismissed, \.unknown,
        ]
        for count in counts { sum[keyPath: count] += other[keyPath: count] }
        sum.failed.merge(other.failed, uniquingKeysWith: +)
        sum.isInProgress = sum.isInProgress || other.isInProgress
        if sum.channelID.isEmpty { sum.channelID = other.channelID }
        if sum.noChannel.isEmpty { sum.noChannel = other.noChannel }
        funnel = sum
    }
}
