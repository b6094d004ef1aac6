// Our own declarations of the Expo signatures that Docs/Guides/Plugins.md uses, for type checking on Linux.
// swift-format-ignore-file
@_exported import UIKit

public struct ModuleDefinition {}

@resultBuilder public struct ModuleDefinitionBuilder {
    public static func buildBlock(_ parts: ModuleDefinition...) -> ModuleDefinition { fatalError() }
}

public protocol AnyModule { @ModuleDefinitionBuilder func definition() -> ModuleDefinition }
open class BaseModule {}
public typealias Module = AnyModule & BaseModule
@MainActor open class ExpoAppDelegateSubscriber {}

public func Name(_ name: String) -> ModuleDefinition { fatalError() }
public func AsyncFunction<each A>(_ name: String, _ body: @escaping @Sendable (repeat each A) async throws -> Void)
    -> ModuleDefinition { fatalError() }
