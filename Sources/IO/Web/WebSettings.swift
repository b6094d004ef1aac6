import Loops

/// Where and how a node is reached over HTTP.
public struct WebSettings: Sendable {
    /// A host and port to listen on.
    public struct Place: Sendable, Hashable {
        /// A name or address; `*` for every interface.
        public let host: String
        /// 0: any free one.
        public let port: UInt16

        /// Creates an address to listen on.
        public init(host: String, port: UInt16) { (self.host, self.port) = (host, port) }
    }

    /// The listener for phones, with the limits of each device.
    package struct Phones: Sendable {
        let place: Place
        let requestsPerMinute: Int
        let tokensPerDay: Int
        /// TLS handshakes and JWTs can keep many CPUs busy. Two are left for the core and for sending.
        var threads: Int = min(8, max(2, Processors.count - 2))
        /// For how long a steady stream of requests is batched; 0: not at all.
        package var gatherMilliseconds: Int64 = 0
        package var identityFiles: (certificate: String, key: String)?

        package init(_ place: Place, requestsPerMinute: Int, tokensPerDay: Int) {
            (self.place, self.requestsPerMinute, self.tokensPerDay) = (place, requestsPerMinute, tokensPerDay)
        }
    }

    package var phones: Phones?
    /// Where the HTTP API listens; nil disables it.
    public var api: Place?
    /// Where the probes listen; nil: nowhere.
    public var probes: Place?
    /// Certificate chain and key, PEM; nil: without TLS.
    public var identityFiles: (certificate: String, key: String)?
    /// The token directory of each role. Nil disables authentication and treats every caller as an admin.
    public var tokens: [(role: String, path: String)]?
    /// Limits on callers' connections.
    public var limits = HTTPServer.Limits()

    /// Creates settings with no listeners.
    public init() {}

    /// Settings with the phone listener as their `api`; nil if there is no phone listener.
    package var ofPhoneListener: WebSettings? {
        guard let phones else { return nil }
        var own = WebSettings()
        (own.api, own.identityFiles, own.limits, own.tokens) = (phones.place, phones.identityFiles, limits, [])
        // A phone seldom sends another request.
        own.limits.protectsIdle = false
        return own
    }
}
