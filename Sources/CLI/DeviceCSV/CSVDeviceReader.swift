package import Codes
internal import Wire

/// Finds the header and the delimiter of a CSV file, then reads its devices one at a time.
package final class CSVDeviceReader {
    package struct Row {
        package let line: Int
        package let isAndroid: Bool
        /// The device, or why the row is refused.
        package let record: Result<CSVRecord, Fault>
    }

    private static let titleLinesMax: Int = 50
    private static let sampleLinesMax: Int = 200

    package let columns: CSVColumns
    /// How many rows were left out for each reason.
    package private(set) var skipped: [CSVExclusion: Int] = [:]
    private var conflicts = CSVConflicts()
    private var hasSurveyed: Bool = false
    private var warnedFields: Set<String> = []
    private let lines: CSVLines
    private let admit: (Int) throws(Fault) -> Void
    private let delimiter: UInt8
    private let kind: String?
    /// Thrown at the first iOS row with a plain token. Android rows need no kind.
    private var missingKind: Fault?
    private var skipsAndroid: Bool
    private var androidOptOuts: Int = 0
    /// How many of the rows that were skipped for their platform are Android devices.
    package private(set) var skippedAndroid: Int = 0

    /// `admit` gets the line number of every row before it is read, even a skipped one, and may end the reading.
    package init(
        _ lines: CSVLines, mapping: CSVColumns.Mapping, kind: String?,
        admit: @escaping (Int) throws(Fault) -> Void = { _ in }
    ) throws(Fault) {
        self.admit = admit
        var (columns, delimiter): (CSVColumns, UInt8) = try Self.readHeader(lines, mapping)
        if let problem = columns.problem { throw Fault(.badCSV, problem) }
        let sample: [[String]] = try Self.sample(lines, delimiter: delimiter)
        columns.judgeUnnamed(in: sample, hasKind: kind != nil)
        columns.findPlatform(in: sample)
        // Beside a column of push-to-start tokens, a plain token is the one for notifications.
        let kind = kind ?? (columns.positions[.startToken] == nil ? nil : "ordinary")
        if let position = columns.positions[.token], columns.positions[.kind] == nil, kind == nil {
            let detail =
                "column \(position + 1) does not say which kind of token it has; add --kind start for push-to-start "
                + "tokens, or --kind ordinary for notification tokens"
            missingKind = Fault(.argumentMissing, detail)
        }
        skipsAndroid = columns.ignoresAndroid
        self.lines = lines
        self.columns = columns
        self.delimiter = delimiter
        self.kind = kind
    }

    /// Reads all of `copy`, a second reader of the same file, so that a conflict is known at its first row. Without
    /// this, the first row is returned and the later ones are refused.
    package func survey(_ copy: CSVDeviceReader) throws(Fault) {
        hasSurveyed = true
        while let (number, row) = try copy.nextRow() {
            guard let device = try? row.get(), let status = try? device.status(), !status.isOtherPlatform,
                var record = try? device.record()
            else { continue }
            if !status.isActive || !status.allowsAlerts {
                conflicts.noteOptOut(record, line: number, isInactive: !status.isActive)
                record.device.ordinaryToken = nil
                record.device.fcmToken = nil
            }
            if status.isActive { conflicts.add(record, line: number) }
        }
    }

    /// Counts Android rows as those of another platform: all later ones, and `count` that were already returned.
    package func skipAndroid(returned count: Int = 0) {
        skipsAndroid = true
        countAndroid(count + androidOptOuts)
        let optOuts: Int = skipped[.optedOut, default: 0] - androidOptOuts
        skipped[.optedOut] = optOuts > 0 ? optOuts : nil
        androidOptOuts = 0
    }

    private func countAndroid(_ count: Int) {
        guard count > 0 else { return }
        skipped[.otherPlatform, default: 0] += count
        skippedAndroid += count
    }

    /// The next row that is not skipped; nil at the end.
    package func next() throws(Fault) -> Row? {
        while let (number, row) = try nextRow() {
            let isAndroid: Bool = (try? row.get())?.isAndroid == true
            if isAndroid, skipsAndroid {
                countAndroid(1)
                continue
            }
            do throws(Fault) {
                guard let record = try record(of: try row.get(), line: number) else { continue }
                return Row(line: number, isAndroid: isAndroid, record: .success(record))
            } catch { return Row(line: number, isAndroid: isAndroid, record: .failure(error)) }
        }
        return nil
    }

    /// Nil if the row is only counted.
    private func record(of device: CSVDevice, line: Int) throws(Fault) -> CSVRecord? {
        let status: CSVStatus = try device.status()
        if let exclusion = try device.exclusion(status) {
            skipped[exclusion, default: 0] += 1
            if device.isAndroid { androidOptOuts += 1 }
            return nil
        }
        var record: CSVRecord = try device.record()
        if !status.allowsAlerts { record.device.ordinaryToken = nil }
        if !hasSurveyed {
            record.updatedAt = 0
            conflicts.add(record, line: line)
        }
        try conflicts.resolve(&record, line: line)
        // The warnings of Android rows are dropped with them if the app does not send to Android.
        for fault in status.unreadable where warnedFields.insert("\(fault.place) \(device.isAndroid)").inserted {
            let detail: String = fault.detail + " (reported once; all such cells count as empty)"
            record.ignored.append(Fault(.badField, detail, at: fault.place))
        }
        return record
    }

    private func nextRow() throws(Fault) -> (Int, Result<CSVDevice, Fault>)? {
        while try lines.peek() != nil {
            try admit(lines.number)
            let number = lines.number
            let row = try CSVRow(lines, delimiter: delimiter)
            lines.skip(row.lineCount)
            if let problem = row.problem { return (number, .failure(Fault(.malformed, problem))) }
            // Files that were joined repeat their header.
            if row.isBlank || row.cells == columns.header { continue }
            let device = CSVDevice(cells: row.cells, columns: columns, kind: kind)
            if let missingKind, device.needsKind { throw missingKind }
            return (number, .success(device))
        }
        return nil
    }

    private static func readHeader(_ lines: CSVLines, _ mapping: CSVColumns.Mapping) throws(Fault) -> (
        CSVColumns, UInt8
    ) {
        guard let first = try lines.peek() else { throw Fault(.badCSV, "the file is empty") }
        guard !first.starts(with: [0x50, 0x4B, 3, 4]), !first.starts(with: [0xD0, 0xCF, 0x11, 0xE0]) else {
            throw Fault(.badCSV, "the file is a workbook or a ZIP archive; save the sheet as CSV")
        }
        var widest: [String] = []
        var previous: [String] = []
        while lines.number <= titleLinesMax, try lines.peek() != nil {
            let (row, delimiter) = try widestRow(lines)
            if let position = row.cells.lastIndex(where: { TokenShape($0) != nil }) {
                // The data has begun without a header.
                let columns = CSVColumns(header: [], mapping)
                if columns.hasToken { return (columns, delimiter) }
                throw unnamedTokens(row.cells[position], at: position, below: previous)
            }
            let columns = CSVColumns(header: row.cells, mapping)
            if columns.hasToken, !row.isBlank {
                // With numbered columns, only the cells tell whether this row is a header.
                if isData(row, columns, mapping) { return (CSVColumns(header: [], mapping), delimiter) }
                lines.skip(row.lineCount)
                return (columns, delimiter)
            }
            lines.skip()
            if row.cells.count > widest.count { widest = row.cells }
            if row.cells.count > 1 || previous.count <= 1, !row.isBlank { previous = row.cells }
        }
        let names = widest.prefix(30).map { "'\($0.prefix(24))'" }.joined(separator: ", ")
        throw Fault(
            .badCSV,
            "found no token column\(names.isEmpty ? "" : " among " + names); name it with --column FIELD=HEADER or "
                + "FIELD=NUMBER, where FIELD is start_token, ordinary_token or fcm_token")
    }

    /// A hash looks like an APNs token, so the user must name the column. `previous` may be the header.
    private static func unnamedTokens(_ cell: String, at position: Int, below previous: [String]) -> Fault {
        guard TokenShape(cell) != .expo else {
            return Fault(.badCSV, "column \(position + 1) \(TokenAdvice.expo)")
        }
        let option: String = CSVColumns(header: previous, [:]).option(reading: position, as: .token)
        let detail: String =
            "found no token column, but column \(position + 1) looks like one; add \(option). APNs tokens also need "
            + "--kind start if they are push-to-start tokens, or --kind ordinary if they are for notifications"
        return Fault(.badCSV, detail)
    }

    /// The cells of the next rows, which are not consumed.
    private static func sample(_ lines: CSVLines, delimiter: UInt8) throws(Fault) -> [[String]] {
        var rows: [[String]] = []
        var ahead: Int = 0
        while ahead < sampleLinesMax, try lines.peek(ahead) != nil {
            let row = try CSVRow(lines, delimiter: delimiter, ahead: ahead)
            if row.problem == nil, !row.isBlank { rows.append(row.cells) }
            ahead += row.lineCount
        }
        return rows
    }

    private static func isData(_ row: CSVRow, _ columns: CSVColumns, _ mapping: CSVColumns.Mapping) -> Bool {
        guard let record = try? CSVDevice(cells: row.cells, columns: columns, kind: "start").record() else {
            return false
        }
        guard let token = record.device.fcmToken else { return true }
        // A long header, such as registration_token, has the form of an FCM token.
        let text = String(decoding: token.bytes, as: UTF8.self).lowercased()
        return CSVColumns(header: [], mapping).hasToken
            && !["token", "installation", "registration"].contains { text.contains($0) }
    }

    /// The next row, cut at the delimiter that gives the most cells.
    private static func widestRow(_ lines: CSVLines) throws(Fault) -> (CSVRow, UInt8) {
        var best = (try CSVRow(lines, delimiter: UInt8(ascii: ",")), UInt8(ascii: ","))
        for delimiter in ";\t|".utf8 {
            let row = try CSVRow(lines, delimiter: delimiter)
            if row.problem == nil, row.cells.count > best.0.cells.count { best = (row, delimiter) }
        }
        return best
    }
}
