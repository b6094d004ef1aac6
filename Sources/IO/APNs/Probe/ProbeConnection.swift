internal import CarillonHTTP2
public import Codes
internal import LiveActivity
internal import Loops

/// A connection of `APNsProbe`. It sends one request at a time, and each only once.
public final class ProbeConnection {
    /// The negotiated version, such as `TLSv1.3`.
    public let tlsVersion: String
    private let connection: ClientConnection
    private let poller: Poller
    private let app: APNsApp
    private let token: ProviderToken
    private let timeoutMilliseconds: Int64
    private var events: [ClientEvent]
    private var identifiers: RequestIdentifiers = RequestIdentifiers()
    private var tag: UInt64 = 0

    init(_ winner: Opening.Winner, poller: Poller, app: APNsApp, token: ProviderToken, timeoutMilliseconds: Int64) {
        if case .connected(let info)? = winner.events.first { tlsVersion = info.tlsVersion } else { tlsVersion = "TLS" }
        connection = winner.connection
        events = winner.events
        self.poller = poller
        self.app = app
        self.token = token
        self.timeoutMilliseconds = timeoutMilliseconds
    }

    deinit {
        if !connection.isClosed { connection.close(into: &events) }
    }

    /// Sends a Live Activity push at priority 10 that APNs does not store. `deviceToken` is in hex digits.
    public func push(_ payload: [UInt8], to deviceToken: [UInt8]) throws(Fault) -> ProbeResponse {
        let form = PushForm(device: app, bearer: String(decoding: token.headerValue, as: UTF8.self), priority: 10)
        return try send(form.unstored(to: deviceToken, identifier: nextIdentifier(), body: payload))
    }

    /// Lists the app's broadcast channels.
    public func listChannels() throws(Fault) -> ProbeResponse {
        try send(ManagementRequests(app: app, token: token).request(.list, identifier: nextIdentifier()))
    }

    private func nextIdentifier() -> [UInt8] { RequestIdentifiers.text(identifiers.nextHalves()) }

    private func send(_ request: ClientRequest) throws(Fault) -> ProbeResponse {
        tag += 1
        var isSubmitted = false
        let deadline = Clock.bootMilliseconds() + timeoutMilliseconds
        while true {
            if !isSubmitted, connection.canSubmit { isSubmitted = connection.submit(request, tag: tag) }
            connection.flush(into: &events)
            if let response = try takeResponse() { return response }
            let wait = deadline - Clock.bootMilliseconds()
            guard wait > 0 else { throw Fault(.apnsTimeout, "no response within \(timeoutMilliseconds) ms") }
            poller.change(connection.descriptor, tag: 0, writable: connection.wantsWrite)
            poller.wait(milliseconds: Int32(clamping: wait)) {
                connection.ready(readable: $0.readable, writable: $0.writable, into: &events)
            }
        }
    }

    /// The response to the current request; nil while it may still arrive.
    private func takeResponse() throws(Fault) -> ProbeResponse? {
        var isOver = connection.isClosed
        var cause: Fault?
        for event in events {
            switch event {
            case .response(let response) where response.tag == tag: return ProbeResponse(response)
            case .streamFailed(tag, _): isOver = true
            case .goAway(_, let code, let data):
                cause = Fault(.apnsGoAway, "GOAWAY \(ResponseBody.reason(in: data).0 ?? code.description)")
            case .closed(let fault): cause = cause ?? fault
            default: break
            }
        }
        guard isOver else { return nil }
        throw cause ?? Fault(.connectionLost, "the request ended without a response")
    }
}
