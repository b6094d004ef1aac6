internal import CarillonTerminal
internal import Codes
internal import Wire

/// Counts the rows that a limit refuses. Nothing is wrong with each of them, and they may be most of the file, so each
/// cause is reported once.
struct CapacityRefusals {
    private static let codes: [Code] = [.memoryLimit, .overloaded, .producerLimit]

    private var causes: [Fault: (count: Int, firstLine: Int)] = [:]

    /// Counts the row and returns true, unless the fault is the row's own.
    mutating func count(line: Int, _ fault: Fault) -> Bool {
        guard Self.codes.contains(fault.code) || fault.detail == Fault.tooManyDevices.detail else { return false }
        let (count, firstLine): (Int, Int) = causes[fault] ?? (0, line)
        causes[fault] = (count + 1, min(firstLine, line))
        return true
    }

    /// One message for each cause, in the order of the file.
    var messages: [String] {
        causes.sorted { $0.value.firstLine < $1.value.firstLine }.map { fault, rows in
            let subject: String =
                rows.count == 1 ? "1 row was refused," : "\(Humanized.count(rows.count)) rows were refused, the first"
            let (cause, remedy): (String, String) = Self.explain(fault)
            return "\(subject) at line \(rows.firstLine): \(cause) (\(fault.code)). \(remedy), and import the whole "
                + "file again."
        }
    }

    private static func explain(_ fault: Fault) -> (cause: String, remedy: String) {
        switch fault.code {
        case .memoryLimit: ("the cluster is short of memory", "Give the nodes more memory")
        case .badField:
            (
                "the user has the maximum of \(ProducerProtocol.devicesPerUserMax) devices",
                "If that user is a placeholder such as anonymous, leave its cells empty"
            )
        default: (fault.detail, "Raise the limit")
        }
    }
}
