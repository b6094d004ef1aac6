import CarillonTerminal
import Codes

/// The extra HTTP headers of `--header`. They may hold an access proxy's secrets, so no message quotes them.
enum RequestHeaderList {
    static let variable: String = "CARILLON_HEADERS"
    static let option: CommandOption = .text(
        "header", "NAME:VALUE", "With --url: an extra HTTP header, or @FILE with one on each line."
    ).variable(variable).repeatable()

    /// Returns the headers as `Name: value`. None may replace one in `own`, or change the framing of the request.
    static func read(_ invocation: Invocation, besides own: [String]) throws(Fault) -> [String] {
        let place: String = invocation.origin("header") == .environment ? variable : "--header"
        let taken: [String] =
            own.map { $0.prefix { $0 != ":" }.lowercased() } + ["content-length", "transfer-encoding"]
        var headers: [String] = []
        for var text in invocation.all("header") {
            if text.hasPrefix("@") {
                let saved: [UInt8] = try CommandFiles.read(String(text.dropFirst()), bytesMax: 65_536).get()
                text = String(decoding: SavedText(saved).bytes, as: UTF8.self)
            }
            for line in text.split(whereSeparator: \.isNewline) where !line.allSatisfy(\.isWhitespace) {
                let name: Substring = line.drop(while: \.isWhitespace).prefix {
                    $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0))
                }
                var value: Substring = line[name.endIndex...].dropFirst().drop(while: \.isWhitespace)
                while value.last?.isWhitespace == true { value.removeLast() }
                guard !name.isEmpty, line[name.endIndex...].hasPrefix(":"), !value.isEmpty,
                    value.utf8.allSatisfy({ $0 == 0x09 || (0x20...0x7E).contains($0) })
                else { throw Fault(.badOptionValue, "expected NAME: VALUE in ASCII, not in quotes", at: place) }
                guard !taken.contains(name.lowercased()) else {
                    throw Fault(.badOptionValue, "the command sets the header \(name) itself", at: place)
                }
                headers.append("\(name): \(value)")
            }
        }
        return headers
    }
}
