public import Codes
public import Loops

/// HTTP for one node: callers and probes, on a thread of its own.
///
/// Threads: any; `start` and `stop` once.
public final class WebService: Sendable {
    private let loop: WebLoop
    /// What callers and probes ask of the core.
    public let asked: Mailbox<DoorRequest>

    /// Opens the ports; nothing is answered before `start`.
    public init(_ settings: WebSettings, _ node: DoorNode) throws(Fault) {
        asked = node.asked
        loop = try WebLoop(settings, node)
    }

    /// Checks that the ports can be opened and the TLS certificate can be used.
    public static func check(_ settings: WebSettings) throws(Fault) {
        let nobody = DoorNode(
            asked: Mailbox(capacity: 1), limitReached: { _, _, _ in nil }, batchRefused: { _ in },
            workRefused: { _ in },
            linter: { _, _ in .failure(Fault(.notAllowed)) }, figures: { _ in "" }, refused: { _, _ in }, warn: { _ in }
        )
        if settings.api != nil, let files = settings.identityFiles {
            // A running node holds the real port, and only a server that starts shows whether the files fit.
            var trial = settings
            (trial.api, trial.probes) = (WebSettings.Place(host: "127.0.0.1", port: 0), nil)
            do throws(Fault) { _ = try WebService(trial, nobody) } catch {
                let namesFile = error.place == files.certificate || error.place == files.key
                throw namesFile ? error : Fault(error.code, error.detail, at: files.certificate)
            }
        }
        _ = try WebService(settings, nobody)
    }

    /// When the certificate on disk is valid, in milliseconds since 1970; nil if none is used or it cannot be read.
    public static func certificateValidity(_ settings: WebSettings) -> ClosedRange<Int64>? {
        guard settings.api != nil, let files = settings.identityFiles else { return nil }
        return (try? HTTPServer.Identity(certificateFile: files.certificate, keyFile: files.key))?.readValidity()
    }

    /// The mailbox for the core's answers to callers and probes.
    public var answers: Mailbox<DoorAnswer> { loop.answers }
    /// Where callers connect; nil: nowhere.
    public var apiPort: UInt16? { loop.apiPort }
    /// Where probes connect; nil: nowhere.
    public var probePort: UInt16? { loop.probePort }

    /// Begins to answer.
    public func start() { loop.start() }

    /// Sends clients to other nodes: `/ready` fails and each response closes its connection. Requests are still served.
    package func beginStop() {
        loop.stage.withLock { $0 = .leaving }
        loop.thread.wakeup.signal()
    }

    /// Refuses new connections, and waits for the requests on open ones.
    package func finishRequests(withinMilliseconds milliseconds: Int64) {
        loop.stage.withLock { $0 = .finishing }
        loop.thread.wakeup.signal()
        loop.finished.wait(milliseconds: milliseconds)
    }

    /// Sends the pending answers and closes every connection.
    public func stop() {
        loop.answers.close()
        loop.thread.wakeup.signal()
        loop.thread.join()
    }
}
