import CarillonPrimitives

/// The wall clock and boot clock of one machine, as functions of world time (the true time, which nodes cannot see).
/// Both run at the same, possibly wrong, rate. The wall clock also has an offset and may be stepped. The boot clock
/// never jumps, but may stop while the machine is paused.
struct SimulatedClock: Sendable {
    /// Start of every world, in milliseconds since 1970.
    static let start: Int64 = 1_800_000_000_000

    /// The readings and rate of both clocks from world time `since` onwards.
    private struct Course: Sendable {
        var since: Int64
        /// What the boot clock shows then.
        var boot: Int64
        /// What the wall clock shows then.
        var wall: Int64
        /// How much faster than the world both run, in millionths; within ±10 000.
        var ratePPM: Int64

        func elapsed(_ time: Int64) -> Int64 { time - since + (time - since) * ratePPM / 1_000_000 }
    }

    private var course: Course
    /// The course before the last adjustment, used for earlier times.
    private var former: Course?

    /// `skewMilliseconds` is how far the wall clock is ahead of the true time. `bootOffset` is the boot clock's reading
    /// at world time 0.
    init(skewMilliseconds: Int64, ratePPM: Int64, bootOffset: Int64) {
        course = Course(since: 0, boot: bootOffset, wall: Self.start + skewMilliseconds, ratePPM: ratePPM)
    }

    /// What the clocks show at a time of the world.
    func moment(at time: Int64) -> Moment {
        let course = time < course.since ? former ?? course : course
        let elapsed = course.elapsed(time)
        return Moment(wallMilliseconds: course.wall + elapsed, bootMilliseconds: course.boot + elapsed)
    }

    /// The earliest world time, not before the last adjustment, at which the boot clock shows at least `boot`.
    func time(ofBoot boot: Int64) -> Int64 {
        guard boot > course.boot else { return course.since }
        let wanted = boot - course.boot
        guard wanted < 1 << 40 else { return .max / 4 }
        var time = course.since + max(0, wanted * 1_000_000 / (1_000_000 + course.ratePPM) - 2)
        while course.elapsed(time) < wanted { time += 1 }
        return time
    }

    /// Steps the wall clock forward, or back if `step` is negative.
    mutating func step(at time: Int64, byMilliseconds step: Int64) {
        let now = moment(at: time)
        former = course
        course = Course(
            since: time, boot: now.boot.milliseconds, wall: now.wall.milliseconds + step, ratePPM: course.ratePPM)
    }

    /// Stops the boot clock until `end`. The wall clock loses no time.
    mutating func pause(from time: Int64, until end: Int64) {
        let boot = moment(at: time).boot
        former = course
        course = Course(
            since: end, boot: boot.milliseconds, wall: moment(at: end).wall.milliseconds, ratePPM: course.ratePPM)
    }

    /// Whether the machine is paused.
    func isPaused(at time: Int64) -> Bool { time < course.since }

    /// Ends a pause early, as if the boot clock had never stopped.
    mutating func wake(at time: Int64) {
        if isPaused(at: time), let former { course = former }
    }

    /// Gives the wall clock a new offset and both clocks a new rate. The boot clock continues without a jump.
    mutating func set(at time: Int64, skewMilliseconds: Int64, ratePPM: Int64) {
        let boot = moment(at: time).boot
        former = course
        course = Course(
            since: time, boot: boot.milliseconds, wall: Self.start + time + skewMilliseconds, ratePPM: ratePPM)
    }
}
