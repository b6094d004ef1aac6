// Our own declarations of the UserNotifications signatures that the sample uses, for type checking on Linux.
// swift-format-ignore-file

public struct UNAuthorizationOptions: OptionSet, Sendable {
    public let rawValue: UInt
    public init(rawValue: UInt) { fatalError() }
    public static var alert: Self { fatalError() }
    public static var sound: Self { fatalError() }
}

public class UNUserNotificationCenter {
    public class func current() -> UNUserNotificationCenter { fatalError() }
    public func requestAuthorization(options: UNAuthorizationOptions = []) async throws -> Bool { fatalError() }
}
