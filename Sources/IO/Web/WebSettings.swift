import CarillonAPI
import Loops

/// Where and how a node is reached over HTTP.
package struct WebSettings: Sendable {
    /// A host and port to listen on.
    package struct Place: Sendable, Hashable {
        /// A name or address; `*` for every interface.
        package let host: String
        /// The TCP port, or 0 for any free one.
        package let port: UInt16

        /// Creates an address to listen on.
        package init(host: String, port: UInt16) {
            self.host = host
            self.port = port
        }
    }

    /// The listener for phones, with the limits of each device.
    package struct Phones: Sendable {
        let place: Place
        let requestsPerMinute: Int
        let tokensPerDay: Int
        /// The number of threads that serve phones, whose TLS handshakes and JWTs can keep many CPUs busy: the CPU
        /// count less two for the core and for sending, but from 2 to 8.
        var threads: Int = min(8, max(2, Processors.count - 2))
        /// How long requests from phones are collected before they go to the core together, while they arrive steadily.
        /// 0 disables this batching.
        package var gatherMilliseconds: Int64 = 0
        var delayMillisecondsMax: Int64 = PhoneLoad.delayMillisecondsMax
        package var identityFiles: (certificate: String, key: String)?

        package init(_ place: Place, requestsPerMinute: Int, tokensPerDay: Int) {
            self.place = place
            self.requestsPerMinute = requestsPerMinute
            self.tokensPerDay = tokensPerDay
        }
    }

    package var phones: Phones?
    /// Where the HTTP API listens; nil disables it.
    package var api: Place?
    /// Where the health probes and metrics listen; nil disables them.
    package var probes: Place?
    /// The paths of the PEM certificate chain and key for the HTTP API. Nil disables TLS.
    package var identityFiles: (certificate: String, key: String)?
    /// The token directory of each role. Nil disables authentication and treats every caller as an admin.
    package var tokens: [(role: String, path: String)]?
    /// Limits on callers' connections.
    package var limits = HTTPServer.Limits()

    /// Creates settings with no listeners.
    package init() {}

    /// Settings with the phone listener as their `api`; nil if there is no phone listener.
    package var ofPhoneListener: WebSettings? {
        guard let phones else { return nil }
        var own = WebSettings()
        own.api = phones.place
        own.identityFiles = phones.identityFiles
        own.limits = limits
        own.tokens = []
        // Idle connections get no protection from eviction here, because a phone seldom sends another request.
        own.limits.protectsIdle = false
        return own
    }
}
