import Codes
import Foundation
import LiveActivity
import Testing
import Wire

/// Frames as released programs send them: `Tests/Fixtures/releases/*/mesh.txt`, which are never written again.
@Suite struct KeptFrameTests {
    private static let releases = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
        .deletingLastPathComponent().deletingLastPathComponent().appending(path: "Fixtures/releases")

    /// A line has the name of a message and its frame.
    private func frames(of release: String) throws -> [(name: Substring, bytes: [UInt8])] {
        let text = try String(contentsOf: Self.releases.appending(path: release + "/mesh.txt"), encoding: .utf8)
        let lines = text.split(separator: "\n").map { $0.split(separator: " ") }
        try #require(!lines.isEmpty)
        return try lines.map { ($0[0], try #require(Golden.bytes(hex: $0[1]))) }
    }

    /// Reads a frame of either plane, and writes its messages again under another header.
    private func read(
        _ frame: [UInt8], as minor: UInt8
    ) throws -> (header: MeshHeader, write: (MeshHeader) -> [UInt8]) {
        if case .success(let (header, message)) = MeshFrame.decodeControl(frame, as: minor) {
            return (header, { MeshFrame.encode(message, $0) })
        }
        let (header, messages) = try MeshFrame.decodeData(frame, as: minor).get()
        func write(_ header: MeshHeader) -> [UInt8] {
            var writer = DataFrameWriter(header)
            for message in messages { _ = writer.append(message) }
            return writer.bytes
        }
        return (header, write)
    }

    @Test(
        arguments: [
            ("0.2", 1), ("0.3", 2), ("0.4", 4), ("0.5", 5), ("0.6", 6), ("0.7", 7), ("0.8", 8), ("0.9", 9),
            ("0.10", 10),
        ] as [(String, UInt8)])
    func everyReleasedFrameIsReadAndWrittenAsItWas(release: String, minor: UInt8) throws {
        for (name, frame) in try frames(of: release) {
            let (header, write) = try read(frame, as: MeshHeader.minor)
            #expect(header == MeshSamples.header(minor: minor) && write(header) == frame, "\(name)")
        }
    }

    @Test func minorVersion0SkipsTheReleaseAndDoesNotSendIt() throws {
        for (name, frame) in try frames(of: "0.2") {
            let (header, write) = try read(frame, as: 0)
            #expect(header.minor == 1 && header.release == nil, "\(name)")
            let older = write(MeshSamples.header(minor: 0))
            #expect(older.count == frame.count - 3, "\(name)")
            for minor: UInt8 in [0, 1] {
                let again = try read(older, as: minor)
                #expect(again.header == MeshSamples.header(minor: 0), "\(name)")
                #expect(again.write(MeshSamples.header(minor: 1)) == frame, "\(name)")
            }
        }
    }

    @Test(arguments: [1, 2] as [UInt8], [1, 2] as [UInt8])
    func newPublishFlagsTravelOnlyBetweenNodesThatKnowThem(sender: UInt8, receiver: UInt8) throws {
        func forward(flags: Bool) -> DataMessage {
            var publish = MeshSamples.publish
            (publish.conflate, publish.noStore) = (flags, flags)
            if flags { publish.lifecycle = LifecycleOptions(staleAfterSeconds: 60, dismissAfterSeconds: -1) }
            let content = Forward.Content.event(publish, MeshSamples.inspection)
            return .forward(Forward(request: 1, hops: 0, user: [], session: 1, content: content))
        }
        var writer = DataFrameWriter(MeshSamples.header(minor: sender))
        #expect(writer.append(forward(flags: true)) == .taken)
        let messages = try MeshFrame.decodeData(writer.bytes, as: receiver).get().1
        #expect(messages == [forward(flags: min(sender, receiver) == 2)])
    }

    @Test(arguments: [6, 7] as [UInt8], [6, 7] as [UInt8])
    func theTimeHeldTravelsOnlyBetweenNodesThatKnowIt(sender: UInt8, receiver: UInt8) throws {
        var forward = Forward(request: 1, hops: 0, user: [], session: 1, content: .frames([[1]]))
        forward.heldMilliseconds = 2_000
        var writer = DataFrameWriter(MeshSamples.header(minor: sender))
        #expect(writer.append(.forward(forward)) == .taken)
        if min(sender, receiver) < 7 { forward.heldMilliseconds = 0 }
        #expect(try MeshFrame.decodeData(writer.bytes, as: receiver).get().1 == [.forward(forward)])
    }

    @Test func aForwardedStartKeepsItsAudienceAndTranslations() throws {
        var (publish, inspection) = (MeshSamples.publish, MeshSamples.inspection)
        (publish.event, inspection.event) = (.start, .start)
        publish.audience = Audience(
            topics: ["t"], users: ["u"], devices: [Audience.Device(device: "d")], channelStorage: StoragePolicy.none)
        inspection.alerts = [LocalizedStart.Alert(language: "de", json: Array("{}".utf8))]
        let forward = Forward(request: 1, hops: 0, user: [], session: 1, content: .event(publish, inspection))
        var writer = DataFrameWriter(MeshSamples.header(minor: 2))
        #expect(writer.append(.forward(forward)) == .taken)
        #expect(try MeshFrame.decodeData(writer.bytes).get().1 == [.forward(forward)])
    }

    @Test func framesOf01AreRefusedByACodeOfTheirOwn() throws {
        for (name, frame) in try frames(of: "0.1") {
            let control = #expect(throws: WireFault.self) { try MeshFrame.decodeControl(frame).get() }
            let data = #expect(throws: WireFault.self) { try MeshFrame.decodeData(frame).get() }
            #expect(control?.code == .peerTooOld && data?.code == .peerTooOld, "\(name)")
        }
    }
}
