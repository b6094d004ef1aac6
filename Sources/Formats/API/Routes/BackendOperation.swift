/// A route's names in the backend's OpenAPI document. Generators turn the tag into a class and the ID into a method, so
/// neither may change after a release.
struct BackendOperation: Sendable {
    enum Tag: String, Sendable, CaseIterable {
        case activities = "Activities"
        case channels = "Channels"
        case devices = "Devices"
    }

    let tag: Tag
    let id: String

    static func activities(_ id: String) -> BackendOperation { BackendOperation(tag: .activities, id: id) }

    static func channels(_ id: String) -> BackendOperation { BackendOperation(tag: .channels, id: id) }

    static func devices(_ id: String) -> BackendOperation { BackendOperation(tag: .devices, id: id) }
}
