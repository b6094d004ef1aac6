/// One mesh frame on its way between two nodes.
struct Parcel: Sendable {
    /// Which of the two ports it travels to.
    enum Plane: Int, Sendable, CaseIterable {
        case control = 0
        case data = 1
    }

    var from: Int
    var to: Int
    /// The run of the receiver when the frame was sent. If the receiver restarts, the frame is dropped.
    var toRun: Int
    /// Which connection of the data plane carries it.
    var connection = 0
    var plane: Plane
    var frame: [UInt8]
}
