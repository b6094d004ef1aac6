import Foundation

/// Where the kit's state is kept between launches.
@MainActor protocol StateFile {
    /// Nil before the first write.
    func read() throws -> Store.State?
    func write(_ state: Store.State) throws
}

/// One JSON file, which is replaced atomically.
struct JSONStateFile: StateFile {
    let url: URL

    func read() throws -> Store.State? {
        guard FileManager.default.fileExists(atPath: url.path) else { return nil }
        do {
            return try JSONDecoder().decode(Store.State.self, from: Data(contentsOf: url))
        } catch {
            throw CarillonError("Cannot read \(url.path): \(error)")
        }
    }

    func write(_ state: Store.State) throws {
        try FileManager.default.createDirectory(at: url.deletingLastPathComponent(), withIntermediateDirectories: true)
        // A push-to-start can launch the app while the phone is locked.
        try JSONEncoder().encode(state).write(to: url, options: [.atomic, .noFileProtection])
    }
}
