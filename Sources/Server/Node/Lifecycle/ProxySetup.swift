internal import CarillonAPNs
internal import CarillonConfiguration
internal import CarillonTelemetry

extension APNsEndpoint {
    /// The endpoint with the proxy that `[network]` selects for it.
    init(host: String, port: Int, _ network: NetworkSettings) {
        self.init(host: host, port: UInt16(clamping: port))
        proxy = network.proxy(host: host, port: port).map {
            APNsProxy(host: $0.host, port: $0.port, credentials: $0.credentials)
        }
    }
}

extension Logger {
    /// Logs which proxy the apps use, or that a proxy variable has no effect.
    func noteProxy(_ settings: Settings) {
        if let hint = settings.network.ignoredProxyHint { notice("proxy variable ignored", ["hint": .string(hint)]) }
        for app in settings.apps {
            let target = APNsApp(app, settings)
            guard let proxy = target.send.proxy ?? target.manage.proxy else { continue }
            notice("using a proxy for APNs", ["app": .string(app.name), "proxy": .string(proxy.description)])
        }
    }
}
