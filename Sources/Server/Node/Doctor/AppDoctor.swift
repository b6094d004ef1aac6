internal import CarillonAPNs
package import CarillonConfiguration
internal import CarillonHTTP2
internal import Codes
internal import Wire

/// Checks the path from this machine to APNs for one app. It needs no running node and changes nothing at APNs.
package struct AppDoctor {
    /// A well-formed device token that no phone has.
    private static let unusedToken = [UInt8](repeating: UInt8(ascii: "0"), count: 64)
    private static let startSimulator: String =
        "Start the simulator with carillon apns-simulator, or start the node that runs it."

    private let app: AppSettings
    private let target: APNsApp
    private let diagnoser: ResponseDiagnoser
    private let timeoutMilliseconds: Int64
    private let ignoredProxyHint: String?
    private var results: [DoctorDiagnosis] = []

    /// Runs the checks, blocking for at most `timeoutMilliseconds` at each step.
    package static func examine(
        _ app: AppSettings, in settings: Settings, checksBroadcast: Bool, update: TestUpdate?,
        timeoutMilliseconds: Int64
    ) -> [DoctorDiagnosis] {
        var doctor = AppDoctor(
            app: app, target: APNsApp(app, settings), diagnoser: ResponseDiagnoser(app: app),
            timeoutMilliseconds: timeoutMilliseconds, ignoredProxyHint: settings.network.ignoredProxyHint)
        if !checksBroadcast { doctor.results.append(DoctorDiagnosis(.broadcast, .skipped, "Excluded by --skip")) }
        if let probe = doctor.loadKey() {
            doctor.checkSending(probe, update: update)
            if checksBroadcast { doctor.checkBroadcast(probe) }
        }
        let checks: [DoctorDiagnosis.Check] = [.keys, .dns, .tls, .credentials, .clock, .broadcast]
        var ordered = (checks + (update == nil ? [] : [.push])).flatMap { check -> [DoctorDiagnosis] in
            let found = doctor.results.filter { $0.check == check }
            return found.isEmpty ? [DoctorDiagnosis(check, .skipped, "An earlier check failed")] : found
        }
        ordered += AndroidDoctor.examine(app, in: settings, timeoutMilliseconds: timeoutMilliseconds)
        for index in ordered.indices { ordered[index].app = app.name }
        return ordered
    }

    private mutating func loadKey() -> APNsProbe? {
        do throws(Fault) {
            let probe = try APNsProbe(app: target, timeoutMilliseconds: timeoutMilliseconds)
            results += probe.warnings.map { DoctorDiagnosis(.keys, .warning, $0) }
            if probe.warnings.isEmpty {
                results.append(DoctorDiagnosis(.keys, .ok, "The provider key is a valid P-256 key"))
            }
            return probe
        } catch {
            // The provider key is loaded before the CA file, so a TLS error means that the key is fine.
            if error.code == .tlsSettings { results.append(DoctorDiagnosis(.keys, .ok, "The provider key was loaded")) }
            fail(error.code == .tlsSettings ? .tls : .keys, error)
            return nil
        }
    }

    private mutating func checkSending(_ probe: APNsProbe, update: TestUpdate?) {
        guard let (connection, addresses) = connect(probe, to: target.send) else { return }
        do throws(Fault) {
            let response = try connection.push(TestUpdate.emptyPayload(), to: Self.unusedToken)
            results += [diagnoser.credentials(response), diagnoser.clock(response)]
        } catch { fail(.credentials, error) }
        guard let update else { return }
        results += update.warnings.map { DoctorDiagnosis(.push, .warning, $0) }
        do throws(Fault) {
            // Use a new connection, because APNs may have closed the first one after the push to `unusedToken`.
            let fresh = try probe.connect(target.send, addresses: addresses)
            let response = try fresh.push(update.payload, to: update.token.digits)
            results.append(diagnoser.push(response, hasContent: update.hasContent))
        } catch { fail(.push, error) }
    }

    private mutating func checkBroadcast(_ probe: APNsProbe) {
        if let endpoint = target.broadcast, endpoint != target.send { _ = connect(probe, to: endpoint) }
        guard let (connection, _) = connect(probe, to: target.manage),
            !results.contains(where: { $0.check == .credentials && $0.status == .failed })
        else { return }
        do throws(Fault) {
            results.append(diagnoser.broadcast(try connection.listChannels()))
        } catch { fail(.broadcast, error) }
    }

    private mutating func connect(_ probe: APNsProbe, to endpoint: APNsEndpoint) -> (ProbeConnection, [SocketAddress])?
    {
        let place = "\(endpoint.host):\(endpoint.port)" + (endpoint.proxy.map { " through the proxy \($0)" } ?? "")
        let resolved: String = endpoint.proxy.map { "The proxy \($0)" } ?? endpoint.host
        var check: DoctorDiagnosis.Check = .dns
        do throws(Fault) {
            let addresses = try probe.resolve(endpoint)
            let shown = addresses.prefix(2).map(\.description).joined(separator: ", ")
            let more = addresses.count > 2 ? " and \(addresses.count - 2) more" : ""
            results.append(DoctorDiagnosis(.dns, .ok, "\(resolved) resolves to \(shown)\(more)"))
            check = .tls
            let connection = try probe.connect(endpoint, addresses: addresses)
            results.append(
                DoctorDiagnosis(.tls, .ok, "\(place): \(connection.tlsVersion), HTTP/2, trusted certificate"))
            return (connection, addresses)
        } catch {
            fail(check, Fault(error.code, error.detail, at: place))
            return nil
        }
    }

    private mutating func fail(_ check: DoctorDiagnosis.Check, _ fault: Fault) {
        // These errors suggest that the simulator is not running. It also creates the provider key and the CA file.
        let needSimulator: [Code] = [.providerKeyMissing, .tlsSettings, .connectFailed]
        var remedy: String?
        if app.environment == .simulator, needSimulator.contains(fault.code) { remedy = Self.startSimulator }
        if fault.code == .connectionLost || fault.code == .apnsGoAway {
            remedy = "Try again. If it repeats, check any firewall or proxy on the route, and Apple's system status."
        }
        if let ignoredProxyHint, fault.code == .resolveFailed || fault.code == .connectFailed {
            remedy = "\(remedy ?? fault.code.action) \(ignoredProxyHint)"
        }
        results.append(DoctorDiagnosis(check, .failed, fault, remedy: remedy))
    }
}
