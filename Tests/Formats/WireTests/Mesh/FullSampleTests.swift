import Foundation
import Testing

@testable import Wire

/// Every field of every mesh message, against the layouts that releases wrote with their own code.
@Suite struct FullSampleTests {
    private static let releases = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../../../Fixtures/releases").standardizedFileURL

    /// The releases from the previous one on, each of which has a `mesh-full.txt`.
    private static let recorded = ((try? FileManager.default.contentsOfDirectory(atPath: releases.path)) ?? [])
        .filter { $0.first?.isNumber == true && $0.compare("0.10", options: .numeric) != .orderedAscending }.sorted()

    /// The ends of the paths of fields that no frame carries.
    private static let neverSent = ["put.body", "put.notes", "reloaded.valueHash"]

    private func recording(of release: String) throws -> (minor: UInt8, frames: [String: [UInt8]]) {
        let text = try String(contentsOf: Self.releases.appending(path: release + "/mesh-full.txt"), encoding: .utf8)
        let lines = text.split(separator: "\n").map { $0.split(separator: " ") }
        let frames = try lines.map { (String($0[0]), try #require(Golden.bytes(hex: $0[1]))) }
        let minor = try #require(frames.first.flatMap { MeshFrame.header(of: $0.1, as: MeshHeader.minor) }).minor
        return (minor, Dictionary(uniqueKeysWithValues: frames))
    }

    /// What a node of that minor version understands of `frame`, in its own layout.
    private func understood(_ frame: [UInt8], as minor: UInt8) throws -> [UInt8] {
        var header = try #require(MeshFrame.header(of: frame, as: minor))
        header.minor = min(header.minor, minor)
        if case .success(let (_, message)) = MeshFrame.decodeControl(frame, as: minor) {
            return MeshFrame.encode(message, header)
        }
        var writer = DataFrameWriter(header)
        for message in try MeshFrame.decodeData(frame, as: minor).get().1 { _ = writer.append(message) }
        return writer.bytes
    }

    @Test func everyKindHasASample() {
        let kinds = FullSamples.frames(minor: MeshHeader.minor).map { $0.bytes[MeshSamples.headerBytes] }
        #expect(Set(kinds) == Set(MeshKind.allCases.map(\.rawValue)))
    }

    @Test func everyFieldIsSetInASample() {
        var census = FieldCensus()
        census.visit(FullSamples.header(minor: MeshHeader.minor), at: "header")
        for (_, message) in FullSamples.control { census.visit(message, at: "control") }
        for (_, message) in FullSamples.data { census.visit(message, at: "data") }
        #expect(census.neverSet.filter { !Self.neverSent.contains(where: $0.hasSuffix) } == [])
    }

    @Test func everyFieldArrives() throws {
        let frames = Dictionary(uniqueKeysWithValues: FullSamples.frames(minor: MeshHeader.minor))
        for (name, message) in FullSamples.control {
            let (header, decoded) = try MeshFrame.decodeControl(try #require(frames[name])).get()
            #expect(header == FullSamples.header(minor: MeshHeader.minor) && decoded == message, "\(name)")
        }
        for (name, message) in FullSamples.data {
            #expect(try MeshFrame.decodeData(try #require(frames[name])).get().1 == [message], "\(name)")
        }
    }

    @Test func thereAreRecordings() { #expect(Self.recorded.contains("0.10")) }

    @Test(arguments: recorded) func aReleaseIsReadAndWrittenInItsOwnLayout(release: String) throws {
        let (minor, frames) = try recording(of: release)
        let written = Dictionary(uniqueKeysWithValues: FullSamples.frames(minor: minor))
        for (name, frame) in frames {
            #expect(written[name] == frame, "\(name)")
            #expect(try understood(frame, as: MeshHeader.minor) == frame, "\(name)")
        }
    }

    @Test(arguments: recorded) func aReleaseReadsWhatThisOneWritesToIt(release: String) throws {
        let (minor, frames) = try recording(of: release)
        var peer = Member.blank
        peer.minor = minor
        for (name, frame) in FullSamples.frames(minor: MeshHeader.minor(speaking: MeshHeader.minor, to: peer)) {
            // A message that the release lacks is held back by a feature level.
            guard let expected = frames[name] else { continue }
            let isRead = (try? understood(frame, as: minor)) == expected
            #expect(isRead, "\(release) cannot read \(name)")
        }
    }
}

/// Finds the fields that are nil, empty, false or zero in every value that it has visited.
private struct FieldCensus {
    private var isSet: [String: Bool] = [:]

    var neverSet: [String] { isSet.filter { !$0.value }.keys.sorted() }

    mutating func visit(_ value: Any, at path: String) {
        let mirror = Mirror(reflecting: value)
        if let isFilled = Self.isFilled(leaf: value) { return record(isFilled, at: path) }
        switch mirror.displayStyle {
        case .optional, .collection:
            record(!mirror.children.isEmpty, at: path)
            for child in mirror.children { visit(child.value, at: path) }
        default:
            for child in mirror.children { visit(child.value, at: path + "." + (child.label ?? "")) }
        }
    }

    private mutating func record(_ isFilled: Bool, at path: String) { isSet[path] = isSet[path] == true || isFilled }

    /// Nil for a value that has fields of its own.
    private static func isFilled(leaf value: Any) -> Bool? {
        // A cast would look through an optional.
        guard Mirror(reflecting: value).displayStyle != .optional else { return nil }
        switch value {
        case let flag as Bool: return flag
        case let number as any BinaryInteger: return Int(truncatingIfNeeded: number) != 0
        case let text as String: return !text.isEmpty
        case let bytes as SplicedBytes: return !bytes.array.isEmpty
        case let choice as any RawRepresentable: return isFilled(leaf: choice.rawValue)
        default: return nil
        }
    }
}
