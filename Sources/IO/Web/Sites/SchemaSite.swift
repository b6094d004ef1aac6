internal import API
internal import Codes
internal import Loops

/// Builds schemas from Swift source, one at a time, on a temporary thread so that parsing does not delay other callers
/// or the probes.
///
/// Threads: the web loop's.
final class SchemaSite {
    private let made: Mailbox<HTTPAnswer>
    private var work: (exchange: HTTPExchange, thread: LoopThread)?

    /// `wakeup` is the web loop's.
    init(_ wakeup: Wakeup) { made = Mailbox(capacity: 1, wakeup: wakeup) }

    /// Starts parsing the request's body. Returns a refusal if another source is being parsed.
    func take(_ exchange: HTTPExchange) -> HTTPAnswer? {
        guard work == nil else {
            return HTTPAnswer(refusing: .overloaded, "Another schema request is in progress", retryMilliseconds: 1000)
        }
        let source = exchange.request.body
        let thread = LoopThread(name: "schema", wakeup: made.wakeup)
        guard thread.startIfPossible({ [made] in _ = made.post(HTTPAnswer.schema(of: source)) }) else {
            return HTTPAnswer(refusing: .overloaded, "The node cannot start another thread", retryMilliseconds: 1000)
        }
        work = (exchange, thread)
        return nil
    }

    /// Answers when the schema is made.
    func finish() {
        guard let current = work else { return }
        var answers: [HTTPAnswer] = []
        made.take(into: &answers)
        guard let answer = answers.first else { return }
        work = nil
        current.thread.join()
        current.exchange.answer(answer)
    }
}
