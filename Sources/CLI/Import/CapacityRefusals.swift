internal import CarillonTerminal
internal import Codes

/// Counts the rows that a full cluster refuses. Nothing is wrong with them, and they may be most of the file, so each
/// cause is reported once.
struct CapacityRefusals {
    private static let codes: [Code] = [.memoryLimit, .overloaded, .producerLimit]

    private var causes: [Fault: (count: Int, firstLine: Int)] = [:]

    /// Counts the row and returns true, unless the fault is the row's own.
    mutating func count(line: Int, _ fault: Fault) -> Bool {
        guard Self.codes.contains(fault.code) else { return false }
        let (count, firstLine): (Int, Int) = causes[fault] ?? (0, line)
        causes[fault] = (count + 1, min(firstLine, line))
        return true
    }

    /// One message for each cause, in the order of the file.
    var messages: [String] {
        causes.sorted { $0.value.firstLine < $1.value.firstLine }.map { fault, rows in
            let subject: String =
                rows.count == 1 ? "1 row was refused," : "\(Humanized.count(rows.count)) rows were refused, the first"
            let isMemory: Bool = fault.code == .memoryLimit
            let cause: String = isMemory ? "the cluster is short of memory" : fault.detail
            let remedy: String = isMemory ? "Give the nodes more memory" : "Raise the limit"
            return "\(subject) at line \(rows.firstLine): \(cause) (\(fault.code)). \(remedy), and import the whole "
                + "file again."
        }
    }
}
