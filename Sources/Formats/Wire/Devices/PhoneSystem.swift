/// The operating system that an `os_version` names. An FCM token does not tell, because iOS apps can have one too.
package enum PhoneSystem: Hashable, Sendable {
    case iOS
    /// Android. `version` is the text after the word `Android`, and may be empty.
    case android(version: [UInt8])

    package static let androidName: String = "Android"

    /// Recognizes the system from the start of an `os_version`. Nil for a bare number, and for other systems.
    package init?(osVersion: [UInt8]) {
        let text: ArraySlice<UInt8> = osVersion.drop { $0 == 0x20 }
        func begins(with name: String) -> Bool { text.starts(with: name.utf8) { $0 | 0x20 == $1 | 0x20 } }
        if begins(with: Self.androidName) {
            self = .android(version: Array(text.dropFirst(Self.androidName.utf8.count).drop { $0 == 0x20 }))
        } else if ["ios", "ipados", "iphone"].contains(where: begins) {
            self = .iOS
        } else {
            return nil
        }
    }
}
