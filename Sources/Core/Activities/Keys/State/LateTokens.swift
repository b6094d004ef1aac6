package import CarillonPrimitives

/// The new update tokens that joined an instance after its end, and so were sent that end. An app that starts a card
/// under a reused name, before the first event of the next instance, loses it this way.
package struct LateTokens: Hashable, Sendable {
    package let instance: UInt32
    /// When the first of them and the latest were registered.
    package let firstAt: WallTime
    package let latestAt: WallTime
}
