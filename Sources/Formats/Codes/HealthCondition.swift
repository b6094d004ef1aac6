/// One thing that keeps a cluster from being well, as `carillon status` tells it: each comes from one row of
/// `Code.troubles`.
public struct HealthCondition: Hashable, Sendable {
    /// What kind it is, and what to do.
    public let code: Code
    /// The node, app or name that is to blame; troubles of one kind about the same are one.
    public let about: String
    /// What is wrong, with names and figures; a sentence without its full stop.
    public let text: String

    /// Makes a trouble.
    public init(_ code: Code, about: String, _ text: String) {
        self.code = code
        self.about = about
        self.text = text
    }
}
