/// Where and how a node is reached over HTTP.
public struct WebSettings: Sendable {
    /// A host and port to listen on.
    public struct Place: Sendable, Hashable {
        /// A name or address; `*` for every interface.
        public let host: String
        /// 0: any free one.
        public let port: UInt16

        /// Makes a place.
        public init(host: String, port: UInt16) { (self.host, self.port) = (host, port) }
    }

    /// Where the interface listens; nil: nowhere.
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
}
