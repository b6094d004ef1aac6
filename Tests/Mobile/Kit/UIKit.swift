// Our own declarations of the UIKit signatures that the kit and the guides use, for type checking on Linux.
// swift-format-ignore-file
@_exported import Foundation
@_exported import FoundationNetworking

@MainActor public class UIApplication {
    public struct LaunchOptionsKey: Hashable {}
    public func registerForRemoteNotifications() {}
}

@MainActor public class UIDevice {
    public class var current: UIDevice { fatalError() }
    public var identifierForVendor: UUID? { fatalError() }
}

@MainActor public protocol UIApplicationDelegate: NSObjectProtocol {
    func application(
        _ application: UIApplication,
        didFinishLaunchingWithOptions launchOptions: [UIApplication.LaunchOptionsKey: Any]?
    ) -> Bool
}
