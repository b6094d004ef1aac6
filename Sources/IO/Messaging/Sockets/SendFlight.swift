internal import CZeroMQ
import Loops

/// Counts the outgoing bytes and frames that a socket still holds. libzmq calls back when it frees a frame, whether
/// sent or dropped. Only for sockets with one peer.
///
/// Threads: any. The socket's owner calls `begin`, and libzmq's thread usually calls `land`.
final class SendFlight: Sendable {
    struct Load: Sendable {
        var bytes = 0
        var frames = 0
    }

    private let state = Lock(Load())

    /// The bytes and frames that libzmq has been given and has not yet sent or dropped.
    var load: Load { state.withLock { $0 } }

    /// Counts a message as in flight, or returns false if that would exceed `bytesMax`. A message of any size is
    /// accepted when nothing else is in flight.
    func begin(_ bytes: Int, frames: Int, bytesMax: Int) -> Bool {
        state.withLock { load in
            guard load.frames == 0 || load.bytes + bytes <= bytesMax else { return false }
            load.bytes += bytes
            load.frames += frames
            return true
        }
    }

    func land(_ bytes: Int) {
        state.withLock { load in
            load.bytes -= bytes
            load.frames -= 1
        }
    }
}

/// Allocates and frees the buffer of an outgoing frame. The frame's size is stored in front of its bytes, because
/// libzmq's free callback is not told it.
private enum FlightMemory {
    static let prefix = 16

    static func make(_ bytes: UnsafeRawBufferPointer) -> UnsafeMutableRawPointer {
        let memory = UnsafeMutableRawPointer.allocate(byteCount: prefix + bytes.count, alignment: prefix)
        memory.storeBytes(of: bytes.count, as: Int.self)
        (memory + prefix).copyMemory(from: bytes.baseAddress ?? UnsafeRawPointer(memory), byteCount: bytes.count)
        return memory + prefix
    }

    static func free(_ body: UnsafeMutableRawPointer) -> Int {
        let memory = body - prefix
        defer { memory.deallocate() }
        return memory.load(as: Int.self)
    }
}

/// Frees a frame's buffer and subtracts it from its `SendFlight`. libzmq calls this once per frame, on any thread.
private func letGo(_ body: UnsafeMutableRawPointer?, _ hint: UnsafeMutableRawPointer?) {
    guard let body, let hint else { return }
    let bytes = FlightMemory.free(body)
    Unmanaged<SendFlight>.fromOpaque(hint).takeRetainedValue().land(bytes)
}

extension Socket {
    /// Sends `bytes` as one message in frames of at most `partBytes`, counted in `flight` until libzmq frees them.
    /// Never blocks, and sends all or nothing. Returns `.full` if `flight` would exceed `bytesMax`.
    func send(_ bytes: [UInt8], partBytes: Int, in flight: SendFlight, bytesMax: Int) -> SendResult {
        guard isOpen else { return .failed("closed") }
        isSettled = false
        let frames = max(1, (bytes.count + partBytes - 1) / partBytes)
        guard flight.begin(bytes.count, frames: frames, bytesMax: bytesMax) else { return .full }
        return bytes.withUnsafeBytes { bytes in
            var result = SendResult.sent
            for frame in 0..<frames {
                let part = bytes[frame * partBytes..<min(bytes.count, (frame + 1) * partBytes)]
                let outcome = sendPart(UnsafeRawBufferPointer(rebasing: part), more: frame + 1 < frames, in: flight)
                guard outcome != .sent else { continue }
                result = outcome
                // If libzmq accepted the first frame, it must be given the remaining ones, although it drops them.
                guard frame == 0 else { continue }
                for left in 1..<frames { flight.land(min(partBytes, bytes.count - left * partBytes)) }
                break
            }
            return result
        }
    }

    private func sendPart(_ bytes: UnsafeRawBufferPointer, more: Bool, in flight: SendFlight) -> SendResult {
        let hint = Unmanaged.passRetained(flight).toOpaque()
        var message = zmq_msg_t()
        guard zmq_msg_init_data(&message, FlightMemory.make(bytes), bytes.count, letGo, hint) == 0 else {
            preconditionFailure("zmq_msg_init_data: \(ZMQError.last.text)")
        }
        while zmq_msg_send(&message, pointer, ZMQ_DONTWAIT | (more ? ZMQ_SNDMORE : 0)) < 0 {
            let error = ZMQError.last
            if error.number == EINTR { continue }
            zmq_msg_close(&message)
            return error.number == EAGAIN ? .unreachable : .failed(error.text)
        }
        return .sent
    }

    /// Whether a send would succeed now. Asking also makes libzmq process pending connection events. A socket with
    /// `ZMQ_IMMEDIATE` is writable only while connected.
    var isWritable: Bool { events & Int32(ZMQ_POLLOUT) != 0 }
}
