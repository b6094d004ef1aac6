internal import Codes

/// The lines of batches that are under way at one node. A batch counts as one request, so without this bound one caller
/// could queue so many events that the others wait behind them and their answers find no room.
public struct BatchLoad: Sendable {
    /// With this many lines of a name under way, its next batch is refused.
    public static let nameLinesMax = 8 * APIRequest.linesMax
    /// With this many lines of all names under way, every batch is refused.
    public static let linesMax = 4 * nameLinesMax

    private var linesByName: [String: Int] = [:]
    private var lines = 0

    /// Begins with nothing under way.
    public init() {}

    /// Why a name may not begin another batch; nil if it may. The batch need not have been parsed.
    public func refusal(for name: String) -> HTTPResponse? {
        guard linesByName[name, default: 0] < Self.nameLinesMax else {
            let text = "This producer has reached the fixed limit of \(Self.nameLinesMax) batched events in flight"
            return HTTPResponse(refusing: .producerLimit, text, field: "batch_lines", retryMilliseconds: 1000)
        }
        guard lines >= Self.linesMax else { return nil }
        let text = "The node has reached the fixed limit of \(Self.linesMax) batched events in flight"
        return HTTPResponse(refusing: .overloaded, text, retryMilliseconds: 1000)
    }

    /// Counts the lines of a batch that was taken.
    public mutating func begin(lines count: Int, of name: String) { change(by: count, of: name) }

    /// Gives back the lines of a batch that is over.
    public mutating func end(lines count: Int, of name: String) { change(by: -count, of: name) }

    private mutating func change(by count: Int, of name: String) {
        lines += count
        let own = linesByName[name, default: 0] + count
        linesByName[name] = own > 0 ? own : nil
    }
}
