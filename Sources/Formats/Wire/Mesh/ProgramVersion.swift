/// A Carillon release number, such as 0.10.0.
public struct ProgramVersion: Hashable, Sendable, CustomStringConvertible {
    /// The release of this build.
    public static let current = ProgramVersion(0, 10, 0)

    var major: UInt8
    var minor: UInt8
    var patch: UInt8

    /// Makes a version from its three numbers.
    public init(_ major: UInt8, _ minor: UInt8, _ patch: UInt8) {
        self.major = major
        self.minor = minor
        self.patch = patch
    }

    /// The three numbers with dots between them.
    public var description: String { "\(major).\(minor).\(patch)" }
}
