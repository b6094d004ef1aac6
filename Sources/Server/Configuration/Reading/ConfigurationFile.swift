public import Codes
internal import Loops

/// Reads the file's bytes.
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
    /// The bytes of `schema_file`, at most 1 MB; nil when there is none. Throws `configuration-unreadable` with its
    /// path.
    public func readSchemaFile() throws(Fault) -> [UInt8]? {
        schemaFile.isEmpty ? nil : try ConfigurationFile.read(schemaFile).get()
    }
}
