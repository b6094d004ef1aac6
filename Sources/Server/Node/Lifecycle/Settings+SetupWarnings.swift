package import CarillonConfiguration
package import Codes
internal import Loops

/// Mistakes in the setup that show without a running node.
extension Settings {
    package var setupWarnings: [Fault] { weakSecrets.map(\.warning) + (Clock.isUnset() ? [Fault(.clockUnset)] : []) }
}
