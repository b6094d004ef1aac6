import CarillonPrimitives
internal import Loops

extension Moment {
    /// Reads the system's wall and boot clocks.
    static func now() -> Moment {
        Moment(wallMilliseconds: Clock.wallMilliseconds(), bootMilliseconds: Clock.bootMilliseconds())
    }
}

extension BootTime {
    /// Reads the system's boot clock.
    static func now() -> BootTime { BootTime(milliseconds: Clock.bootMilliseconds()) }
}
