import LiveActivity
import Testing

/// A producer's session as text. A line with `>` is sent, and one with `<` is the next message that must come. Tabs
/// separate the frames. A header may have more members than the script names, since later versions add some.
struct SessionScript {
    let path: String

    func play(_ producer: RawProducer) throws {
        let lines = TextFile.read(path).split(separator: "\n").filter { !$0.hasPrefix("#") }
        try #require(!lines.isEmpty, "\(path)")
        for line in lines {
            let frames = line.dropFirst(2).split(separator: "\t").map { Array($0.utf8) }
            guard line.hasPrefix("<") else {
                producer.send(frames: frames)
                continue
            }
            let found = try #require(producer.receiveFrames(within: 30_000), "no answer for \(line)")
            let text = found.map { String(decoding: $0, as: UTF8.self) }.joined(separator: " ")
            try #require(found.count == frames.count && found[0] == frames[0], "\(text) instead of \(line)")
            for (wanted, frame) in zip(frames, found).dropFirst() {
                let isMet = Self.holds(try JSONValue(parsing: frame.span), try JSONValue(parsing: wanted.span))
                #expect(isMet, "\(text) instead of \(line)")
            }
        }
    }

    private static func holds(_ found: JSONValue?, _ wanted: JSONValue) -> Bool {
        if let members = wanted.object { return members.allSatisfy { holds(found?[$0.name], $0.value) } }
        // The protocol leaves out what is false.
        guard let found else { return wanted.bool == false }
        guard let elements = wanted.array, let others = found.array else { return found == wanted }
        return elements.count == others.count && zip(others, elements).allSatisfy(holds)
    }
}
