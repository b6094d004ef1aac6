/// Simulates a whole cluster in virtual time, with network, disks, clocks, APNs, devices, producers and faults, and
/// checks its promises throughout.
///
/// The same seed and options give the same run, event by event. A run starts no threads, and separate runs may execute
/// in parallel.
package enum Simulation {
    /// Makes one run. It ends at the first promise that does not hold.
    package static func run(seed: UInt64, options: SimulationOptions = SimulationOptions()) -> SimulationReport {
        var world = World(seed: seed, options: options)
        return world.live()
    }
}
