/// The rows of an instance's cards that are still to be deleted.
package struct CardDeletion {
    /// The activity's `Key.nameBytes`.
    let rowKey: [UInt8]
    package let shard: UInt16
    /// The producer that the starts count against until they are deleted.
    var creator: [UInt8] = []
    var starts: [DeviceStart] = []
    var startRows: [StartRowKey] = []

    package var count: Int { starts.count + startRows.count }
}
