/// Measures the work that has gone into the topics of devices, so that a turn's share of devices takes about the same
/// time whether they follow three topics or a thousand.
package struct WorkMeter {
    /// This many topics cost about as much as one ordinary device.
    package static let topicsPerDevice: Int = 8

    private let table: DeviceTable
    private let before: Int

    package init(in table: DeviceTable) {
        self.table = table
        before = table.topicsVisited
    }

    /// The work spent on topics since this value was created, expressed as the number of ordinary devices that cost as
    /// much.
    package var spent: Int { (table.topicsVisited - before) / Self.topicsPerDevice }
}
