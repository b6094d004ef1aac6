import Foundation

/// The APNs environment that issued this build's tokens.
enum PushEnvironment: String, Codable {
    case sandbox, production

    /// Reads `embedded.mobileprovision`, a signed XML property list. App Store and TestFlight builds have none.
    init(provisioningProfile: Data?) {
        let text = String(decoding: provisioningProfile ?? Data(), as: UTF8.self).filter { !$0.isWhitespace }
        self = text.contains("<key>aps-environment</key><string>development</string>") ? .sandbox : .production
    }
}
