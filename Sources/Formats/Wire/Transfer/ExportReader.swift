package import Codes

/// Reads the JSON objects of a stream one at a time, each with its line number.
package struct RecordReader {
    private let read: () throws(Fault) -> [UInt8]
    private var splitter = RecordSplitter()
    private var chunk: ArraySlice<UInt8> = []
    private var isLastChunk: Bool = false
    private var batch = RecordSplitter.Batch()
    private var index: Int = 0

    /// Creates a reader. `read` returns the next chunk of input, or an empty one at the end.
    package init(_ read: @escaping () throws(Fault) -> [UInt8]) { self.read = read }

    package mutating func next() throws(Fault) -> (line: [UInt8], number: Int)? {
        while index == batch.numbers.count {
            if let full = splitter.next(from: &chunk, isLast: isLastChunk) {
                batch = full
                index = 0
            } else {
                if let unread = splitter.unread { throw unread.fault }
                guard !isLastChunk else { return nil }
                chunk = try read()[...]
                isLastChunk = chunk.isEmpty
            }
        }
        defer { index += 1 }
        return (batch.lines[index] ?? [], batch.numbers[index])
    }
}

/// Reads the records between an export's header and trailer, and checks that none is missing.
package struct ExportReader {
    package let header: TransferRecord.Header
    package private(set) var count: Int = 0
    private var records: RecordReader
    private var lastNumber: Int

    package init(_ source: RecordReader) throws(Fault) {
        records = source
        guard let (line, number) = try records.next() else { throw Fault(.exportInvalid, "the input is empty") }
        guard (try? TransferRecord.Kind(of: line)) == .header, case .header(let header) = try Self.parse(line, number)
        else {
            let code = Code.exportInvalid.advising(
                "Convert another provider's JSON to CSV with jq: see Docs/Migration.md#json-files.")
            throw Fault(code, "the file is no export of Carillon: line \(number) is not its header")
        }
        self.header = header
        lastNumber = number
    }

    /// Returns the next record's JSON and line number, or nil after the trailer. Throws if the export is truncated, has
    /// a wrong record count or continues after the trailer.
    package mutating func next() throws(Fault) -> (line: [UInt8], number: Int)? {
        guard let (line, number) = try records.next() else { throw Self.truncation(at: lastNumber) }
        lastNumber = number
        guard (try? TransferRecord.Kind(of: line)) == .trailer else {
            count += 1
            return (line, number)
        }
        guard line.last == UInt8(ascii: "}") else { throw Self.truncation(at: number) }
        if case .trailer(let trailer) = try Self.parse(line, number), trailer.records != count {
            let detail = "the trailer on line \(number) counts \(trailer.records) records, but there are \(count)"
            throw Fault(.exportInvalid, detail + "; if you have edited the file, correct `records`")
        }
        guard let extra = try records.next() else { return nil }
        throw Fault(.exportInvalid, "line \(extra.number) follows the trailer; import one export at a time")
    }

    private static func truncation(at number: Int) -> Fault {
        Fault(.exportInvalid, "the export is truncated: it ends on line \(number) without a trailer")
    }

    private static func parse(_ line: [UInt8], _ number: Int) throws(Fault) -> TransferRecord {
        do { return try TransferRecord(line) } catch { throw Fault(.exportInvalid, "line \(number): \(error.detail)") }
    }
}
