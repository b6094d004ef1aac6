package import CarillonActivityTypes
package import Wire

/// Describes a registered update token, and which part of a split activity has it.
package struct HeldToken: Hashable, Sendable {
    package var digits: [UInt8] = []
    /// The shard of the partition that has the token; nil if the activity itself has it.
    package var part: UInt16?
    package var name = DeviceName(app: 0, user: [], device: [])
    package var instance: UInt32 = 1
    package var environment: TokenEnvironment?

    package init() {}

    package var awaitsRun: Bool { instance == TokenPlacement.noInstance }

    /// Encodes or decodes the token. The app is left out, because its index differs between nodes.
    package mutating func code(_ coder: inout Coder) {
        coder.bytes(&digits, limit: ProducerProtocol.tokenDigitsMax)
        coder.optional(&part, blank: 0) { $1.field(&$0) }
        coder.bytes(&name.user, limit: DeviceName.bytesMax)
        coder.bytes(&name.device, limit: DeviceName.bytesMax)
        coder.field(&instance)
        var text: String = environment?.rawValue ?? ""
        coder.text(&text, limit: 16)
        environment = TokenEnvironment(rawValue: text)
    }
}
