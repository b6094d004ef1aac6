/// What APNs remembers of one connection (Docs/APNs.md 1.3, 1.4, 2.1, 2.2).
struct SimulatedConnection: Sendable {
    let listener: ListenerKind
    /// The client certificate from the handshake. If there is one, provider tokens are ignored.
    let certificate: ClientCertificate?
    /// Serial of the provider token in use.
    var tokenSerial: UInt64?
    var tokenSinceMilliseconds: Int64 = 0
    /// Key of the first accepted request: other keys must be related to it.
    var firstKey: AccountKey?
    /// Streams the client may have open.
    var streams: Int
    var requests = 0
    /// The injected fault that affected the last request, if any.
    var illness: Illness?
    /// The number of errors that the client caused, reduced by its later valid requests.
    var errors = 0
    var lastRequestMilliseconds: Int64
    var phase = Phase.open

    enum Phase: Sendable, Equatable {
        case open
        /// GOAWAY is decided: `lastStream` was the last one carried out, `remaining` more come in before it is sent.
        case refusing(lastStream: Int32, remaining: Int)
        /// GOAWAY is sent; nothing more is carried out.
        case leaving
    }

    init(listener: ListenerKind, certificate: ClientCertificate?, streams: Int, nowMilliseconds: Int64) {
        self.listener = listener
        self.certificate = certificate
        self.streams = streams
        lastRequestMilliseconds = nowMilliseconds
    }
}
