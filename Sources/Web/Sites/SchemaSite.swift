internal import API
internal import Codes
internal import Loops

/// Makes schemas from Swift source, one at a time and on a thread that lives as long as that takes: other callers and
/// the probes wait for no source.
///
/// Threads: the web loop's.
final class SchemaSite {
    private let made: Mailbox<HTTPAnswer>
    private var work: (exchange: HTTPExchange, thread: LoopThread)?

    /// `wakeup` is the web loop's.
    init(_ wakeup: Wakeup) { made = Mailbox(capacity: 1, wakeup: wakeup) }

    /// Begins to read the body of a request; a refusal while another one is read.
    func take(_ exchange: HTTPExchange) -> HTTPAnswer? {
        guard work == nil else {
            return HTTPAnswer(refusing: .overloaded, "another source is being read", retryMilliseconds: 1000)
        }
        let source = exchange.request.body
        let thread = LoopThread(name: "schema", wakeup: made.wakeup)
        work = (exchange, thread)
        thread.start { [made] in _ = made.post(HTTPAnswer.schema(of: source)) }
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
