// Our own declarations of the ActivityKit signatures that the kit and the guides use, for type checking on Linux.
// As in the SDK, Activity and the sequences are not Sendable.
// swift-format-ignore-file
import Foundation

public protocol ActivityAttributes: Decodable, Encodable {
    associatedtype ContentState: Decodable, Encodable, Hashable
}

/// Stands for ActivityUpdates, PushTokenUpdates and the other non-throwing sequences.
public struct Updates<Element>: AsyncSequence {
    public struct Iterator: AsyncIteratorProtocol {
        public func next() async -> Element? { fatalError() }
    }
    public func makeAsyncIterator() -> Iterator { fatalError() }
}

public class Activity<Attributes: ActivityAttributes>: Identifiable {
    public typealias ContentState = Attributes.ContentState
    public static var activities: [Activity<Attributes>] { fatalError() }
    public static var activityUpdates: Updates<Activity<Attributes>> { fatalError() }
    public var id: String { fatalError() }
    public var attributes: Attributes { fatalError() }
    public var pushToken: Data? { fatalError() }
    public var pushTokenUpdates: Updates<Data> { fatalError() }
    public var activityState: ActivityState { fatalError() }
    public var activityStateUpdates: Updates<ActivityState> { fatalError() }
    @available(iOS 17.2, *) public static var pushToStartToken: Data? { fatalError() }
    @available(iOS 17.2, *) public static var pushToStartTokenUpdates: Updates<Data> { fatalError() }

    public static func request(
        attributes: Attributes, content: ActivityContent<ContentState>, pushType: PushType? = nil
    ) throws -> Activity<Attributes> { fatalError() }

    @available(iOS 18, *) public static func request(
        attributes: Attributes, content: ActivityContent<ContentState>, pushType: PushType? = nil, style: ActivityStyle
    ) throws -> Activity<Attributes> { fatalError() }

    @available(iOS 26, *) public static func request(
        attributes: Attributes, content: ActivityContent<ContentState>, pushType: PushType? = nil, style: ActivityStyle,
        alertConfiguration: AlertConfiguration, start: Date
    ) throws -> Activity<Attributes> { fatalError() }

    public func end(
        _ content: ActivityContent<ContentState>?, dismissalPolicy: ActivityUIDismissalPolicy = .default
    ) async {}

    @available(iOS 17.2, *) public func end(
        _ content: ActivityContent<ContentState>?, dismissalPolicy: ActivityUIDismissalPolicy = .default,
        timestamp: Date
    ) async {}

    @available(iOS 17.2, *) public func update(
        _ content: ActivityContent<ContentState>, alertConfiguration: AlertConfiguration? = nil, timestamp: Date
    ) async {}
}

public struct AlertConfiguration: Sendable {}

public enum ActivityStyle { case standard, transient }

public struct ActivityContent<State: Codable & Hashable> {
    public init(state: State, staleDate: Date?, relevanceScore: Double = 0.0) {}
}

public enum ActivityState {
    case active, ended, dismissed, stale
    @available(iOS 26, *) case pending
}

public struct ActivityUIDismissalPolicy {
    public static var `default`: ActivityUIDismissalPolicy { fatalError() }
    public static var immediate: ActivityUIDismissalPolicy { fatalError() }
    public static func after(_ date: Date) -> ActivityUIDismissalPolicy { fatalError() }
}

public struct PushType {
    public static var token: PushType { fatalError() }
    @available(iOS 18, *) public static func channel(_ name: String) -> PushType { fatalError() }
}

public final class ActivityAuthorizationInfo {
    public init() {}
    public var areActivitiesEnabled: Bool { fatalError() }
    public var activityEnablementUpdates: Updates<Bool> { fatalError() }
    public var frequentPushesEnabled: Bool { fatalError() }
    public var frequentPushEnablementUpdates: Updates<Bool> { fatalError() }
}

// Parts of Foundation that exist on iOS but not on Linux.

extension ProcessInfo {
    public func performExpiringActivity(withReason reason: String, using block: @escaping @Sendable (Bool) -> Void) {}
}

extension URL {
    public static var applicationSupportDirectory: URL { fatalError() }
}
