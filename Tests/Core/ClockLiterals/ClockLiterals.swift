public import CarillonPrimitives

// Only tests may write a time as a number. In production code, a literal would hide a duration that is used as a time.

extension BootTime: ExpressibleByIntegerLiteral {
    /// Makes a time from milliseconds since boot.
    public init(integerLiteral milliseconds: Int64) { self.init(milliseconds: milliseconds) }
}

extension WallTime: ExpressibleByIntegerLiteral {
    /// Makes a time from milliseconds since 1970.
    public init(integerLiteral milliseconds: Int64) { self.init(milliseconds: milliseconds) }
}
