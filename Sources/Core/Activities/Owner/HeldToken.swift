package import CarillonActivityTypes
package import Wire

/// An update token as one part of a split activity has it.
package struct HeldToken: Hashable, Sendable {
    package var digits: [UInt8] = []
    /// Nil for the activity itself.
    package var part: UInt16?
    package var name: DeviceName = DeviceName(app: 0, user: [], device: [])
    package var instance: UInt32 = 1
    package var environment: TokenEnvironment?

    package init() {}

    /// Leaves out the app, whose index differs between nodes.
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
