// Our own declarations of the WidgetKit signatures that the sample uses, for type checking on Linux.
// They are never run, so bodies may trap.
// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation
import ActivityKit
import SwiftUI

@MainActor @preconcurrency public protocol WidgetConfiguration {}

@MainActor @preconcurrency public protocol Widget {
    associatedtype Body: WidgetConfiguration
    var body: Body { get }
    init()
}

extension Widget {
    public static func main() {}
}

public struct ActivityViewContext<Attributes: ActivityAttributes> {
    public let attributes: Attributes
    public let state: Attributes.ContentState
    public let isStale: Bool
}

public struct ActivityConfiguration<Attributes: ActivityAttributes>: WidgetConfiguration {
    public init<Content: View>(
        for attributesType: Attributes.Type,
        @ViewBuilder content: @escaping (ActivityViewContext<Attributes>) -> Content,
        dynamicIsland: @escaping (ActivityViewContext<Attributes>) -> DynamicIsland
    ) {}
}

public struct DynamicIsland {
    public init<CompactLeading: View, CompactTrailing: View, Minimal: View>(
        @DynamicIslandExpandedContentBuilder expanded: @escaping () -> DynamicIslandExpandedContent,
        @ViewBuilder compactLeading: @escaping () -> CompactLeading,
        @ViewBuilder compactTrailing: @escaping () -> CompactTrailing,
        @ViewBuilder minimal: @escaping () -> Minimal
    ) {}
}

public enum DynamicIslandExpandedRegionPosition {
    case leading, trailing, center, bottom
}

public struct DynamicIslandExpandedRegion<Content: View> {
    public init(
        _ position: DynamicIslandExpandedRegionPosition, priority: Double = 0, @ViewBuilder content: () -> Content
    ) {}
}

public struct DynamicIslandExpandedContent {}

@resultBuilder public struct DynamicIslandExpandedContentBuilder {
    public static func buildPartialBlock<Content>(
        first: DynamicIslandExpandedRegion<Content>
    ) -> DynamicIslandExpandedContent { fatalError() }

    public static func buildPartialBlock<Content>(
        accumulated: DynamicIslandExpandedContent, next: DynamicIslandExpandedRegion<Content>
    ) -> DynamicIslandExpandedContent { fatalError() }
}
