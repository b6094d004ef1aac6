import CarillonActivityTypes
internal import CarillonDelivery
internal import Codes

/// Explains why a node cannot send to APNs. DNS, TCP, TLS, the reconnect limit and credentials need different remedies.
extension NodeHealth {
    static let cutOff = Rule(.apnsCutOff) { facts in
        facts.members.filter(\.isCutOff).map { member in
            let text = "\(member.name) cannot connect to APNs"
            guard member.name == facts.name else { return (member.name, text) }
            if let fault = facts.apps.compactMap(\.connectFault).first {
                return (member.name, "\(text): \(diagnosis(of: fault))")
            }
            guard facts.reachesAPNs else { return (member.name, text) }
            return (member.name, "\(member.name) has just reconnected to APNs after an outage")
        }
    }

    static let otherEnvironment = Rule(.otherEnvironmentFailing) { facts in
        facts.apps.compactMap { app in
            app.otherEnvironmentFailure.map { (app.name, "pushes to the other environment of \(app.name) fail: \($0)") }
        }
    }

    static let android = Rule(.fcmFailing) { facts in
        facts.apps.compactMap { app in
            app.androidFailure.map { (app.name, "\(facts.name) cannot send to FCM for \(app.name): \($0)") }
        }
    }

    /// For how long and why all APNs requests of an app have failed; nil unless that exceeds `lateMilliseconds`.
    static func outage(of app: NodeFacts.AppFact) -> (milliseconds: Int64, reason: String)? {
        guard var failing = app.failing else { return nil }
        if blamesCredentials(failing.reason) {
            // `failing.milliseconds` counts only up to the last attempt, and rejected credentials are rarely retried.
            // Use the wait of the longest-delayed key if that is longer.
            if app.late > 0, app.delay == .apns || app.delay == .response {
                failing.milliseconds = max(failing.milliseconds, app.first.milliseconds)
            }
        } else if let fault = app.connectFault {
            failing.reason = diagnosis(of: fault)
        }
        return failing.milliseconds > lateMilliseconds ? failing : nil
    }

    /// Whether `text` quotes an APNs reason that concerns the app's key, team or topic, and so not a single device.
    static func blamesCredentials(_ text: String) -> Bool {
        text.split { !$0.isLetter }.contains { word in
            switch ResponseClassifier.classify(.device, ProviderResponse(status: 400, reason: Reason(String(word))))
                .reaction
            {
            case .configuration, .signAgain: true
            default: false
            }
        }
    }

    private static func diagnosis(of fault: Fault) -> String {
        let details = [fault.code.slug, fault.place, fault.detail].filter { !$0.isEmpty }.joined(separator: ": ")
        switch fault.code {
        case .apnsConnectionsLimited:
            return "Carillon's own reconnect limit is delaying the next attempt (\(details)); "
                + "connections open but keep closing, so check the node's log for APNs errors"
        case .resolveFailed: return "the DNS lookup failed (\(details)); check the host name and the resolver"
        case .unknownAuthority, .wrongServerName, .serverCertificateRefused:
            return "TLS verification failed (\(details)); check ca_file, the system's CA certificates and any TLS proxy"
        case .serverCertificateExpired: return "TLS verification failed (\(details)); check the node's clock"
        case .tlsFailed, .noHTTP2, .clientCertificateRefused:
            return "the TLS handshake failed (\(details)); check the endpoint and any TLS proxy"
        case .proxyUnreachable: return "the proxy is unreachable (\(details)); check network.proxy or HTTPS_PROXY"
        case .proxyAuthentication:
            return "proxy authentication failed (\(details)); check CARILLON_NETWORK_PROXY_CREDENTIALS"
        case .proxyRefused: return "the proxy opened no tunnel (\(details)); check its access rules and its log"
        case .connectFailed, .apnsUnreachable:
            return "the host is unreachable (\(details)); check firewalls and routes"
        default: return "the connection closed during setup (\(details)); check the endpoint and any proxy"
        }
    }
}
