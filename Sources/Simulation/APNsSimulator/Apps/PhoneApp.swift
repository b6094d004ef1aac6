/// An app that simulated phones can run, and how it reaches a node.
package struct PhoneApp: Sendable {
    package enum Route: Sendable {
        /// The nodes' phone listeners, with the HS256 secret that a backend would sign JWTs with.
        case direct(urls: [String], secretFile: String)
        /// The nodes' HTTP APIs, with a producer's token unless the node is insecure.
        case relay(urls: [String], tokenFile: String?)
    }

    /// The name in `[app.NAME]`.
    let name: String
    let bundleID: String
    let servesAndroid: Bool
    /// Nil if the configuration names no listener that phones can use.
    package var route: Route?

    package init(name: String, bundleID: String, servesAndroid: Bool) {
        self.name = name
        self.bundleID = bundleID
        self.servesAndroid = servesAndroid
    }
}
