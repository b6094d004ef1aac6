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

    @Test func everyFrameOfThePreviousReleaseIsReadAndWrittenAsItWas() throws {
        for (name, frame) in try frames(of: "0.10") {
            let (header, write) = try read(frame, as: MeshHeader.minor)
            #expect(header == MeshSamples.header(minor: MeshHeader.previousMinor) && write(header) == frame, "\(name)")
        }
    }

    @Test func aForwardedStartKeepsItsAudienceAndTranslations() throws {
        var (publish, inspection) = (MeshSamples.publish, MeshSamples.inspection)
        (publish.event, inspection.event) = (.start, .start)
        publish.audience = Audience(
            topics: ["t"], users: ["u"], devices: [Audience.Device(device: "d")], channelStorage: StoragePolicy.none)
        inspection.alerts = [LocalizedStart.Alert(language: "de", json: Array("{}".utf8))]
        let forward = Forward(request: 1, hops: 0, user: [], session: 1, content: .event(publish, inspection))
        var writer = DataFrameWriter(MeshSamples.header)
        #expect(writer.append(.forward(forward)) == .taken)
        #expect(try MeshFrame.decodeData(writer.bytes).get().1 == [.forward(forward)])
    }

    /// The samples name the release 0.2.0, whichever release recorded them.
    @Test(
        arguments: [
            ("0.1", "Carillon 0.1"), ("0.2", "Carillon 0.2.0 with mesh protocol 2.1"),
            ("0.9", "Carillon 0.2.0 with mesh protocol 2.9"),
        ])
    func olderFramesAreRefusedByACodeOfTheirOwn(release: String, software: String) throws {
        for (name, frame) in try frames(of: release) {
            let control = #expect(throws: WireFault.self) { try MeshFrame.decodeControl(frame).get() }
            let data = #expect(throws: WireFault.self) { try MeshFrame.decodeData(frame).get() }
            #expect(control?.code == .peerTooOld && data?.code == .peerTooOld && data?.detail == software, "\(name)")
            let sender = MeshFrame.header(of: frame, as: MeshHeader.minor)?.sender
            #expect(sender == (release == "0.1" ? nil : MeshSamples.alpha), "\(name)")
        }
    }

    @Test func noFrameIsWrittenInAVersionThatWouldBeRefused() {
        #expect(MeshHeader.minor(speaking: MeshHeader.minor, to: MeshSamples.member) == MeshHeader.previousMinor)
    }
}
