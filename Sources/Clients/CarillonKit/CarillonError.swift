/// A failure of the kit. Errors of ActivityKit, the network and your own closures are passed on unchanged.
public struct CarillonError: Error, CustomStringConvertible {
    /// What failed and what to do about it.
    public let description: String
    /// The HTTP status, if the server refused a request.
    public let status: Int?

    init(_ description: String, status: Int? = nil) {
        self.description = description
        self.status = status
    }
}
