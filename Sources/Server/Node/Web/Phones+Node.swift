import CarillonConfiguration
import CarillonGateway
import CarillonWeb
import Codes

extension WebSettings.Phones {
    /// Nil if the node has no phone listener.
    init?(_ settings: Settings, _ node: NodeSettings) {
        guard let place = WebSettings.Place(endpoint: node.phones) else { return nil }
        self.init(
            place, requestsPerMinute: settings.limits.phoneRequestsPerMinute,
            tokensPerDay: settings.limits.phoneTokensPerDay)
        // The batching window is shorter than a phone's round trips, and delays no event.
        gatherMilliseconds = Int64(min(30, 3 * settings.delivery.gatherMilliseconds))
        if !node.phonesCertificateFile.isEmpty { identityFiles = (node.phonesCertificateFile, node.phonesKeyFile) }
    }
}

extension PhoneKeys {
    /// Reads the key files, unless the node has no phone listener.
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
    /// What all phones together may do. The listener confines each to the claims of its JWT.
    init(phonesOf settings: Settings) {
        let apps: [String] = settings.apps.filter { !$0.phoneKeys.isEmpty }.map(\.name)
        self.init(apps: apps, prefixes: [""], devices: [""], starts: [])
    }
}

extension CallerLimits {
    /// The limits of all phones together. Half of a node's keys are left for producers.
    init(phonesOf settings: Settings) {
        self = .unlimited
        names = max(1, settings.limits.keys / 2)
    }
}
