internal import CarillonDeviceCSV
internal import Codes
internal import Wire

/// The rows of a CSV file that go into one request.
struct CSVBatch {
    private(set) var lines = JSONLines()
    /// The file's line number for each of `lines`.
    private(set) var numbers: [Int] = []

    /// The rows again, with Android in the `os_version` of those that name it, so that they replace APNs tokens.
    init(namingAndroid rows: [CSVDeviceReader.Row]) {
        for row in rows { append(row, namesAndroid: true) }
    }

    init() {}

    /// Leaves out a row that is refused or superseded.
    mutating func append(_ row: CSVDeviceReader.Row, namesAndroid: Bool = false) {
        guard var record = try? row.record.get(), !record.isSuperseded else { return }
        if namesAndroid, record.namesAndroid {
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

    static func concernsFCMToken(_ entry: BulkResult.Failure) -> Bool {
        entry.fault.place == CSVColumns.Field.fcmToken.rawValue
    }
}
