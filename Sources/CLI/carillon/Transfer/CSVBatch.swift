internal import CarillonDeviceCSV
internal import Codes
internal import Wire

/// The rows of a CSV file that go into one request.
struct CSVBatch {
    private(set) var lines: JSONLines = JSONLines()
    /// The file's line number for each of `lines`.
    private(set) var numbers: [Int] = []

    /// Leaves out a row that is refused or superseded.
    mutating func append(_ row: CSVDeviceReader.Row) {
        guard let record = try? row.record.get(), !record.isSuperseded else { return }
        lines.append(record.device.line)
        numbers.append(row.line)
    }

    /// Whether the cluster takes no Android devices for the app. Their tokens were checked before they were sent, so
    /// nothing else is refused at this field.
    static func refusesAndroid(_ result: BulkResult) -> Bool {
        result.errors.contains { $0.fault.place == CSVColumns.Field.fcmToken.rawValue }
    }
}
