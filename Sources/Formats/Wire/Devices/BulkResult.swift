public import Codes
package import LiveActivity

/// The result of registering many devices or update tokens. Each succeeds or fails independently.
public struct BulkResult: Hashable, Sendable {
    /// An error about one device or token: why it was refused, or why one of its fields was ignored.
    public struct Failure: Hashable, Sendable {
        /// The item's line or position, counted from 1.
        public var line: Int
        /// The reason; its `place` is the invalid field or the limit.
        public var fault: Fault
    }

    /// The most entries in `errors`, and in `ignored`.
    public static let errorsMax: Int = 1_000

    /// How many of the devices or tokens were accepted and stored.
    public package(set) var accepted: Int = 0
    /// How many devices or update tokens are new.
    public package(set) var created: Int = 0
    /// Whether any of the update tokens belongs to an instance that has ended (`Registered.ended`).
    public package(set) var ended: Bool = false
    /// How many items were refused.
    public private(set) var refused: Int = 0
    /// The errors of the refused items, in line order: the first `errorsMax` at most.
    public private(set) var errors: [Failure] = []
    /// The fields that were left out of otherwise accepted items, such as an invalid language beside a valid token.
    public private(set) var ignored: [Failure] = []

    package init() {}

    package mutating func refuse(line: Int, _ fault: Fault) {
        refused += 1
        Self.insert(Failure(line: line, fault: fault), into: &errors)
    }

    package mutating func ignore(line: Int, _ fault: Fault) {
        Self.insert(Failure(line: line, fault: fault), into: &ignored)
    }

    private static func insert(_ failure: Failure, into list: inout [Failure]) {
        list.insert(failure, at: list.lastIndex { $0.line <= failure.line }.map { $0 + 1 } ?? 0)
        if list.count > errorsMax { list.removeLast() }
    }

    /// Adds a batch's result to this total. `numbers` maps the batch's lines to their line numbers in the whole input.
    package mutating func add(_ batch: BulkResult, numbers: [Int]) {
        accepted += batch.accepted
        created += batch.created
        ended = ended || batch.ended
        for error in batch.errors where numbers.indices.contains(error.line - 1) {
            refuse(line: numbers[error.line - 1], error.fault)
        }
        for entry in batch.ignored where numbers.indices.contains(entry.line - 1) {
            ignore(line: numbers[entry.line - 1], entry.fault)
        }
    }

    package var json: JSONValue {
        var fields: [JSONValue.Member] = [
            .init("accepted", .count(accepted)), .init("created", .count(created)), .init("refused", .count(refused)),
            .init("errors", .array(Self.entries(errors))),
        ]
        if !ignored.isEmpty { fields.append(.init("ignored", .array(Self.entries(ignored)))) }
        if ended { fields.append(.init("ended", true)) }
        return .object(fields)
    }

    private static func entries(_ failures: [Failure]) -> [JSONValue] {
        failures.map { error in
            let fault = error.fault
            var members: [JSONValue.Member] = [
                .init("line", .count(error.line)), .init("code", .string(fault.code.id)),
                .init("slug", .string(fault.code.slug)), .init("field", .string(fault.place)),
                .init("detail", .string(fault.detail.isEmpty ? fault.code.meaning : fault.detail)),
            ]
            if let wait = Nack(line: fault).retryMilliseconds { members.append(.init("retry_ms", .integer(wait))) }
            return .object(members)
        }
    }

    package init(_ json: JSONValue) {
        accepted = json.number("accepted")
        created = json.number("created")
        ended = json["ended"]?.bool == true
        func fault(_ entry: JSONValue) -> Fault {
            Fault(Code.named(entry.word("code")) ?? .malformed, entry.word("detail"), at: entry.word("field"))
        }
        for entry in json["errors"]?.array ?? [] { refuse(line: entry.number("line"), fault(entry)) }
        for entry in json["ignored"]?.array ?? [] { ignore(line: entry.number("line"), fault(entry)) }
    }
}

extension JSONValue {
    func number(_ name: String) -> Int { Int(UInt32(clamping: self[name]?.integer ?? 0)) }
    func word(_ name: String) -> String { self[name]?.string ?? "" }
}

extension GatewayMessage {
    package init(devices json: JSONValue, sequence: Int64) {
        var writer = JSONWriter()
        writer.value(json)
        self = .devices(sequence: sequence, document: writer.bytes)
    }

    /// The parsed document of a `devices` response.
    package var devicesDocument: JSONValue? {
        guard case .devices(_, let document) = self else { return nil }
        return try? JSONValue(parsing: document.span, limits: JSONLimits(bytesMax: ProducerProtocol.documentBytesMax))
    }
}
