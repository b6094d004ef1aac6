import CarillonPrimitives
import Wire

/// Releases up to 0.5 stored no creation time of a channel. Such a channel keeps its shorter row for as long as it
/// exists, because its keys know it by that missing time (`KeyState.channelOrigin`).
extension ChannelEntry {
    var undatedVersion: UInt8 { keptUntil == .zero ? Self.layoutVersion : Self.layoutVersion + 1 }

    /// Encodes or decodes what follows the producer in a row without `createdAt`.
    mutating func codeUndatedTail(_ coder: inout Coder, version: UInt8) {
        guard version > Self.layoutVersion else { return }
        coder.field(&keptUntil.milliseconds)
        coder.require(keptUntil > .zero)
    }
}
