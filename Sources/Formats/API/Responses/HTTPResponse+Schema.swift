internal import Codes
internal import LiveActivity

/// The response of the schema route.
extension HTTPResponse {
    /// The limit on the Swift parser's work for one request. Real types need far less, since a state has at most 4 KiB.
    private static let schemaWorkMax = 1 << 18
    private static let sourceFaultsMax = 16

    /// Responds with the schema of the types in a Swift source, or with the parse errors. Hostile input can take long,
    /// so do not call this on a loop thread.
    public static func schema(of source: [UInt8]) -> HTTPResponse {
        let reading = SwiftSource.read([SwiftSource.File(name: "source", bytes: source)], effortMax: schemaWorkMax)
        guard let first = reading.faults.first else {
            var fields: [JSONValue.Member] = SchemaSet(reading.schemas).document.object ?? []
            let warnings: [JSONValue] = reading.warnings.map { .string("\($0.place): \($0.detail)") }
            if !warnings.isEmpty { fields.append(JSONValue.Member("warnings", .array(warnings))) }
            return HTTPResponse(200, Array(JSONValue.object(fields).line.utf8))
        }
        let lines: [String] = reading.faults.prefix(sourceFaultsMax).map { "\($0.place): \($0.detail)" }
        return HTTPResponse(refusing: first.code, first.detail.isEmpty ? "" : lines.joined(separator: "\n"))
    }
}
