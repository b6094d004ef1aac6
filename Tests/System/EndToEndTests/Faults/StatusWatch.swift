import CLinux
import LiveActivity
import Loops

/// Asks `carillon status` about once a second, as an operator's monitoring does, and keeps every reason that it gives.
final class StatusWatch: Sendable {
    private struct State {
        var said: [String] = []
        var isStopping = false
    }

    private let thread = LoopThread(name: "status")
    private let state = Lock(State())
    private let ask: @Sendable () throws -> JSONValue?

    /// `ask` gives the status document, nil when there is none.
    init(_ ask: @escaping @Sendable () throws -> JSONValue?) { self.ask = ask }

    /// The reasons in the order in which they came, each once; numbers in them count as the same reason.
    var said: [String] { state.withLock { $0.said } }

    func start() {
        thread.start { [self] in
            while !state.withLock({ $0.isStopping }) {
                let status = try? ask()
                for kind in ["reasons", "warnings"] { record(status?[kind]?.array?.compactMap(Self.words) ?? []) }
                poll(nil, 0, 700)
            }
        }
    }

    func stop() {
        state.withLock { $0.isStopping = true }
        thread.join()
    }

    private static func words(_ reason: JSONValue) -> String? { reason.string ?? reason["text"]?.string }

    private func record(_ reasons: [String]) {
        state.withLock { state in
            for reason in reasons where !state.said.contains(where: { Self.shape($0) == Self.shape(reason) }) {
                state.said.append(reason)
            }
        }
    }

    private static func shape(_ text: String) -> String { String(text.map { $0.isNumber ? "0" : $0 }) }
}
