package import CarillonDelivery
package import Codes
package import Wire

/// Tells which of an app's tokens belong to the APNs environment (sandbox or production) that it is not configured for.
package struct AppEnvironments: Hashable, Sendable {
    /// The environment that the app is not configured for; nil if one endpoint, such as the simulator, serves both.
    private let other: Destination.Environment?

    package init(other: Destination.Environment? = nil) { self.other = other }

    func isOther(_ environment: Destination.Environment?) -> Bool { environment != nil && environment == other }

    /// The fault for a device that cannot subscribe to the app's channels, because it is in the app's other APNs
    /// environment. Nil if it can subscribe.
    package func channelRefusal(for environment: TokenEnvironment?) -> Fault? {
        guard let environment, isOther(Destination.Environment(environment)) else { return nil }
        let detail: String = "The app has no channels in \(environment.rawValue); use a push token on this device"
        return Fault(.channelOtherEnvironment, detail, at: "environment")
    }
}

extension OwnerSettings {
    package func environments(ofApp app: UInt16) -> AppEnvironments { appEnvironments[app] ?? AppEnvironments() }

    package func isInOtherEnvironment(_ token: Destination) -> Bool {
        token.environment != nil && environments(ofApp: token.app).isOther(token.environment)
    }
}

extension Destination.Environment {
    package init?(_ environment: TokenEnvironment?) {
        guard let environment else { return nil }
        self = environment == .sandbox ? .sandbox : .production
    }
}

extension TokenEnvironment {
    package init?(_ environment: Destination.Environment?) {
        guard let environment else { return nil }
        self = environment == .sandbox ? .sandbox : .production
    }
}
