internal import CarillonHTTP2
internal import Codes

/// Builds the `AppContext` for each app's second APNs environment (sandbox or production). These share no provider
/// token and no notice state with the default environments, so that a refusal in one cannot stop the other.
struct OtherEnvironments {
    private let settings: APNsSettings
    private let reporter: Reporter
    private var sources: [ProviderTokenSource]
    private var trusts: [String?: TLSClientContext] = [:]

    init(_ settings: APNsSettings, _ reporter: Reporter, former: [AppContext]) {
        let others: [AppContext] = former.compactMap(\.other)
        self.settings = settings
        self.reporter = others.first?.reporter ?? reporter.forOtherEnvironments()
        sources = others.map(\.tokens)
        for other in others where other.setupFault == nil { trusts[other.app.caFile] = other.tls }
    }

    /// Builds the context for an app's second APNs environment; nil if it has none. `tls` is the TLS context of its
    /// default environment, which is reused if both have the same CA file.
    mutating func context(ofApp index: Int, tls: TLSClientContext) throws(Fault) -> AppContext? {
        guard let app = settings.otherEnvironments[index] else { return nil }
        let own: APNsApp = settings.apps[index]
        let source: ProviderTokenSource = try AppContext.source(
            for: app, index: UInt16(index), settings, reporter, known: sources,
            checksExposure: app.keyPlace != own.keyPlace)
        sources.append(source)
        trusts[own.caFile] = tls
        var fault: Fault?
        if trusts[app.caFile] == nil {
            // This environment may never be used, so a missing CA file must not stop the node.
            do throws(Fault) {
                trusts[app.caFile] = try TLSClientContext(TLSClientSettings(authorities: app.caFile.map { .file($0) }))
            } catch { fault = error }
        }
        return AppContext(
            index: UInt16(index), app: app, tokens: source, tls: trusts[app.caFile] ?? tls, reporter: reporter,
            setupFault: fault)
    }
}
