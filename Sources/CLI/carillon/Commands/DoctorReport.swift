internal import CarillonNode
internal import CarillonTerminal
internal import LiveActivity

/// Prints the results of `carillon doctor`: as lines while the checks run, or as one JSON object at the end.
struct DoctorReport {
    private let console: Console
    private var results: [DoctorDiagnosis] = []

    init(console: Console) { self.console = console }

    var hasFailed: Bool { results.contains { $0.status == .failed } }

    mutating func add(_ found: [DoctorDiagnosis]) {
        results += found
        guard console.format != .json else { return }
        for result in found {
            let status = result.status == .failed ? "FAILED" : result.status.rawValue
            let parts = [result.app.map { "[\($0)]" } ?? "", result.detail, result.remedy].filter { !$0.isEmpty }
            let text = Printable.text(parts.joined(separator: " "))
            console.write(Self.padded(status, to: 9) + Self.padded(result.check.rawValue, to: 15) + text + "\n")
        }
    }

    func finish() {
        guard console.format == .json else { return }
        let document: JSONValue = ["ok": .bool(!hasFailed), "checks": .array(results.map(Self.json))]
        console.write(json: document.pretty + "\n")
    }

    private static func padded(_ text: String, to width: Int) -> String {
        text + String(repeating: " ", count: max(width - text.count, 1))
    }

    private static func json(_ result: DoctorDiagnosis) -> JSONValue {
        [
            "check": .string(result.check.rawValue), "app": result.app.map { .string($0) } ?? .null,
            "status": .string(result.status.rawValue), "detail": .string(result.detail),
            "remedy": .string(result.remedy), "response": result.response,
        ]
    }
}
