internal import Codes

/// Chooses the outbound proxy from `[network]` and the conventional environment variables.
enum ProxySelection {
    private static let credentialBytesMax: Int = 16_384

    /// Sets the proxy, its credentials and the hosts that bypass it in `settings.network`. The apps and environments
    /// must have been read already.
    static func read(into settings: inout Settings, _ reader: inout SettingsReader) {
        if settings.network.proxyText.isEmpty {
            readVariables(into: &settings, &reader)
        } else {
            readSetting(into: &settings.network, &reader)
        }
        if let credentials = reader.secret("network.proxy_credentials") {
            settings.network.proxy?.credentials = credentials
        }
        guard let credentials = settings.network.proxy?.credentials else { return }
        if !credentials.bytes.contains(UInt8(ascii: ":")) || credentials.bytes.count > credentialBytesMax {
            let detail: String = "\(credentials) must have USER:PASSWORD in at most \(credentialBytesMax) bytes"
            reader.report(.badValue, detail, at: "network")
        }
    }

    private static func readSetting(into network: inout NetworkSettings, _ reader: inout SettingsReader) {
        do throws(Fault) {
            network.proxy = try ProxyURL(network.proxyText)
        } catch {
            reader.report(error.code, "proxy: \(error.detail)", at: "network.proxy")
        }
        network.proxyText = network.proxy?.description ?? ""
        network.bypass = ProxyBypass(network.noProxy)
    }

    private static func readVariables(into settings: inout Settings, _ reader: inout SettingsReader) {
        guard let variable = reader.firstVariable(of: ["https_proxy", "HTTPS_PROXY"]) else { return }
        let listed: String = reader.firstVariable(of: ["no_proxy", "NO_PROXY"])?.value ?? ""
        let entries: [String] = listed.split { ",\"'".contains($0) || $0.isWhitespace }.map(String.init)
        let bypass = ProxyBypass(ProxyBypass.loopback + settings.network.noProxy + entries)
        // `HTTPS_PROXY` may be meant for other programs. It causes a hint or an error only if it would apply to one of
        // the APNs hosts of a configured app.
        let isRelevant: Bool = settings.apps.contains { app in
            let apns: EnvironmentSettings = settings.environments[app.environment]
            let endpoints: [(String, Int)] = [
                (apns.sendHost, apns.sendPort), (apns.broadcastHost, apns.sendPort), (apns.manageHost, apns.managePort),
            ]
            return endpoints.contains { host, port in !host.isEmpty && !bypass.contains(host: host, port: port) }
        }
        guard settings.network.proxyFromEnvironment else {
            if isRelevant { settings.network.ignoredVariable = variable.name }
            return
        }
        settings.network.bypass = bypass
        do throws(Fault) {
            settings.network.proxy = try ProxyURL(variable.value)
        } catch {
            guard isRelevant else { return }
            let detail: String = "proxy_from_environment: cannot use \(variable.name): \(error.detail)"
            reader.report(error.code, detail, at: "network.proxy_from_environment")
        }
    }
}
