internal import Codes
internal import LiveActivity

extension HTTPAnswer {
    /// Far more than the types of an app need, whose states have 4 KiB.
    private static let schemaEffortMax = 1 << 18
    private static let sourceFaultsMax = 16

    /// The schema of the types that a Swift source declares, or what is not understood of it. A hostile source takes
    /// long, so no loop calls this.
    public static func schema(of source: [UInt8]) -> HTTPAnswer {
        let reading = SwiftSource.read([SwiftSource.File(name: "source", bytes: source)], effortMax: schemaEffortMax)
        guard let first = reading.faults.first else {
            return HTTPAnswer(200, Array(SchemaSet(reading.schemas).document.line.utf8))
        }
        let lines: [String] = reading.faults.prefix(sourceFaultsMax).map { "\($0.place): \($0.detail)" }
        return HTTPAnswer(refusing: first.code, first.detail.isEmpty ? "" : lines.joined(separator: "\n"))
    }
}
