internal import CarillonAPI
internal import Codes
internal import Loops

/// Builds schemas from Swift source, one at a time, on a temporary thread so that parsing does not delay other callers
/// or the probes.
///
/// Threads: the web loop's.
final class SchemaSite {
    private let made: Mailbox<HTTPResponse>
    private var work: (exchange: HTTPExchange, thread: LoopThread)?

    /// `wakeup` wakes the web loop when a schema is ready.
    init(_ wakeup: Wakeup) { made = Mailbox(capacity: 1, wakeup: wakeup) }

    /// Starts parsing the request's body and returns nil; `finish` responds later. Returns a refusal if another source
    /// is being parsed or no thread can be started.
    func handle(_ exchange: HTTPExchange) -> HTTPResponse? {
        guard work == nil else {
            return HTTPResponse(refusing: .overloaded, "Another schema request is in progress", retryMilliseconds: 1000)
        }
        let source = exchange.request.body
        let thread = LoopThread(name: "schema", wakeup: made.wakeup)
        guard thread.startIfPossible({ [made] in _ = made.post(HTTPResponse.schema(of: source)) }) else {
            return HTTPResponse(refusing: .overloaded, "The node cannot start another thread", retryMilliseconds: 1000)
        }
        work = (exchange, thread)
        return nil
    }

    /// Sends the response if the schema is ready.
    func finish() {
        guard let current = work else { return }
        var responses: [HTTPResponse] = []
        made.take(into: &responses)
        guard let response = responses.first else { return }
        work = nil
        current.thread.join()
        current.exchange.respond(response)
    }
}
