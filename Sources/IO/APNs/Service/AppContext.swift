internal import CarillonDelivery
internal import CarillonHTTP2
import CarillonPrimitives
internal import Codes
internal import Loops

/// The state of one app that all loops share.
final class AppContext: Sendable {
    let index: UInt16
    private let current: Lock<APNsApp>
    private let source: Lock<ProviderTokenSource>
    let tls: TLSClientContext
    let reporter: Reporter
    let management = ManagementWatch()
    /// The context for this app's second APNs environment (sandbox or production); nil if it has none.
    let other: AppContext?
    /// Why no connection may be opened, such as an unreadable CA file; nil if connections are allowed.
    let setupFault: Fault?

    init(
        index: UInt16, app: APNsApp, tokens: ProviderTokenSource, tls: TLSClientContext, reporter: Reporter,
        other: AppContext? = nil, setupFault: Fault? = nil
    ) {
        self.other = other
        self.setupFault = setupFault
        self.index = index
        current = Lock(app)
        source = Lock(tokens)
        self.tls = tls
        self.reporter = reporter
    }

    /// The app's settings. Its hosts and limits never change.
    var app: APNsApp { current.withLock { $0 } }
    var bundleID: String { current.withLock { $0.bundleID } }

    /// The app's provider token source, which changes when its signing key is replaced.
    var tokens: ProviderTokenSource { source.withLock { $0 } }

    /// Takes provider tokens from `tokens`, and sends for this bundle ID, from now on.
    func use(_ tokens: ProviderTokenSource, bundleID: String) {
        source.withLock { $0 = tokens }
        current.withLock { $0.bundleID = bundleID }
    }

    /// The name that the certificate at `endpoint` must carry.
    func serverName(_ endpoint: APNsEndpoint) -> String { app.serverName ?? endpoint.host }

    /// The fault for a refusal, naming the app and its environment.
    func refusal(_ code: Code, _ reason: String) -> Fault {
        Fault(code, "\(reason) for \(app.bundleID) in \(app.environment.rawValue)", at: tokens.keyFile)
    }

    /// Acts on a response that blames the credentials, bundle ID or environment: informs the token source if the
    /// provider token is at fault, and raises a notice for the operator. Other responses are ignored.
    func judge(_ verdict: Verdict, tokenSerial: UInt32, _ now: Moment) {
        switch verdict.reaction {
        case .signAgain:
            tokens.expired(serial: tokenSerial, now)
            reporter.raise(.token, .warning, refusal(.providerTokenRefused, verdict.response.text), app: index)
        case .configuration(.credentials):
            // A new token would help only if the clock was wrong. The pool's circuit breaker stops the requests.
            tokens.refused(serial: tokenSerial)
            reporter.raise(.token, .error, refusal(.providerTokenRefused, verdict.response.text), app: index)
        case .configuration(.topic):
            reporter.raise(.token, .error, refusal(.apnsRefused, verdict.response.text), app: index)
        case .dropToken where verdict.response.reason?.text == "BadDeviceToken":
            let detail =
                "BadDeviceToken for \(app.bundleID) in \(app.environment.rawValue): the token may belong to "
                + app.environment.other.rawValue
            reporter.raise(.environment, .warning, Fault(.wrongEnvironment, detail), app: index)
        default: break
        }
    }

    /// Loads the signing key and the trusted certificates of every app, and fails with the first that cannot work. Apps
    /// with the same key share one token source. The sources and TLS contexts of the `former` apps are reused where
    /// they match.
    static func make(
        _ settings: APNsSettings, _ reporter: Reporter, former: [AppContext] = [], keeping: Set<Int> = []
    ) throws(Fault) -> [AppContext] {
        if let problem = settings.problems().first { throw problem }
        let sources = try sources(settings, reporter, former: former.map(\.tokens), keeping: keeping)
        var trusts: [String?: TLSClientContext] = [:]
        for context in former { trusts[context.app.caFile] = context.tls }
        var contexts: [AppContext] = []
        var others = OtherEnvironments(settings, reporter, former: former)
        for (index, app) in settings.apps.enumerated() {
            let number = UInt16(index)
            if trusts[app.caFile] == nil {
                trusts[app.caFile] = try TLSClientContext(
                    TLSClientSettings(authorities: app.caFile.map { .file($0) }))
            }
            guard let tls = trusts[app.caFile] else { continue }
            let isKept: Bool = keeping.contains(index) && index < former.count
            let other: AppContext? = isKept ? former[index].other : try others.context(ofApp: index, tls: tls)
            contexts.append(
                AppContext(index: number, app: app, tokens: sources[index], tls: tls, reporter: reporter, other: other))
        }
        return contexts
    }

    /// Reads every app's signing key, and returns a token source for each app. Apps with the same key share a source,
    /// and reuse one in `former`, because APNs limits token renewals. The apps at the indices in `keeping` keep their
    /// former one.
    static func sources(
        _ settings: APNsSettings, _ reporter: Reporter, former: [ProviderTokenSource] = [], keeping: Set<Int> = []
    ) throws(Fault) -> [ProviderTokenSource] {
        var sources: [ProviderTokenSource] = []
        for (index, app) in settings.apps.enumerated() {
            if keeping.contains(index), index < former.count {
                sources.append(former[index])
                continue
            }
            sources.append(try source(for: app, index: UInt16(index), settings, reporter, known: sources + former))
        }
        return sources
    }

    /// Reads an app's signing key, and returns the token source in `known` that has this key, or else a new one.
    static func source(
        for app: APNsApp, index: UInt16, _ settings: APNsSettings, _ reporter: Reporter, known: [ProviderTokenSource],
        checksExposure: Bool = true
    ) throws(Fault) -> ProviderTokenSource {
        let key = try ProviderKey.load(for: app)
        if checksExposure, let exposure = key.exposure { reporter.raise(.keyFile, .warning, exposure, app: index) }
        let signer = ProviderTokenSigner(key: key, keyID: app.keyID, teamID: app.teamID)
        return known.first { $0.signer.isSame(as: signer) }
            ?? ProviderTokenSource(
                signer: signer, keyFile: app.keyPlace, renewAfterMilliseconds: settings.tokenRenewalMilliseconds,
                after: known.map(\.serial).max() ?? 0
            ) { reporter.raise(.token, .error, $0, app: index) }
    }
}
