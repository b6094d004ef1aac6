internal import CarillonDeviceCSV
internal import Codes
internal import Wire

/// The rows of a CSV file that go into one request.
struct CSVBatch {
    private(set) var lines = JSONLines()
    /// The file's line number for each of `lines`.
    private(set) var numbers: [Int] = []

    /// Leaves out a row that is refused or superseded.
    mutating func append(_ row: CSVDeviceReader.Row) {
        guard var record = try? row.record.get(), !record.isSuperseded else { return }
        // Only a row that names Android may replace a device's APNs tokens.
        if record.namesAndroid {
            record.device.osVersion = "\(PhoneSystem.androidName) \(record.device.osVersion ?? "")"
        }
        lines.append(record.device.line)
        numbers.append(row.line)
    }

    /// Whether the cluster takes no Android devices for the app. Their tokens were checked before they were sent, so
    /// nothing else is refused at this field.
    static func refusesAndroid(_ result: BulkResult) -> Bool { result.errors.contains(where: concernsFCMToken) }

    /// Whether the cluster has ignored a token, but has applied the rest of its row.
    static func concernsOneToken(_ entry: BulkResult.Failure) -> Bool {
        [CSVColumns.Field.startToken, .ordinaryToken, .fcmToken].contains { $0.rawValue == entry.fault.place }
    }

    private static func concernsFCMToken(_ entry: BulkResult.Failure) -> Bool {
        entry.fault.place == CSVColumns.Field.fcmToken.rawValue
    }
}
