import Codes

@testable import CarillonLocalCluster

/// A directory that is gone after the test.
final class ScratchFolder: Sendable {
    let path: String

    init() throws { path = try TemporaryDirectory.make() }

    deinit { TemporaryDirectory.remove(path) }

    /// Writes a file and returns its path.
    func file(_ name: String, _ text: String) throws -> String {
        try TemporaryDirectory.write(text, to: "\(path)/\(name)")
        return "\(path)/\(name)"
    }
}
