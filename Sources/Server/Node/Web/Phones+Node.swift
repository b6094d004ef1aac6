import CarillonConfiguration
import CarillonGateway
import CarillonWeb
import Codes

extension WebSettings.Phones {
    /// Derives the settings of the node's phone listener; nil if it has none.
    init?(_ settings: Settings, _ node: NodeSettings) {
        guard let place = WebSettings.Place(endpoint: node.phones) else { return nil }
        self.init(
            place, requestsPerMinute: settings.limits.phoneRequestsPerMinute,
            tokensPerDay: settings.limits.phoneTokensPerDay)
        // Phones' requests are batched for three times `gather_ms`, up to 30 ms. That is less than a phone's round
        // trip, and delays no event.
        gatherMilliseconds = Int64(min(30, 3 * settings.delivery.gatherMilliseconds))
        if !node.phonesCertificateFile.isEmpty { identityFiles = (node.phonesCertificateFile, node.phonesKeyFile) }
    }
}

extension PhoneKeys {
    /// Reads the keys that verify phones' JWTs for all apps. Reads none if the node has no phone listener.
    init(_ settings: Settings, node: String) throws(Fault) {
        var keys: [String: [PhoneKey]] = [:]
        for app in settings.apps where settings.node(node)?.phones.isEmpty == false {
            for file in settings.phoneKeyFiles(of: app) {
                let key = try PhoneKey(algorithm: file.algorithm, path: file.path, place: file.setting)
                keys[app.name, default: []].append(key)
            }
        }
        self.init(byApp: keys)
    }
}

extension AccessControl.Grant {
    /// The rights of the one caller that stands for all phones at the gateway. The phone listener further confines each
    /// phone to the claims of its JWT.
    init(phonesOf settings: Settings) {
        let apps: [String] = settings.apps.filter { !$0.phoneKeys.isEmpty }.map(\.name)
        self.init(apps: apps, prefixes: [""], devices: [""], starts: [])
    }
}

extension CallerLimits {
    /// The gateway's limits for all phones together. Their only limit there is to create at most half of `limits.keys`,
    /// which leaves the other half for producers.
    init(phonesOf settings: Settings) {
        self = .unlimited
        names = max(1, settings.limits.keys / 2)
    }
}
