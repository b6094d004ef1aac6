package import CarillonAPI
package import Codes
package import Loops

/// HTTP for one node: callers and probes on one thread, and phones on several.
///
/// Threads: any; `start` and `stop` once.
package final class WebService: Sendable {
    /// When the certificate in use is valid, in milliseconds since 1970, and why the one on disk is unusable.
    package typealias CertificateState = (validity: ClosedRange<Int64>?, fault: Fault?)

    private let loop: WebLoop
    private let phoneLoops: [WebLoop]
    private let phoneIntake: PhoneIntake?
    private let credentials: CredentialGate
    /// The mailbox that carries the requests of HTTP callers and probes to the core.
    package let asked: Mailbox<ListenerRequest>

    /// Opens the ports. No request is served before `start`.
    package init(_ settings: WebSettings, _ node: ListenerNode) throws(Fault) {
        asked = node.asked
        credentials = node.credentials
        var listener: HTTPListener?
        if let place = settings.api { listener = HTTPListener(try place.listen(), settings.limits) }
        loop = try WebLoop(settings, node, listener: listener)
        guard let phones = settings.phones, let own = settings.ofPhoneListener else {
            phoneLoops = []
            phoneIntake = nil
            return
        }
        let shared = HTTPListener(try phones.place.listen(), own.limits)
        let intake = PhoneIntake(phones, connections: own.limits.connections, core: node.asked)
        phoneLoops = try (0..<intake.threads).map { thread throws(Fault) in
            try WebLoop(own, node, listener: shared, phones: (intake, thread))
        }
        phoneIntake = intake
    }

    private var loops: [WebLoop] { [loop] + phoneLoops }

    /// The mailbox for the core's responses to callers with this `HTTPCaller.phoneThread`.
    package func responses(phoneThread: Int?) -> Mailbox<ListenerResponse> {
        phoneThread.map { phoneLoops[$0].responses } ?? loop.responses
    }

    var phonePort: UInt16? { phoneLoops.first?.apiPort }
    package var phoneCertificate: CertificateState? { phoneLoops.first?.phoneCertificate.withLock { $0 } }

    /// The counters of the HTTP API's listener, or nil if the node has none.
    package var apiCounts: ListenerCounts? { loop.counts?.withLock { $0 } }
    package var phoneCounts: ListenerCounts? { phoneLoops.first?.counts?.withLock { $0 } }

    /// What the phone listener has refused lately; nil if the node has none.
    package var phoneRefusals: Lock<PhoneRefusals>? { phoneIntake?.refusals }

    /// Replaces the keys that verify the JWTs of phones.
    package func use(_ keys: PhoneKeys) { phoneIntake?.keys.withLock { $0 = keys.behind(credentials) } }

    /// Nil without a phone listener.
    package var phoneCredentials: [CallerCredential]? { phoneIntake?.keys.withLock { $0 }.credentials }

    /// Checks that the ports can be opened and the TLS certificate can be used.
    package static func check(_ settings: WebSettings) throws(Fault) {
        let nobody = ListenerNode(
            asked: Mailbox(capacity: 1), limitReached: { _, _, _ in nil }, batchRefused: { _ in },
            workRefused: { _ in },
            linter: { _, _ in .failure(Fault(.notAllowed)) }, metrics: { _ in "" }, refused: { _, _ in }, warn: { _ in }
        )
        for case var trial? in [settings, settings.ofPhoneListener] {
            guard trial.api != nil, let files = trial.identityFiles else { continue }
            // Only starting a server validates the TLS files. Use a free port, since a node may hold the real one.
            trial.phones = nil
            trial.api = WebSettings.Place(host: "127.0.0.1", port: 0)
            trial.probes = nil
            do throws(Fault) { _ = try WebService(trial, nobody) } catch {
                let namesFile = error.place == files.certificate || error.place == files.key
                throw namesFile ? error : Fault(error.code, error.detail, at: files.certificate)
            }
        }
        _ = try WebService(settings, nobody)
    }

    /// When the certificate on disk is valid, in milliseconds since 1970; nil if none is used or it cannot be read.
    package static func certificateValidity(_ settings: WebSettings) -> ClosedRange<Int64>? {
        guard settings.api != nil, let files = settings.identityFiles else { return nil }
        return (try? HTTPServer.Identity(certificateFile: files.certificate, keyFile: files.key))?.readValidity()
    }

    /// The mailbox for the core's responses to callers and probes.
    package var responses: Mailbox<ListenerResponse> { loop.responses }
    /// The port on which the HTTP API listens, or nil if it is disabled.
    package var apiPort: UInt16? { loop.apiPort }
    /// The port on which the probes listen, or nil if they are disabled.
    package var probePort: UInt16? { loop.probePort }

    /// Starts the threads that serve requests.
    package func start() { for loop in loops { loop.start() } }

    /// Sends clients to other nodes: `/ready` fails and each response closes its connection. Requests are still served.
    package func beginStop() { enter(.leaving) }

    private func enter(_ stage: WebLoop.Stage) {
        for loop in loops {
            loop.stage.withLock { $0 = stage }
            loop.thread.wakeup.signal()
        }
    }

    /// Refuses new connections, and waits up to `milliseconds` for the requests on open ones to finish.
    package func finishRequests(withinMilliseconds milliseconds: Int64) {
        enter(.finishing)
        let deadline: Int64 = Clock.bootMilliseconds() + milliseconds
        for loop in loops { loop.finished.wait(milliseconds: max(0, deadline - Clock.bootMilliseconds())) }
    }

    /// Sends the pending responses and closes every connection.
    package func stop() {
        for loop in loops {
            loop.responses.close()
            loop.thread.wakeup.signal()
            loop.thread.join()
        }
    }
}
