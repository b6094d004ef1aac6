public import Codes

/// Makes schemas from the `ActivityAttributes` types of an app's Swift source, as `Codable` synthesises their decoding.
///
/// A part whose decoding cannot be derived from the source is left unchecked, with a warning. See
/// Docs/Reference/Lint.md.
public enum SwiftSource {
    /// The maximum size of one source file, in bytes.
    public static let bytesMax = 16_777_216

    /// A Swift source file to read.
    public struct File: Sendable {
        /// The file's name, as errors and warnings show it.
        public let name: String
        /// The file's contents.
        public let bytes: [UInt8]

        /// Makes a file.
        public init(name: String, bytes: [UInt8]) {
            self.name = name
            self.bytes = bytes
        }
    }

    /// The result of `SwiftSource.read`: the schemas, with any errors and warnings.
    public struct Reading: Sendable {
        /// A schema for each `ActivityAttributes` type, in the order of the source.
        public let schemas: [ActivitySchema]
        /// Errors that make the result unusable, such as broken syntax, each with file:line:column.
        public let faults: [Fault]
        /// The parts that the schemas do not check, each with file:line:column.
        public let warnings: [Fault]
    }

    /// Reads files that belong together. Any input is safe.
    ///
    /// Types that use other types repeatedly can expand a short source to gigabytes. `effortMax` bounds that for all
    /// files together, and is counted roughly in bytes of the schema.
    public static func read(_ files: [File], effortMax: Int = .max) -> Reading {
        let files = files.map { File(name: $0.name, bytes: SavedText($0.bytes).bytes) }
        var root = SourceType(kind: .other("module"), name: "", place: SourcePlace(file: 0, offset: 0))
        var conditions: [SourceFailure] = []
        for (index, file) in files.enumerated() {
            do throws(SourceFailure) {
                guard file.bytes.count <= bytesMax else {
                    throw SourceFailure(file: index, offset: 0, problem: "the file is larger than \(bytesMax) bytes")
                }
                let tokens = try SourceTokeniser.tokens(of: file.bytes, file: index)
                var parser = SourceParser(tokens: tokens, file: index)
                root.types += try parser.parseFile().types
            } catch { conditions.append(error) }
        }
        var maker = SchemaMaker(SourceModule(root), effortMax: effortMax)
        let schemas = maker.schemas()
        if maker.isExhausted {
            conditions.append(SourceFailure(file: 0, offset: 0, problem: "the types are too large together"))
        }
        var faults = conditions.map { fault(.sourceNotUnderstood, $0, files) }
        if faults.isEmpty, schemas.isEmpty {
            let names = files.map(\.name).joined(separator: ", ")
            faults.append(Fault(.sourceWithoutAttributes, at: names))
        }
        return Reading(
            schemas: schemas, faults: faults, warnings: maker.warnings.map { fault(.sourceUnchecked, $0, files) })
    }

    private static func fault(_ code: Code, _ failure: SourceFailure, _ files: [File]) -> Fault {
        let file = files[failure.file]
        let place = JSONLocation(of: failure.offset, in: file.bytes.span)
        return Fault(code, failure.problem, at: "\(file.name):\(place)")
    }
}
