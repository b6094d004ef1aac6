internal import Codes

/// Counts the batched events that are in flight on one node.
///
/// Other limits count a batch as one request. Without this one, one caller could queue so many events that other
/// callers would wait behind them and find no room for their responses.
public struct BatchLoad: Sendable {
    /// A caller's next batch is refused once it has this many events in flight.
    public static let nameLinesMax = 8 * APIRequest.linesMax
    /// Every batch is refused once all callers together have this many events in flight.
    public static let linesMax = 4 * nameLinesMax

    private var linesByName: [String: Int] = [:]
    private var lines = 0

    /// Starts with no events in flight.
    public init() {}

    /// Returns an error response if the caller `name`, or the node, has too many batched events in flight for another
    /// batch. Nil if the batch may begin.
    public func refusal(for name: String) -> HTTPResponse? {
        guard linesByName[name, default: 0] < Self.nameLinesMax else {
            let text = "This producer has reached the fixed limit of \(Self.nameLinesMax) batched events in flight"
            return HTTPResponse(refusing: .producerLimit, text, field: "batch_lines", retryMilliseconds: 1000)
        }
        guard lines >= Self.linesMax else { return nil }
        let text = "The node has reached the fixed limit of \(Self.linesMax) batched events in flight"
        return HTTPResponse(refusing: .overloaded, text, retryMilliseconds: 1000)
    }

    /// Counts the events of an accepted batch as in flight.
    public mutating func begin(lines count: Int, of name: String) { change(by: count, of: name) }

    /// Releases the events of a finished batch.
    public mutating func end(lines count: Int, of name: String) { change(by: -count, of: name) }

    private mutating func change(by count: Int, of name: String) {
        lines += count
        let own = linesByName[name, default: 0] + count
        linesByName[name] = own > 0 ? own : nil
    }
}
