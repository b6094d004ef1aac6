import Codes

/// Encodes and decodes mesh frames.
///
/// A frame consists of `CRM`, the major and minor version, the length of the header, the header, and then messages.
/// Each message has a kind, the length of its body, and the body. Integers are big-endian.
///
/// A higher minor version may append fields to the header, to members and to bodies, and may add kinds to data frames.
/// Older nodes skip those. The decoders never trap on invalid input, and use memory in proportion to its size.
public enum MeshFrame {
    /// Longest frame in bytes; sockets cut the connection of a peer that sends a longer one.
    public static let bytesMax = 4 << 20
    /// Most messages of a data frame.
    public static let messagesMax = 4096

    // MARK: Control plane

    /// The frame of one control message.
    public static func encode(_ message: ControlMessage, _ header: MeshHeader) -> [UInt8] {
        Coder.encode { coder in
            header.write(to: &coder)
            write(message, minor: header.minor, to: &coder)
        }
    }

    /// Decodes a control-plane frame into its header and its one message. `spoken` is the minor version of the mesh
    /// protocol that this node speaks.
    public static func decodeControl(
        _ bytes: [UInt8], as spoken: UInt8 = MeshHeader.minor
    ) -> Result<(MeshHeader, ControlMessage), WireFault> {
        bytes.withUnsafeBytes { bytes in
            do throws(WireFault) {
                var (header, coder) = try open(bytes, as: spoken)
                guard let message = try next(ControlMessage.self, &coder) else {
                    throw WireFault(.unknownCommand, "unknown kind")
                }
                guard coder.remaining == 0 || header.minor > spoken else {
                    throw CodingProblem.trailing.fault(in: "frame")
                }
                return .success((header, message))
            } catch {
                return .failure(error)
            }
        }
    }

    // MARK: Data plane

    /// The contents of a data-plane frame.
    package struct DataFrame {
        package let header: MeshHeader
        package fileprivate(set) var messages: [DataMessage] = []
        /// What is wrong with each message that was left out.
        package fileprivate(set) var faults: [WireFault] = []
    }

    /// Decodes a data-plane frame, as `DataFrameWriter` builds it. `spoken` is the minor version of the mesh protocol
    /// that this node speaks. A message that cannot be decoded is left out, because the others belong to other callers
    /// and shards. Only one whose length is wrong takes the rest of the frame with it.
    package static func readData(_ bytes: [UInt8], as spoken: UInt8) -> Result<DataFrame, WireFault> {
        bytes.withUnsafeBytes { bytes in
            do throws(WireFault) {
                var (header, coder) = try open(bytes, as: spoken)
                var frame = DataFrame(header: header)
                var count: Int = 0
                while coder.remaining > 0 {
                    guard count < messagesMax else { throw WireFault(.tooLarge, "more than \(messagesMax) messages") }
                    count += 1
                    do throws(WireFault) {
                        if let message = try next(DataMessage.self, &coder) {
                            frame.messages.append(message)
                        } else if header.minor <= spoken {
                            throw WireFault(.unknownCommand, "unknown kind")
                        }
                    } catch {
                        frame.faults.append(error)
                    }
                }
                return .success(frame)
            } catch {
                return .failure(error)
            }
        }
    }

    /// Decodes a data-plane frame into its header and messages. It fails if any message cannot be decoded.
    public static func decodeData(
        _ bytes: [UInt8], as spoken: UInt8 = MeshHeader.minor
    ) -> Result<(MeshHeader, [DataMessage]), WireFault> {
        readData(bytes, as: spoken).flatMap { frame in
            frame.faults.first.map { .failure($0) } ?? .success((frame.header, frame.messages))
        }
    }

    // MARK: Both planes

    /// The header of a frame whose messages may be unreadable; nil if it is unreadable too.
    package static func header(of bytes: [UInt8], as spoken: UInt8) -> MeshHeader? {
        bytes.withUnsafeBytes { try? MeshHeader.read($0, as: spoken).0 }
    }

    // MARK: Parts

    private static func open(
        _ bytes: UnsafeRawBufferPointer, as spoken: UInt8
    ) throws(WireFault) -> (MeshHeader, Coder) {
        guard bytes.count <= bytesMax else { throw WireFault(.tooLarge, "\(bytes.count) bytes") }
        let (header, coder) = try MeshHeader.read(bytes, as: spoken)
        guard !header.isTooOld else { throw WireFault(.peerTooOld, header.software, field: "header") }
        return (header, coder)
    }

    /// Reads one message; nil if its kind is unknown, or is not one of `Message`'s, such as a data message in a control
    /// frame.
    private static func next<Message: MeshMessage>(
        _: Message.Type, _ coder: inout Coder
    ) throws(WireFault) -> Message? {
        let kind = MeshKind(rawValue: coder.read())
        let name: StaticString = kind?.name ?? "frame"
        guard var body = coder.readSection() else { throw CodingProblem.short.fault(in: name) }
        guard var message = kind.flatMap(Message.blank) else { return nil }
        message.code(&body)
        body.requireEnd()
        if let problem = body.problem { throw problem.fault(in: name) }
        return message
    }

    static func write(_ message: some MeshMessage, minor: UInt8, to coder: inout Coder) {
        coder.meshMinor = minor
        var message = message
        coder.write(message.kind.rawValue)
        coder.nested(prefix: .fourBytes) { message.code(&$0) }
    }
}
