import CarillonActivityTypes
import Wire

/// Releases up to 0.2 stored no `ChannelScope`, so only APNs can tell whether their channels are of the configured one.
extension ChannelCatalog {
    /// Whether the scope's list of channels tells where such channels came from. A simulator's does not, because it may
    /// forget its channels at a restart.
    func canTraceUnscopedChannels(in scope: ChannelScope) -> Bool { !scope.isSimulator }

    /// Whether APNs has none of these names' channels in the configured scope, so that they were created in another.
    func areOfOtherScope(unscoped keys: [Key], listed ids: Set<[UInt8]>) -> Bool {
        !keys.contains { ids.contains(entries[$0]?.channelID ?? []) }
    }
}
