// Our own declarations of the App Intents signatures that the sample uses, for type checking on Linux.
// They are never run, so bodies may trap.
// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation
import SwiftUI

/// Foundation has it on iOS, but not on Linux.
public struct LocalizedStringResource: ExpressibleByStringInterpolation, Sendable {
    public init(stringLiteral value: String) {}
}

public protocol IntentResult: Sendable {}

public struct IntentResultContainer: IntentResult {}

extension IntentResult {
    public static func result() -> Self where Self == IntentResultContainer { fatalError() }
}

@propertyWrapper public final class IntentParameter<Value: Sendable>: @unchecked Sendable {
    public init(title: LocalizedStringResource) where Value == String {}
    public var wrappedValue: Value {
        get { fatalError() }
        set {}
    }
}

public protocol AppIntent: Sendable {
    associatedtype PerformResult: IntentResult
    typealias Parameter = IntentParameter
    static var title: LocalizedStringResource { get }
    static var isDiscoverable: Bool { get }
    init()
    func perform() async throws -> PerformResult
}

public protocol LiveActivityIntent: AppIntent {}

extension Button {
    nonisolated public init(_ titleKey: LocalizedStringKey, intent: some AppIntent) { fatalError() }
}
