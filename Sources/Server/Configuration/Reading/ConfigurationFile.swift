package import Codes
internal import Loops

/// Reads a small file whole, such as cluster.toml or a schema file.
enum ConfigurationFile {
    /// Larger files are refused.
    static let bytesMax = 1_048_576

    static func read(_ path: String) -> Result<[UInt8], Fault> {
        Result { () throws(Fault) in
            let file = try FileContents(path, bytesMax: bytesMax, code: .configurationUnreadable)
            guard !file.isTruncated else {
                throw Fault(.configurationUnreadable, "the file is larger than \(bytesMax) bytes", at: path)
            }
            return file.bytes
        }
    }
}

extension AppSettings {
    /// Reads the app's `schema_file`, which may have at most 1 MiB; returns nil if that setting is empty. Throws
    /// `configuration-unreadable` with the file's path.
    package func readSchemaFile() throws(Fault) -> [UInt8]? {
        schemaFile.isEmpty ? nil : try ConfigurationFile.read(schemaFile).get()
    }
}
