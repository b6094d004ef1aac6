internal import Wire

/// One message on its way between two nodes.
struct Parcel: Sendable {
    /// Which of the two ports it travels to.
    enum Plane: Int, Sendable, CaseIterable {
        case control = 0
        case data = 1
    }

    /// What it carries.
    enum Content: Sendable {
        case control(ControlMessage)
        case data(DataMessage)
    }

    var from: Int
    var to: Int
    /// The run of the receiver when the message was sent. If the receiver restarts, the message is dropped.
    var toRun: Int
    /// Which connection of the data plane carries it.
    var connection = 0
    var header: MeshHeader
    var content: Content

    var plane: Plane {
        if case .control = content { .control } else { .data }
    }

    /// Bytes of a frame that holds just this; 0 on the control plane, whose messages are small.
    var byteCount: Int {
        guard case .data(let message) = content else { return 0 }
        var writer = DataFrameWriter(header)
        _ = writer.append(message)
        return writer.bytes.count
    }
}

extension Parcel.Content {
    /// What a node reads from the mesh frame that another has written for this message; nil if it reads nothing.
    func throughFrame(_ header: MeshHeader) -> (MeshHeader, Parcel.Content)? {
        switch self {
        case .control(let message):
            guard case .success(let read) = MeshFrame.decodeControl(MeshFrame.encode(message, header)) else {
                return nil
            }
            return (read.0, .control(read.1))
        case .data(let message):
            var frame = DataFrameWriter(header)
            guard frame.append(message) == .taken, case .success(let read) = MeshFrame.decodeData(frame.bytes) else {
                return nil
            }
            return read.1.first.map { (read.0, .data($0)) }
        }
    }
}
